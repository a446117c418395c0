import { count } from '../../base/counted.ts';
import {
  adviceBlocks,
  annotation,
  evidenceBlocks,
  type GithubNote,
  jobSummary,
  markdown,
  rowsBlock,
  shellBlock,
} from '../../reports/ci/github.ts';
import { formatRunSize } from '../../reports/text/shrink-text.ts';
import { joined, shortened } from '../../reports/text/terminal.ts';
import { asSentence, signed } from '../../reports/wording.ts';
import { newAndKnown, noveltyOf } from '../../runner/soak/soak-history.ts';
import type { FailureGroup, SoakReport } from '../../runner/soak/soak-report.ts';
import { formatShard, type Shard } from '../../runner/soak/soak-seeds.ts';
import {
  caseOf,
  extentOf,
  rowsOfSoak,
  seedsOf,
  summaryRows,
  testedBySoak,
} from '../../runner/soak/soak-totals.ts';
import { FAILURES_SHOWN, moreFailures, notSeenLines, undetectedDefects } from './soak-text.ts';

/**
 * A soak for GitHub Actions, in the order of its page: the verdict, each distinct failure, then
 * coverage. A shard gets only its verdict, because the merged soak has the rest.
 */
export function githubNoteOfSoak(report: SoakReport, shard?: Shard): GithubNote {
  const { verdict, cause, failures } = report;
  const shown = failures.slice(0, FAILURES_SHOWN);
  const details = [
    ...shown.flatMap((group) => failureBlocks(report, group)),
    ...moreFailures(report, FAILURES_SHOWN).map(markdown),
    ...notSeenLines(report).map((line) => markdown(asSentence(line))),
    ...coverageBlocks(report),
  ];
  const part = shard === undefined ? '' : `shard ${formatShard(shard)} of the `;
  const soak = `${part}soak of ${caseOf(report)} on ${testedBySoak(report)}, ${seedsOf(report)}`;
  const title = joined([newAndKnown(report), soak], ' in the ');
  return {
    summary: jobSummary(verdict, title, [
      markdown(joined([cause, undetectedDefects(report)], '; ')),
      ...(shard === undefined ? details : []),
    ]),
    annotations: shown
      .map((group) =>
        annotation(group.verdict, `${group.check}, seed ${group.seeds[0]}`, group.cause),
      )
      .join(''),
  };
}

function failureBlocks(soak: SoakReport, group: FailureGroup): string[] {
  const { verdict, outcome, check, cause, command, report, seeds, smallest } = group;
  const times = signed(verdict, `${outcome} ×${count(group.count)}`);
  const head = joined([times, markdown(noveltyOf(soak, group))], ', ');
  const where = report === undefined ? 'no report was saved' : `report: ${report}`;
  const shrunk = smallest
    ? [`Shrunk to ${markdown(formatRunSize(smallest.after))}:`, shellBlock(smallest.command)]
    : [];
  return [
    `**${head}** ${markdown(`${check}: ${shortened(cause)}`)}`,
    ...evidenceBlocks(group.headline),
    markdown(`Seed ${seeds[0]}, ${where}`),
    ...adviceBlocks(group),
    ...shrunk,
    folded('Run the seed again', shellBlock(command)),
  ];
}

function coverageBlocks(report: SoakReport): string[] {
  return [
    rowsBlock(rowsOfSoak(report)),
    markdown(`${asSentence(extentOf(report))}.`),
    folded('Statistics', rowsBlock(summaryRows(report))),
  ].filter(Boolean);
}

function folded(title: string, content: string): string {
  return `<details><summary>${title}</summary>\n\n${content}\n\n</details>`;
}
