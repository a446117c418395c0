/** Gives each combination of a soak seeds that no other has. */
import { count, counted } from '../../../base/counted.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { formatRanges, type SeedInterval, sizeOfRanges } from '../folder/soak-seeds.ts';

export interface SeedDemand {
  /** Absent if it takes an equal share of the seeds that the others leave. */
  readonly count?: number | undefined;
  /** The seed that the user has fixed, which it gets unless another has it. */
  readonly fixed?: string | undefined;
}

/**
 * The seeds of each demand, as on the command line. They are consecutive, because the generator
 * rotates through its cases and its kinds of faults by the number of the seed.
 */
export function divideSeeds(
  pool: readonly SeedInterval[],
  demands: readonly SeedDemand[],
): string[] {
  const fixed = demands.map(({ fixed: seed }) => seed);
  const own = fixed.map((seed, at) => (fixed.indexOf(seed) === at ? seed : undefined));
  const left = own.reduce((rest, seed) => (seed ? without(rest, BigInt(seed)) : rest), [...pool]);
  const wanted = demands.map((demand, at) => (own[at] === undefined ? demand.count : 0));
  const size = sizeOfRanges(left);
  let spare = size - wanted.reduce((sum: number, seeds = 0) => sum + seeds, 0);
  let sharers = wanted.filter((seeds) => seeds === undefined).length;
  if (spare < sharers) {
    throw new UsageError(
      `--seeds: the scenarios need at least ${counted(size - spare + sharers, 'seed')}, but there ` +
        `are ${count(size)}: give more seeds, lower "runs", or select some with --scenario`,
    );
  }
  return wanted.map((seeds, at) => {
    if (seeds !== undefined) return own[at] ?? formatRanges(take(left, seeds));
    const share = Math.ceil(spare / sharers--);
    spare -= share;
    return formatRanges(take(left, share));
  });
}

function without(intervals: readonly SeedInterval[], seed: bigint): SeedInterval[] {
  return intervals
    .flatMap(([from, to]): SeedInterval[] =>
      seed < from || seed > to
        ? [[from, to]]
        : [
            [from, seed - 1n],
            [seed + 1n, to],
          ],
    )
    .filter(([from, to]) => from <= to);
}

/** Removes the first seeds from the intervals, and returns them. */
function take(intervals: SeedInterval[], seeds: number): SeedInterval[] {
  const taken: SeedInterval[] = [];
  for (let missing = BigInt(seeds); missing > 0n; ) {
    const [from, to] = intervals.shift() as SeedInterval;
    const last = to - from < missing ? to : from + missing - 1n;
    taken.push([from, last]);
    if (last < to) intervals.unshift([last + 1n, to]);
    missing -= last - from + 1n;
  }
  return taken;
}
