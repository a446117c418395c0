/** The verdict of a soak: that of its worst scenario, and at best unknown if it did not finish. */

import { sum } from 'simple-statistics';
import { count, counted } from '../../../base/counted.ts';
import type { ScenarioResult } from '../../../reports/model/scenario-result.ts';
import { OUTCOMES } from '../../../reports/model/soak-outcome.ts';
import { joined } from '../../../reports/terminal/terminal.ts';
import { type VerdictKind, worst } from '../../../rules/verdict.ts';
import { EXIT } from '../../store/exit-code.ts';
import { compareSeeds } from '../folder/seed-result.ts';
import { exitCodeOfOutcome } from '../folder/soak-outcome.ts';
import type { SoakRecord } from '../folder/soak-record.ts';
import { type JudgedScenario, judgeScenarios } from '../scenarios/judge.ts';
import type { Tolerance } from '../scenarios/tolerance.ts';
import type { SoakEnd, SoakEnding } from './soak-end.ts';
import type { SoakReport } from './soak-report.ts';

export interface SoakVerdict extends Pick<SoakReport, 'verdict' | 'exitCode'> {
  readonly tolerance: Tolerance | undefined;
  readonly scenarios: readonly ScenarioResult[] | undefined;
  /** What it lacks of its plan although no seed has failed; empty if nothing. */
  readonly shortfall: string;
}

/** @param maxUnknown the value of `--max-unknown` */
export function judgeSoak(
  record: SoakRecord,
  end: SoakEnd,
  maxUnknown: number | undefined,
): SoakVerdict {
  const { summary, ending, missing = [] } = end;
  const obstacle = obstacleOf(end);
  const judged = judgeScenarios({
    record,
    totals: summary.combinations,
    obstacle,
    lacksEvidence: ending === 'damaged' || missing.length > 0,
    hasUnfinishedShard: end.missing !== undefined && ending !== 'complete',
    maxUnknown,
  });
  const results = judged.map(({ result }) => result);
  const isWhole = summary.seeds > 0 && !['stopped', 'damaged', 'failed'].includes(ending);
  const verdict = results.map((one) => one.verdict).reduce(worst, isWhole ? 'valid' : 'unknown');
  const common = { verdict, exitCode: exitCodeOf(verdict, end) };
  const tolerance = toleranceOfScenarios(judged, summary.unknownSeeds.toSorted(compareSeeds));
  if (record.plan.scenarios)
    return { ...common, tolerance, scenarios: results, shortfall: openScenarios(results) };
  const [only] = judged;
  // The cause of the soak already has its obstacle, and a failure may have kept a nemesis idle.
  const shortfall = obstacle === undefined && verdict === 'unknown' ? only?.lack : undefined;
  return {
    ...common,
    tolerance: maxUnknown === undefined ? undefined : (tolerance ?? only?.tolerance),
    scenarios: undefined,
    shortfall: shortfall ?? '',
  };
}

/** The worst seed decides, unless all that it lacks is a verdict. */
function exitCodeOf(verdict: VerdictKind, { summary, ending }: SoakEnd): number {
  const outcome = OUTCOMES.findLast((one) => summary.outcomes[one] > 0) ?? 'valid';
  if (outcome !== 'valid' && outcome !== 'unknown') return exitCodeOfOutcome(outcome);
  return ending === 'failed' ? EXIT.crashed : exitCodeOfOutcome(verdict);
}

const OBSTACLES: Readonly<Partial<Record<SoakEnding, string>>> = {
  failure: 'the soak ended at its first failure',
  stopped: 'the soak was interrupted',
  damaged: 'the files of the soak are damaged',
  failed: 'the soak was aborted',
};

/** What has kept a soak from its plan, other than its time. */
function obstacleOf({ ending, missing = [] }: SoakEnd): string | undefined {
  if (missing.length === 0) return OBSTACLES[ending];
  return missing.length === 1 ? 'a shard is missing' : `${missing.length} shards are missing`;
}

/** Each scenario has its own limit. The one that was exceeded, or else reached, is stated. */
function toleranceOfScenarios(
  judged: readonly JudgedScenario[],
  seeds: readonly string[],
): Tolerance | undefined {
  const used = judged.map(({ tolerance }) => tolerance).filter((one) => one.seeds.length > 0);
  const shown = used.find(({ exceeded }) => exceeded) ?? used[0];
  return shown && { ...shown, seeds, allowed: sum(used.map(({ allowed }) => allowed)) };
}

function openScenarios(scenarios: readonly ScenarioResult[]): string {
  const open = scenarios.filter(({ verdict }) => verdict === 'unknown');
  const [first] = open;
  if (first === undefined) return '';
  const others = open.length > 1 ? ` and ${counted(open.length - 1, 'other')} are` : ' is';
  return `scenario ${first.name}${others} unknown`;
}

/** @param causes the number of its distinct failures */
export function causeOfSoak(end: SoakEnd, causes: number, judged: SoakVerdict): string {
  const ofSeeds = causeOfSeeds(end, causes, judged.tolerance);
  return joined([ofSeeds, end.summary.seeds > 0 && judged.shortfall], '; ');
}

/** `323 valid, 0 invalid, 3 unknown (2 distinct failures)`. */
function causeOfSeeds(end: SoakEnd, causes: number, tolerance: Tolerance | undefined): string {
  const { seeds, outcomes, verdicts, withNewerGenerator: newer } = end.summary;
  if (seeds === 0) return joined(['no seed finished', whyIncomplete(end)], '; ');
  const { valid, unknown } = outcomes;
  const failed = verdicts.invalid;
  const errors = seeds - valid - unknown - failed;
  const counts = [
    `${count(valid)} valid, ${count(failed)} invalid, ${count(unknown)} unknown`,
    errors > 0 && `, ${counted(errors, 'harness error')}`,
    causes > 0 && ` (${counted(causes, 'distinct failure')})`,
  ];
  const limit =
    tolerance !== undefined &&
    unknown > 0 &&
    `${tolerance.exceeded ? 'above' : 'within'} the limit of ${tolerance.percent}% unknown`;
  const { earlierSeeds = 0 } = end;
  const resumed = earlierSeeds > 0 && `resumed after ${counted(earlierSeeds, 'seed')}`;
  const mixed =
    newer > 0 &&
    `an earlier release began this soak, and ${counted(newer, 'seed')} used today's generator`;
  return joined([joined(counts, ''), limit, whyIncomplete(end), resumed, mixed], '; ');
}

/** The obstacle with its details. A soak that was to end at its first failure is not incomplete. */
function whyIncomplete(end: SoakEnd): string {
  const { ending, error, missing = [] } = end;
  if (ending === 'failure' && missing.length === 0) return '';
  return joined([obstacleOf(end), missing.join(', ') || error], ': ');
}
