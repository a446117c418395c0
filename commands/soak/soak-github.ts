import {
  annotation,
  folded,
  type GithubNote,
  jobSummary,
  markdown,
  rowsBlock,
} from '../../reports/ci/github.ts';
import { scenarioBlock } from '../../reports/ci/scenario-block.ts';
import { describeExtent, leadingHarms } from '../../reports/failures/describe.ts';
import type { FailureGroup } from '../../reports/model/failure-group.ts';
import { joined, shortened } from '../../reports/terminal/terminal.ts';
import { asSentence } from '../../reports/wording/wording.ts';
import { formatShard, type Shard } from '../../runner/soak/folder/soak-seeds.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { leadOfSoak, rowsOfSoak } from '../../runner/soak/summary/soak-rows.ts';
import { extentOf, seedsOf, subjectOfSoak } from '../../runner/soak/summary/soak-totals.ts';
import { failureDetails, failureOverview } from './failures-github.ts';
import { FAILURES_SHOWN, notSeenLines, undetectedDefects } from './soak-text.ts';

/**
 * A soak for GitHub Actions: the worst harm, the other failures, then the folded details. A shard
 * gets only its verdict, because the merged soak has the rest.
 */
export function githubNoteOfSoak(report: SoakReport, shard?: Shard): GithubNote {
  const part = shard === undefined ? '' : `shard ${formatShard(shard)} of the `;
  const soak = `${part}${subjectOfSoak(report)}, ${seedsOf(report)}`;
  const outcome = markdown(outcomeOfSoak(report));
  const blocks = shard
    ? [
        ...leadingHarms(report.harms).map(({ cause }) => `**${markdown(shortened(cause))}**`),
        outcome,
      ]
    : [
        ...failureOverview(report),
        outcome,
        scenarioBlock(report.scenarios),
        ...notSeenBlocks(notSeenLines(report)),
        ...failureDetails(report),
        coverageBlock('What was tested', report),
      ];
  return {
    summary: jobSummary(report.verdict, joined([leadOfSoak(report), soak], '; '), blocks),
    annotations: report.failures.slice(0, FAILURES_SHOWN).map(annotationOf).join(''),
  };
}

function annotationOf({ verdict, check, cause, seeds, harms: [worst] }: FailureGroup): string {
  const title = worst ? `${describeExtent(worst)} (${worst.rule})` : `${check}, seed ${seeds[0]}`;
  return annotation(verdict, title, worst?.cause ?? cause);
}

/** `8 valid, 3 invalid, 0 unknown`. */
export function outcomeOfSoak(report: SoakReport): string {
  return joined([report.cause, undetectedDefects(report)], '; ');
}

const NOT_SEEN_NAMED = 2;

/** The failures of earlier nights that did not recur, the latest first. */
export function notSeenBlocks(lines: readonly string[]): string[] {
  return lines.slice(0, NOT_SEEN_NAMED).map((line) => markdown(asSentence(line)));
}

export function coverageBlock(title: string, report: SoakReport): string {
  return folded(title, [
    rowsBlock(rowsOfSoak(report)),
    markdown(`${asSentence(extentOf(report))}.`),
  ]);
}
