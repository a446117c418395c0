import {
  annotation,
  evidenceBlocks,
  type GithubNote,
  jobSummary,
  markdown,
  shellBlock,
} from '../../reports/ci/github.ts';
import { shortened } from '../../reports/text/terminal.ts';
import { count, signed } from '../../reports/wording.ts';
import type { FailureGroup, SoakReport } from './soak-report.ts';
import { FAILURES_SHOWN, moreFailures, summaryRows } from './soak-text.ts';

/** A soak for GitHub Actions: what was tested, then each distinct failure and its report. */
export function githubNoteOfSoak(report: SoakReport): GithubNote {
  const { verdict, cause, seeds, failures } = report;
  const shown = failures.slice(0, FAILURES_SHOWN);
  const rows = summaryRows(report).map(([name, value]) => `- **${name}:** ${markdown(value)}`);
  const blocks = [
    markdown(cause),
    rows.join('\n'),
    ...shown.flatMap(failureBlocks),
    ...moreFailures(report).map(markdown),
  ];
  return {
    summary: jobSummary(verdict, `soak of ${report.case}, seeds ${seeds.range}`, blocks),
    annotations: shown
      .map((group) =>
        annotation(group.verdict, `${group.check}, seed ${group.seeds[0]}`, group.cause),
      )
      .join(''),
  };
}

function failureBlocks(group: FailureGroup): string[] {
  const { verdict, outcome, check, cause, command, report, seeds } = group;
  const times = signed(verdict, `${outcome} ×${count(group.count)}`);
  const where = report === undefined ? 'no report was saved' : `report: ${report}`;
  return [
    `**${times}** ${markdown(`${check}: ${shortened(cause)}`)}`,
    ...evidenceBlocks(group.headline),
    markdown(`Seed ${seeds[0]}, ${where}`),
    `<details><summary>Reproduce</summary>\n\n${shellBlock(command)}\n\n</details>`,
  ];
}
