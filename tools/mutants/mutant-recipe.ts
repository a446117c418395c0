import { SECOND_US } from '../../base/time-units.ts';
import type { CaseName } from '../../cases/index.ts';
import type { BugName } from '../../cluster/shared/bugs.ts';
import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import { type RunOptions, resolveOptions } from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';

/** The area of the cluster that a defect is in. */
export type MutantGroup =
  | 'transactions'
  | 'raft and regions'
  | 'pd and time'
  | 'client and sql'
  | 'isolation'
  | 'memory of sql';

/**
 * A run that exposes a seeded defect. A recipe with several defects needs all of them together; its
 * controls show that each alone is masked.
 */
export interface MutantRecipe {
  readonly bugs: readonly [BugName, ...BugName[]];
  readonly group: MutantGroup;
  /** Default: the ledger. */
  readonly case?: CaseName;
  /** Settings of the run, except its seed and its defects. */
  readonly settings: Settings;
  /** An explicit plan; if absent, the nemeses in the settings generate one. */
  readonly faults?: readonly PlannedFault[];
  /** Tried in order until one detects the defect. Decimal 64-bit integers. */
  readonly seeds: readonly [string, ...string[]];
}

/** A recipe factory for a group. Most defects need one of two seeds and no fault. */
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

/** The options of a recipe with these defects enabled: all, one of several, or none. */
export function optionsOf(recipe: MutantRecipe, seed: string, bugs: readonly string[]): RunOptions {
  // A recipe is tuned to its own clients and table; the probe would only add to its run time.
  const settings: Settings = {
    quotaProbe: 'off',
    primaryKey: 'default',
    ...recipe.settings,
    seed,
    bugs,
  };
  const options = resolveOptions(recipe.case ?? 'ledger', settings, () => seed);
  return recipe.faults === undefined ? options : { ...options, plan: { faults: recipe.faults } };
}

/** Describes the nemeses or the planned faults of a recipe. */
export function describeFaults({ settings, faults }: MutantRecipe): string {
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

/** The same fault on several targets at once. */
export function faults(
  kind: PlannedFault['fault'],
  targets: readonly string[],
  when: readonly [from: number, until: number],
  parameters: PlannedFault['parameters'] = {},
): PlannedFault[] {
  return targets.map((target) => fault(kind, target, when, parameters));
}

/**
 * A fault of an explicit plan; times are seconds from the start of the safety phase. Each scheduler
 * gets its own nemesis name, so that several can run at once.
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

/** Settings under which the clients of other cases than the ledger run without pauses. */
export const UNPACED = { preset: 'hot', scaleDenominator: 64 } as const satisfies Settings;

/** A run with unpaced clients. */
export function unpaced(seconds: number, settings: Settings = {}): Settings {
  return { ...UNPACED, nemeses: [], runTimeUs: seconds * SECOND_US, ...settings };
}

/** A small, fast run with high contention: the base of most recipes. */
export function hot(seconds: number, settings: Settings = {}): Settings {
  const runTimeUs = seconds * SECOND_US;
  return { preset: 'hot', accounts: 20, concurrency: 20, nemeses: [], runTimeUs, ...settings };
}

/**
 * A run with many mostly idle clients, so that some client is never blocked. Cheap, for recipes
 * that have to wait for elections.
 */
export function calm(seconds: number, settings: Settings = {}): Settings {
  const many = { preset: 'oom', scaleDenominator: 16, accounts: 500, concurrency: 120 } as const;
  return hot(seconds, { ...many, ...settings });
}

/** A run whose table is split into many regions. */
export function spread(seconds: number, settings: Settings = {}): Settings {
  return hot(seconds, { scaleDenominator: 1024, accounts: 1500, ...settings });
}
