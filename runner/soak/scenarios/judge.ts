/**
 * The verdict of each scenario, which compares what the soak planned with what its seeds did. A
 * scenario is valid only if every combination has had its seeds or its time, if none of them
 * failed, and if each required situation arose in one of them. A soak without scenarios is judged
 * as one scenario without a name.
 */

import { sum } from 'simple-statistics';
import { count, counted } from '../../../base/counted.ts';
import { addCounters, type Counters } from '../../../checker/counters.ts';
import type { RowCounters } from '../../../checker/figures/row-counters.ts';
import { figureOf } from '../../../checker/figures/state.ts';
import { countBreaches } from '../../../checker/quota/breach-counts.ts';
import type { SizeCounters } from '../../../checker/quota/size-counts.ts';
import { isStepName } from '../../../nemesis/step-name.ts';
import type { ScenarioResult, ScenarioTotals } from '../../../reports/model/scenario-result.ts';
import { countSituations } from '../../../reports/summary/situations.ts';
import { joined } from '../../../reports/terminal/terminal.ts';
import { joinTargets } from '../../../reports/wording/target-name.ts';
import type { Provocation } from '../../../rules/situations.ts';
import { describeIdleNemeses, describeMissingSituations } from '../../report/requirements.ts';
import { SETTING_LIST } from '../../settings/settings.ts';
import type { SoakRecord } from '../folder/soak-record.ts';
import { advisedRunOf } from './advised-run.ts';
import {
  countSeeds,
  type Entry,
  entriesOf,
  inRunningOrder,
  type PlannedScenario,
} from './planned.ts';
import { type Tolerance, toleranceOf } from './tolerance.ts';
import { CombinationTotals } from './totals.ts';

export interface ScenarioEvidence {
  readonly record: Pick<SoakRecord, 'plan' | 'shard' | 'seeds'>;
  /** By the index of each combination that has a result. */
  readonly totals: ReadonlyMap<number, CombinationTotals>;
  /** Why the soak did not get through its scenarios, such as `the soak was interrupted`. */
  readonly obstacle: string | undefined;
  /** Whether seeds of any scenario may be missing from the totals, as in a merge without a shard. */
  readonly lacksEvidence: boolean;
  /** Whether it is merged, and one of its shards has not got through its scenarios. */
  readonly hasUnfinishedShard: boolean;
  /** The value of `--max-unknown`, which replaces those of the scenarios. */
  readonly maxUnknown: number | undefined;
}

export interface JudgedScenario {
  readonly result: ScenarioResult;
  readonly tolerance: Tolerance;
  /** What it lacks of its plan; undefined if nothing. */
  readonly lack: string | undefined;
}

/** A shard leaves out the scenarios of which it has no seed. */
export function judgeScenarios(evidence: ScenarioEvidence): JudgedScenario[] {
  const { plan, shard, seeds } = evidence.record;
  if (plan.scenarios === undefined) {
    // It needs no number of seeds, because `--for` may end it at any time.
    const scenario = { name: '', required: plan.required ?? [], isTimed: true, combinations: [] };
    const entry = { scenario, plan, seeds, values: {}, index: 0, intervals: [] };
    return [judge(scenario, [entry], evidence)];
  }
  const entries = entriesOf(plan).filter((entry) => countSeeds(entry, shard) > 0);
  return plan.scenarios.flatMap((scenario) => {
    const own = entries.filter((entry) => entry.scenario === scenario);
    return own.length === 0 ? [] : judge(scenario, own, evidence);
  });
}

function judge(
  scenario: PlannedScenario,
  entries: readonly Entry[],
  evidence: ScenarioEvidence,
): JudgedScenario {
  const totalsOf = ({ index }: Entry): CombinationTotals =>
    evidence.totals.get(index) ?? new CombinationTotals();
  const all = entries.map(totalsOf);
  const percent = evidence.maxUnknown ?? scenario.maxUnknown ?? 0;
  const unknown = all.flatMap(({ unknownSeeds }) => unknownSeeds);
  const tolerance = toleranceOf(unknown, sumOf(all, 'seeds'), percent);
  const ofScenario = addCounters(all.map(({ counters }) => counters.total));
  const shortfalls = entries.map((entry) =>
    shortfallOf(entry, totalsOf(entry), ofScenario, evidence),
  );
  const isMatrix = entries.length > 1;
  const combinations = entries.map((entry, at) => ({
    values: entry.values,
    range: entry.seeds,
    ...resultOf([totalsOf(entry)], tolerance, shortfalls[at]),
  }));
  const counts = addCounters(all.map(({ examined }) => countSituations(examined)));
  const required = Object.fromEntries(scenario.required.map((name) => [name, counts[name] ?? 0]));
  // A situation may have arisen in another shard, so the merge decides.
  const awaited = evidence.record.shard ? [] : scenario.required;
  const run = advisedRunOf((entries[0] as Entry).plan);
  const lack =
    (isMatrix ? shortfallOfMatrix(entries, all, shortfalls, evidence) : shortfalls[0]) ??
    describeMissingSituations(awaited, counts, run, scenario.name ? provocationAsKeys : undefined);
  const result = { name: scenario.name, ...resultOf(all, tolerance, lack), required, combinations };
  const { keptFailure } = scenario;
  const hasReturned = keptFailure && all.some(({ failedChecks }) => failedChecks.has(keptFailure));
  if (!hasReturned) return { result, tolerance, lack };
  const cause = 'the kept failure has returned';
  return { result: { ...result, cause, hasReturned: true }, tolerance, lack };
}

/** What a combination lacks of its plan; undefined if nothing. */
function shortfallOf(
  entry: Entry,
  own: CombinationTotals,
  ofScenario: Counters,
  evidence: ScenarioEvidence,
): string | undefined {
  const { record, totals, obstacle, hasUnfinishedShard } = evidence;
  const lack = missingSeeds([entry], [own], evidence) ?? entry.plan.missingLoad;
  if (lack !== undefined) return lack;
  // The seeds of the other shards do not show whether it had its time in that one.
  if (entry.scenario.isTimed && hasUnfinishedShard) return 'a shard did not finish';
  const wasCutOff = entry.scenario.isTimed && !hasSuccessor(entry, record.plan, totals);
  if (wasCutOff && obstacle !== undefined) return `${obstacle} before its time was up`;
  // The tolerance of a scenario must not excuse a combination that has shown nothing.
  if (own.unknownSeeds.length === own.seeds) return 'no seed has a verdict';
  // A nemesis may have acted in another shard, so the merge decides.
  if (record.shard) return undefined;
  const { requiredNemeses = [] } = entry.plan;
  const nemeses = requiredNemeses.filter((name) => !isStepName(name));
  // The few seeds of one combination may all miss the event for which a step waits.
  return (
    describeIdleNemeses(nemeses, own.counters.total) ??
    describeIdleNemeses(requiredNemeses.filter(isStepName), ofScenario)
  );
}

/** Each combination has a row with its own shortfall, so this describes them together. */
function shortfallOfMatrix(
  entries: readonly Entry[],
  all: readonly CombinationTotals[],
  shortfalls: readonly (string | undefined)[],
  evidence: ScenarioEvidence,
): string | undefined {
  const { length: incomplete } = shortfalls.filter((text) => text !== undefined);
  if (incomplete === 0) return undefined;
  const combinations = `${incomplete} of ${entries.length} combinations ${incomplete === 1 ? 'is' : 'are'} incomplete`;
  const because = evidence.obstacle && `, because ${evidence.obstacle}`;
  return missingSeeds(entries, all, evidence) ?? `${combinations}${because ?? ''}`;
}

/** Undefined if these combinations have a result for as many seeds as were planned. */
function missingSeeds(
  entries: readonly Entry[],
  all: readonly CombinationTotals[],
  { record, obstacle, lacksEvidence }: ScenarioEvidence,
): string | undefined {
  const because = `because ${obstacle ?? 'its time ran out'}`;
  if (sumOf(all, 'seeds') === 0) return `no seed finished, ${because}`;
  if (lacksEvidence) return obstacle;
  if (entries.some(({ scenario }) => scenario.isTimed)) return undefined;
  const planned = sum(entries.map((entry) => countSeeds(entry, record.shard)));
  const finished = sumOf(all, 'finalSeeds');
  if (finished >= planned) return undefined;
  if (finished === 0) return `no seed ran to its end, ${because}`;
  return `only ${count(finished)} of ${counted(planned, 'seed')} ran to the end, ${because}`;
}

/** A combination has had its time if one that runs after it has a result. */
export function hasSuccessor(
  entry: Entry,
  plan: SoakRecord['plan'],
  totals: ScenarioEvidence['totals'],
): boolean {
  const order = inRunningOrder(entriesOf(plan));
  return order.slice(order.indexOf(entry) + 1).some(({ index }) => totals.has(index));
}

function resultOf(
  all: readonly CombinationTotals[],
  { exceeded }: Tolerance,
  lack: string | undefined,
): ScenarioTotals {
  const [seeds, invalid] = [sumOf(all, 'seeds'), sumOf(all, 'invalidSeeds')];
  const unknown = sum(all.map(({ unknownSeeds }) => unknownSeeds.length));
  const errors = sumOf(all, 'harnessErrors');
  const isOpen = lack !== undefined || errors > 0 || (unknown > 0 && exceeded);
  const some = (n: number, what: string): string | false =>
    n > 0 && `${count(n)} of ${counted(seeds, 'seed')} ${what}`;
  const causes = [
    some(invalid, 'failed'),
    some(errors, 'ended with a harness error'),
    some(unknown, exceeded ? 'had no verdict' : 'had no verdict, which is tolerated'),
    invalid === 0 && lack,
  ];
  const sums = addCounters(all.map(({ counters }) => counters.total)) as RowCounters;
  return {
    verdict: invalid > 0 ? 'invalid' : isOpen ? 'unknown' : 'valid',
    cause: joined(causes, '; ') || `${counted(seeds, 'seed')} passed`,
    target: joinTargets(all.flatMap(({ targets }) => [...targets])),
    seeds,
    invalidSeeds: invalid,
    operations: figureOf('transfers', sums) + figureOf('operations', sums),
    faults: figureOf('faults', sums),
    breaches: sums.memory?.breaches ?? countBreaches([], []),
    ...(sums.size && { verification: verificationOf(sums.size) }),
    simulatedSeconds: sumOf(all, 'simulatedSeconds'),
  };
}

function verificationOf({ endings, peakBytes = {}, requested }: SizeCounters) {
  return { endings, peakBytes, requested };
}

function sumOf(
  all: readonly CombinationTotals[],
  field: 'seeds' | 'finalSeeds' | 'invalidSeeds' | 'harnessErrors' | 'simulatedSeconds',
): number {
  return sum(all.map((totals) => totals[field]));
}

/** `ledger.quota-probe: on and memory.oom-action: cancel`. */
function provocationAsKeys(provoke: Provocation): string {
  const keyOf = (flag: string): string =>
    SETTING_LIST.find(([, setting]) => setting.flag === flag)?.[1].key.join('.') ?? flag;
  return Object.entries(provoke)
    .map(([flag, value]) => `${keyOf(flag)}: ${value}`)
    .join(' and ');
}
