import { parseRange, parseSeed, type Scalar } from '../../settings/scalar.ts';

/** Maximum number of seeds in a soak; their numbers are held in memory. */
const SEEDS_MAX = 1_000_000n;

/** The seeds of a soak that ends with its time, its first failure, or an interrupt. */
export const ENDLESS_SEEDS = `1..${SEEDS_MAX}`;

/**
 * Seeds and inclusive ranges, separated by commas. Parses to the distinct seeds in the given order,
 * as canonical decimal strings.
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

/** The seeds that one of several machines runs: `2/8` is the second of eight shards. */
export interface Shard {
  readonly part: number;
  readonly of: number;
}

/** Larger than any job matrix. */
const SHARDS_MAX = 1000;

/** `2/8`. */
export const SHARD: Scalar<Shard> = {
  expected: `a shard such as 2/8, with at most ${SHARDS_MAX} shards`,
  parse(text) {
    const [, part = 0, of = 0] = (/^(\d{1,4})\/(\d{1,4})$/.exec(text) ?? []).map(Number);
    return part >= 1 && part <= of && of <= SHARDS_MAX ? { part, of } : undefined;
  },
};

/** As on the command line. */
export function formatShard({ part, of }: Shard): string {
  return `${part}/${of}`;
}

/** Takes every n-th seed, so that all shards progress through the range at the same rate. */
export function seedsOf(shard: Shard | undefined, seeds: readonly string[]): readonly string[] {
  if (shard === undefined) return seeds;
  return seeds.filter((_, i) => i % shard.of === shard.part - 1);
}
