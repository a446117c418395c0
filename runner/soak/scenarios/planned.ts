/**
 * The scenarios of a soak, as `soak.json` saves them before the first seed runs. Each combination
 * has seeds of its own, so a seed names one run in the whole soak.
 */

import { cached } from '../../../base/cached.ts';
import { describeValues } from '../../../reports/wording/scenario-rows.ts';
import type { SituationName } from '../../../rules/situations.ts';
import type { SoakPlan } from '../folder/soak-record.ts';
import { rangesOf, type SeedInterval, type Shard, sizeOfRanges } from '../folder/soak-seeds.ts';

export interface PlannedScenario {
  readonly name: string;
  /** The situations that must arise in one of its seeds. */
  readonly required: readonly SituationName[];
  /** The percentage of unknown seeds that it tolerates. */
  readonly maxUnknown?: number;
  /** The wall time of all its combinations together, in ms. */
  readonly forMs?: number;
  /** Only of a kept scenario: the check whose failure it repeats. */
  readonly keptFailure?: string;
  /** Whether it runs until its time is up. Otherwise every one of its seeds must run. */
  readonly isTimed: boolean;
  readonly combinations: readonly PlannedCombination[];
}

export interface PlannedCombination {
  /** The values of the matrix, by their keys. */
  readonly values: Readonly<Record<string, string>>;
  /** As on the command line: `9..500`. */
  readonly seeds: string;
  readonly plan: SoakPlan;
}

/** A combination with its place in the soak. */
export interface Entry extends PlannedCombination {
  readonly scenario: PlannedScenario;
  /** Its position among all combinations, in the order of the file. */
  readonly index: number;
  readonly intervals: readonly SeedInterval[];
}

const ENTRIES = new WeakMap<SoakPlan, readonly Entry[]>();

/** Empty for a soak without scenarios. */
export function entriesOf(plan: SoakPlan): readonly Entry[] {
  return cached(ENTRIES, plan, () =>
    (plan.scenarios ?? [])
      .flatMap((scenario) => scenario.combinations.map((one) => ({ ...one, scenario })))
      .map((one, index) => ({ ...one, index, intervals: rangesOf(one.seeds) ?? [] })),
  );
}

export function entryOfSeed(plan: SoakPlan, seed: string): Entry | undefined {
  if (plan.scenarios === undefined) return undefined;
  const number = BigInt(seed);
  return entriesOf(plan).find(({ intervals }) =>
    intervals.some(([from, to]) => from <= number && number <= to),
  );
}

/** The plan from which a seed generates its run. */
export function planOfSeed(plan: SoakPlan, seed: string): SoakPlan {
  return entryOfSeed(plan, seed)?.plan ?? plan;
}

/** The plans of all combinations, or the only one of a soak without scenarios. */
export function plansOf(plan: SoakPlan): SoakPlan[] {
  return plan.scenarios ? entriesOf(plan).map((entry) => entry.plan) : [plan];
}

/** `quotas (memory.quota 4MB, memory.oom-action log)`. */
export function labelOfEntry({ scenario, values }: Entry): string {
  const text = describeValues(values);
  return text === '' ? scenario.name : `${scenario.name} (${text})`;
}

/**
 * The order in which they run. Kept scenarios come first, because a short night must have them.
 * Those with a number of seeds follow, so that the others can share the time that is left.
 */
export function inRunningOrder(entries: readonly Entry[]): Entry[] {
  const rankOf = ({ scenario }: Entry): number =>
    scenario.keptFailure === undefined ? 1 + Number(scenario.isTimed) : 0;
  return entries.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Each combination begins with another shard, so that those of a single seed spread evenly. */
export function* seedsOfEntry(
  { intervals, index }: Entry,
  shard: Shard | undefined,
): Generator<string> {
  const { part = 1, of = 1 } = shard ?? {};
  let position = index;
  for (const [from, to] of intervals)
    for (let seed = from; seed <= to; seed++) if (position++ % of === part - 1) yield `${seed}`;
}

/** The number of those seeds, of which there may be a million. */
export function countSeeds({ intervals, index }: Entry, shard: Shard | undefined): number {
  const all = sizeOfRanges(intervals);
  const { part = 1, of = 1 } = shard ?? {};
  const first = (((part - 1 - index) % of) + of) % of;
  return Math.max(0, Math.ceil((all - first) / of));
}
