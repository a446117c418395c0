import { COMBINATIONS } from '../../../checker/generated-sql/combinations.ts';
import { FAULT_POINT_NAMES } from '../../../cluster/shared/fault-points.ts';
import { RARE_PATH_NAMES } from '../../../cluster/shared/rare-paths.ts';
import { hashText } from '../../../cluster/sim/rng.ts';
import type { Reached } from '../../../cluster/surface.ts';
import { FAULT_PAIRS } from '../../../nemesis/sequences.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import type { SeedResult } from '../folder/seed-result.ts';
import { NameList, NameListTotals } from './name-list.ts';

/** The rare paths and fault points that a soak has reached, and those that it has not. */
export interface Reachability {
  /** Seeds that recorded it, whatever their outcome. */
  readonly seeds: number;
  /** Rare paths that no seed took. */
  readonly neverReached: readonly string[];
  /** Fault points that fired in no seed. */
  readonly neverFired: readonly string[];
  /** For each rare path, the number of seeds that took it. */
  readonly rarePaths: Readonly<Record<string, number>>;
  /** For each fault point, the number of seeds in which it fired. */
  readonly faultPoints: Readonly<Record<string, number>>;
  /**
   * For each event and second fault, such as `lock-wait > split`, the number of seeds in which that
   * fault acted. Absent if no seed had one.
   */
  readonly faultPairs?: Readonly<Record<string, number>>;
  /**
   * For each SQL operator and edge case, such as `UNION: NULL on the left`, the number of seeds in
   * which they met. Absent if no seed ran generated SQL.
   */
  readonly sqlCombinations?: Readonly<Record<string, number>>;
}

const NAMES: readonly string[] = [...RARE_PATH_NAMES, ...FAULT_POINT_NAMES];
/** Identifies the list, because another release assigns other names to the bits. */
const PREFIX = `${hashText(NAMES.join()).toString(16)}:`;

/** One bit for each name, in hexadecimal: the names would add 2 KB to every result. */
export function reachedByRun(cluster: Reached | undefined): Pick<SeedResult, 'reached'> {
  if (cluster?.rarePaths === undefined) return {};
  const counts = { ...cluster.rarePaths, ...cluster.faultPoints };
  let digits = '';
  for (let at = 0; at < NAMES.length; at += 4) {
    const bits = NAMES.slice(at, at + 4).map((name, bit) => (name in counts ? 1 << bit : 0));
    digits += bits.reduce((sum, bit) => sum + bit, 0).toString(16);
  }
  return { reached: PREFIX + digits };
}

const PAIRS = new NameList(FAULT_PAIRS);
const SQL = new NameList(COMBINATIONS);

/** The second faults and the edge cases of SQL operators that a run reached. */
export function combinedInRun({
  cluster,
  sqlCombinations,
}: Pick<RunSummary, 'cluster' | 'sqlCombinations'>): Pick<SeedResult, 'pairs' | 'combinations'> {
  const { faultPairs = [] } = cluster ?? {};
  return {
    ...(faultPairs.length > 0 && { pairs: PAIRS.encode(faultPairs) }),
    ...(sqlCombinations && { combinations: SQL.encode(sqlCombinations) }),
  };
}

/** Counts the seeds that reached each rare path, fault point, second fault and edge case. */
export class ReachabilityTotals {
  private seeds = 0;
  private readonly totals = NAMES.map(() => 0);
  private readonly pairs = new NameListTotals(PAIRS);
  private readonly combinations = new NameListTotals(SQL);

  add({
    reached,
    pairs,
    combinations,
  }: Pick<SeedResult, 'reached' | 'pairs' | 'combinations'>): void {
    this.pairs.add(pairs);
    this.combinations.add(combinations);
    if (reached?.startsWith(PREFIX) !== true) return;
    this.seeds++;
    for (let at = 0; at < NAMES.length; at++) {
      const digit = Number.parseInt(reached.charAt(PREFIX.length + (at >> 2)), 16);
      this.totals[at] = (this.totals[at] ?? 0) + ((digit >> (at & 3)) & 1);
    }
  }

  /** Undefined if no seed recorded it for the paths and points of this release. */
  reachability(): Reachability | undefined {
    const { seeds, totals } = this;
    if (seeds === 0) return undefined;
    const seedsOf = (name: string): number => totals[NAMES.indexOf(name)] ?? 0;
    const byName = (names: readonly string[]) =>
      Object.fromEntries(names.map((name) => [name, seedsOf(name)]));
    const faultPairs = this.pairs.toRecord();
    const sqlCombinations = this.combinations.toRecord();
    return {
      seeds,
      neverReached: RARE_PATH_NAMES.filter((name) => seedsOf(name) === 0),
      neverFired: FAULT_POINT_NAMES.filter((name) => seedsOf(name) === 0),
      rarePaths: byName(RARE_PATH_NAMES),
      faultPoints: byName(FAULT_POINT_NAMES),
      ...(faultPairs && { faultPairs }),
      ...(sqlCombinations && { sqlCombinations }),
    };
  }
}
