import { parseRange, parseSeed, type Scalar } from '../../runner/settings/scalar.ts';

/** Seeds in one soak at most: more would take too long, and each is held in memory. */
const SEEDS_MAX = 1_000_000n;

/**
 * Seeds to run: numbers and ranges, separated by commas; both ends of a range belong to it. The
 * value is the list of seeds in the order given, as canonical decimal text, each once.
 */
export const SEED_RANGE: Scalar<readonly string[]> = {
  expected: `seeds such as 7, 1..1000 or 1..10,42, at most ${SEEDS_MAX}`,
  parse(text) {
    const seeds = new Set<string>();
    for (const part of text.split(',')) {
      const range = rangeOf(part.trim());
      if (range === undefined) return undefined;
      const [from, to] = range;
      if (to - from + BigInt(seeds.size) >= SEEDS_MAX) return undefined;
      for (let seed = from; seed <= to; seed++) seeds.add(seed.toString());
    }
    return [...seeds];
  },
};

function rangeOf(text: string): readonly [from: bigint, to: bigint] | undefined {
  const range = parseRange(text, (end) => {
    const seed = parseSeed(end);
    return seed === undefined ? undefined : BigInt(seed);
  });
  return range !== undefined && range[0] <= range[1] ? range : undefined;
}

/** A part of a soak's seeds, for one machine of several: `2/8` is the second of eight. */
export interface Shard {
  readonly part: number;
  readonly of: number;
}

/** More machines than a job matrix has. */
const SHARDS_MAX = 1000;

/** `2/8`. */
export const SHARD: Scalar<Shard> = {
  expected: `a part such as 2/8, of at most ${SHARDS_MAX}`,
  parse(text) {
    const [, part = 0, of = 0] = (/^(\d{1,4})\/(\d{1,4})$/.exec(text) ?? []).map(Number);
    return part >= 1 && part <= of && of <= SHARDS_MAX ? { part, of } : undefined;
  },
};

/** As on the command line. */
export function formatShard({ part, of }: Shard): string {
  return `${part}/${of}`;
}

/** Every n-th seed: neighbours are spread, so that all parts come equally far. */
export function seedsOf(shard: Shard | undefined, seeds: readonly string[]): readonly string[] {
  if (shard === undefined) return seeds;
  return seeds.filter((_, i) => i % shard.of === shard.part - 1);
}
