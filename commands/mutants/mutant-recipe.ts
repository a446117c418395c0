import type { CaseName } from '../../cases/index.ts';
import type { BugName } from '../../cluster/shared/bugs.ts';
import type { PlannedFault } from '../../nemesis/fault.ts';
import type { Plan } from '../../nemesis/plan.ts';
import { SECOND_US } from '../../runner/settings/duration.ts';
import { type RunOptions, resolveOptions } from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';

/** Subject of a defect, by chapter of the cluster. */
export type MutantGroup =
  | 'transactions'
  | 'raft and regions'
  | 'pd and time'
  | 'client and sql'
  | 'isolation'
  | 'memory of sql';

/**
 * How to make a seeded defect show: the run in which it is seen. Several defects in one recipe are
 * needed together: each alone is masked by another rule, and the recipe proves that, too.
 */
export interface MutantRecipe {
  readonly bugs: readonly [BugName, ...BugName[]];
  readonly group: MutantGroup;
  /** Absent: the ledger. */
  readonly case?: CaseName;
  /** Settings of the run, except its seed and its defects. */
  readonly settings: Settings;
  /** Faults given by hand; absent: made from the nemeses of the settings. */
  readonly faults?: readonly PlannedFault[];
  /** Tried in this order until one kills. Decimal spelling of a 64-bit number. */
  readonly seeds: readonly [string, ...string[]];
}

/** Makes the recipes of a group. Most defects show in one of two seeds, and without a fault. */
export function recipesOf(group: MutantGroup) {
  return (
    bug: BugName,
    settings: Settings,
    more: Partial<Pick<MutantRecipe, 'case' | 'faults' | 'seeds'>> = {},
  ): MutantRecipe => ({ bugs: [bug], group, settings, seeds: ['1', '2'], ...more });
}

export function nameOf({ bugs }: Pick<MutantRecipe, 'bugs'>): string {
  return bugs.join(' + ');
}

/** The run of a recipe with these defects on: all of its own, one of several, or none. */
export function optionsOf(recipe: MutantRecipe, seed: string, bugs: readonly string[]): RunOptions {
  const settings: Settings = { ...recipe.settings, seed, bugs };
  const options = resolveOptions(recipe.case ?? 'ledger', settings, () => seed);
  const plan = planOf(recipe);
  return plan === undefined ? options : { ...options, plan };
}

/** The plan that a recipe brings along, if it does. */
export function planOf({ faults }: MutantRecipe): Plan | undefined {
  return faults === undefined ? undefined : { faults };
}

/** Adversity in a recipe, for a person: nemeses, or the faults of its plan. */
export function adversityOf({ settings, faults }: MutantRecipe): string {
  const kinds = new Map<string, Set<string>>();
  for (const { fault, target, parameters } of faults ?? []) {
    const { scheduler = fault } = parameters;
    const kind = String(scheduler);
    const targets = kinds.get(kind) ?? new Set();
    kinds.set(kind, targets.add(target));
  }
  const planned = [...kinds].map(([kind, targets]) =>
    targets.has('pd') ? kind : `${kind} ${[...targets].join(' ')}`,
  );
  const words = [...(settings.nemeses ?? []), ...planned];
  return words.length === 0 ? 'none' : words.join(', ');
}

/** Several faults of one kind at once, the same for each target. */
export function faults(
  kind: PlannedFault['fault'],
  targets: readonly string[],
  when: readonly [from: number, until: number],
  parameters: PlannedFault['parameters'] = {},
): PlannedFault[] {
  return targets.map((target) => fault(kind, target, when, parameters));
}

/**
 * A fault of a plan made by hand; times in seconds from the start of the safety phase. A scheduler
 * is a nemesis of its own, so that several may run at once.
 */
export function fault(
  kind: PlannedFault['fault'],
  target: string,
  [from, until]: readonly [from: number, until: number],
  parameters: PlannedFault['parameters'] = {},
): PlannedFault {
  const times = { atUs: from * SECOND_US, untilUs: until * SECOND_US };
  const { scheduler = 'by-hand' } = parameters;
  return { ...times, nemesis: String(scheduler), fault: kind, target, parameters };
}

/** Clients of other cases than the ledger that do not pause either. */
export const UNPACED = { preset: 'hot', scaleDenominator: 64 } as const satisfies Settings;

/** A run of such clients. */
export function unpaced(seconds: number, settings: Settings = {}): Settings {
  return { ...UNPACED, nemeses: [], runTimeUs: seconds * SECOND_US, ...settings };
}

/** Small, fast runs in which postings meet: the settings that most recipes begin with. */
export function hot(seconds: number, settings: Settings = {}): Settings {
  const runTimeUs = seconds * SECOND_US;
  return { preset: 'hot', accounts: 20, concurrency: 20, nemeses: [], runTimeUs, ...settings };
}

/**
 * Runs of many clients that each post now and then, so that there is always a client that is not
 * stuck yet; cheap, for recipes that have to sit out elections.
 */
export function calm(seconds: number, settings: Settings = {}): Settings {
  const many = { preset: 'oom', scaleDenominator: 16, accounts: 500, concurrency: 120 } as const;
  return hot(seconds, { ...many, ...settings });
}

/** Runs in which the table is split into many regions, so that postings are spread over them. */
export function spread(seconds: number, settings: Settings = {}): Settings {
  return hot(seconds, { scaleDenominator: 1024, accounts: 1500, ...settings });
}
