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
import {
  describeExtent,
  describeTimes,
  evidenceOfHarm,
  leadingHarms,
} from '../../reports/failures/describe.ts';
import { describeNovelty } from '../../reports/failures/novelty.ts';
import type { FailureGroup } from '../../reports/model/failure-group.ts';
import { joined, shortened } from '../../reports/terminal/terminal.ts';
import { formatRunSize } from '../../reports/text/shrink-text.ts';
import { asSentence, signed } from '../../reports/wording/wording.ts';
import type { SoakReport } from '../../runner/soak/soak-report.ts';
import { leadOfSoak, rowsOfSoak } from '../../runner/soak/soak-rows.ts';
import { formatShard, type Shard } from '../../runner/soak/soak-seeds.ts';
import { extentOf, seedsOf, subjectOfSoak, summaryRows } from '../../runner/soak/soak-totals.ts';
import { FAILURES_SHOWN, moreFailures, notSeenLines, undetectedDefects } from './soak-text.ts';

/**
 * A soak for GitHub Actions, in the order of its page: the worst harm, each distinct failure, then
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
  const soak = `${part}${subjectOfSoak(report)}, ${seedsOf(report)}`;
  const title = joined([leadOfSoak(report), soak], '; ');
  return {
    summary: jobSummary(verdict, title, [
      ...leadingHarms(report.harms).map((harm) => `**${markdown(shortened(harm.cause))}**`),
      markdown(joined([cause, undetectedDefects(report)], '; ')),
      ...(shard === undefined ? details : []),
    ]),
    annotations: shown.map(annotationOf).join(''),
  };
}

function annotationOf({ verdict, check, cause, seeds, harms: [worst] }: FailureGroup): string {
  const title = worst ? `${describeExtent(worst)} (${worst.rule})` : `${check}, seed ${seeds[0]}`;
  return annotation(verdict, title, worst?.cause ?? cause);
}

function failureBlocks(soak: SoakReport, group: FailureGroup): string[] {
  const { verdict, check, cause, command, report, seeds, smallest, knownSince } = group;
  const times = signed(verdict, describeTimes(group));
  const head = joined([times, markdown(describeNovelty(knownSince, soak.earlierSoaks))], ', ');
  const harms = group.harms.map(
    (harm) => `- **${describeExtent(harm)}:** ${markdown(shortened(evidenceOfHarm(harm, group)))}`,
  );
  const where = report === undefined ? 'no report was saved' : `report: ${report}`;
  const shrunk = smallest
    ? [`Shrunk to ${markdown(formatRunSize(smallest.after))}:`, shellBlock(smallest.command)]
    : [];
  return [
    `**${head}** ${markdown(`${check}: ${shortened(cause)}`)}`,
    ...(harms.length === 0 ? [] : [harms.join('\n')]),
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
    folded(
      'Statistics',
      rowsBlock(summaryRows(report).map(([name, value]) => ({ name, lines: [value] }))),
    ),
  ].filter(Boolean);
}

function folded(title: string, content: string): string {
  return `<details><summary>${title}</summary>\n\n${content}\n\n</details>`;
}
