/** The failures of a soak or a night in a job summary: one screen, and details that are folded. */
import { counted } from '../../base/counted.ts';
import {
  adviceBlocks,
  evidenceBlocks,
  folded,
  markdown,
  shellBlock,
} from '../../reports/ci/github.ts';
import { describeExtent, leadingHarms } from '../../reports/failures/describe.ts';
import { describeNovelty } from '../../reports/failures/novelty.ts';
import { plainSentence, tellGroup } from '../../reports/failures/tell.ts';
import type { FailureGroup, HarmSummary } from '../../reports/model/failure-group.ts';
import { abridged } from '../../reports/terminal/abridge.ts';
import { joined } from '../../reports/terminal/terminal.ts';
import { FAILURES_NAMED } from '../../reports/text/layout.ts';
import { formatShrunkSize } from '../../reports/text/shrink-text.ts';
import { describeLabel } from '../../reports/wording/base-answer.ts';
import { asSentence } from '../../reports/wording/wording.ts';
import { FAILURES_SHOWN } from './soak-text.ts';

/** The end of a sentence often has the fact that decides, so the worst failure gets more room. */
const WORST_CHARS = 400;
const OTHER_CHARS = 160;

interface Failures {
  /** The worst first. */
  readonly failures: readonly FailureGroup[];
  readonly harms: readonly HarmSummary[];
  readonly earlierSoaks?: number;
}

/** What follows the heading: the worst failure with its command, and a line for each next one. */
export function failureOverview(result: Failures): string[] {
  const [worst, ...others] = failing(result);
  const accepted = leadingHarms(result.harms).filter(({ isExpected }) => isExpected);
  const lead = accepted.map(
    ({ cause }) => `**${markdown(abridged(plainSentence(cause), WORST_CHARS))}**`,
  );
  if (worst === undefined) return lead;
  const lines = others.slice(0, FAILURES_NAMED - 1).map((one) => `- ${lineOf(one, result)}`);
  const hidden = others.length - lines.length;
  if (hidden > 0) lines.push(`- and ${counted(hidden, 'more failure')}`);
  return [
    ...lead,
    ...worstBlocks(worst, result),
    ...(others.length === 0 ? [] : ['Other failures:', lines.join('\n')]),
  ];
}

/** One folded block for each failure, with what the overview has left out. */
export function failureDetails(result: Failures): string[] {
  const failures = failing(result);
  const blocks = failures.slice(0, FAILURES_SHOWN).map((failure, at) => {
    const { check, seeds, report, harms } = failure;
    const said = new Set([sentenceOf(failure), failure.cause, '']);
    const lesser = harms.slice(1).map(({ cause, ...harm }) => {
      const sentence = said.has(cause) ? '' : markdown(abridged(plainSentence(cause), OTHER_CHARS));
      said.add(cause);
      return `- ${joined([`Also ${describeExtent({ ...harm, cause })}`, sentence], ': ')}`;
    });
    return folded(`Seed ${seeds[0]}: ${check}`, [
      ...(at < FAILURES_NAMED ? [] : [lineOf(failure, result)]),
      ...(at === 0 ? [] : [...causeBlocks(failure), ...commandBlocks(failure)]),
      lesser.join('\n'),
      ...evidenceBlocks(failure.headline),
      markdown(report === undefined ? 'Its report was not saved.' : `Report: ${report}`),
      ...adviceBlocks(failure),
    ]);
  });
  const hidden = failures.length - blocks.length;
  return hidden > 0
    ? [...blocks, `The reports have the last ${counted(hidden, 'failure')}.`]
    : blocks;
}

function failing({ failures }: Failures): FailureGroup[] {
  return failures.filter(({ isTolerated }) => !isTolerated);
}

function sentenceOf({ harms: [worst], cause }: FailureGroup): string {
  return worst?.cause || cause;
}

function worstBlocks(failure: FailureGroup, { earlierSoaks }: Failures): string[] {
  const novelty = describeNovelty(failure.knownSince, earlierSoaks);
  const label = failure.violations.find((violation) => violation.label)?.label;
  const extent = `in ${counted(failure.count, 'seed')}`;
  const { symptom, damage } = tellGroup(failure);
  return [
    `**${markdown(abridged(symptom, WORST_CHARS))}**`,
    ...causeBlocks(failure),
    markdown(
      `${asSentence(joined([novelty, `found ${extent}`, damage, label && describeLabel(label)], '; '))}.`,
    ),
    ...commandBlocks(failure),
  ];
}

function causeBlocks(failure: FailureGroup): string[] {
  const { cause } = tellGroup(failure);
  return cause === '' ? [] : [`Cause: ${markdown(abridged(cause, WORST_CHARS))}`];
}

function commandBlocks({ command, smallest }: FailureGroup): string[] {
  if (smallest === undefined) return ['To repeat it:', shellBlock(command)];
  const size = markdown(formatShrunkSize(smallest));
  return [`To repeat it, shrunk to ${size}:`, shellBlock(smallest.command)];
}

function lineOf(failure: FailureGroup, { earlierSoaks }: Failures): string {
  const { harms, outcome, seeds, knownSince } = failure;
  const what = harms[0] ? describeExtent(harms[0]) : `${outcome} in seed ${seeds[0]}`;
  const head = joined([`**${what}**`, describeNovelty(knownSince, earlierSoaks)], ', ');
  return `${head}: ${markdown(abridged(tellGroup(failure).symptom, OTHER_CHARS))}`;
}
