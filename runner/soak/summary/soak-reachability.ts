import { COMBINATIONS } from '../../../checker/generated-sql/combinations.ts';
import { FAULT_POINT_NAMES } from '../../../cluster/shared/fault-points.ts';
import { RARE_PATH_NAMES } from '../../../cluster/shared/rare-paths.ts';
import { hashText } from '../../../cluster/sim/rng.ts';
import type { Reached } from '../../../cluster/surface.ts';
import { FAULT_PAIRS } from '../../../nemesis/sequences.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import type { SeedResult } from '../folder/results-log.ts';
import { NameList } from './name-list.ts';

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

/** Undefined if no seed recorded it for the paths and points of this release. */
export function reachabilityOfSoak(results: readonly SeedResult[]): Reachability | undefined {
  const totals = NAMES.map(() => 0);
  let seeds = 0;
  for (const { reached } of results) {
    if (reached?.startsWith(PREFIX) !== true) continue;
    seeds++;
    for (let at = 0; at < NAMES.length; at++) {
      const digit = Number.parseInt(reached.charAt(PREFIX.length + (at >> 2)), 16);
      totals[at] = (totals[at] ?? 0) + ((digit >> (at & 3)) & 1);
    }
  }
  if (seeds === 0) return undefined;
  const seedsOf = (name: string): number => totals[NAMES.indexOf(name)] ?? 0;
  const byName = (names: readonly string[]) =>
    Object.fromEntries(names.map((name) => [name, seedsOf(name)]));
  const faultPairs = PAIRS.count(results.map(({ pairs }) => pairs));
  const sqlCombinations = SQL.count(results.map(({ combinations }) => combinations));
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
