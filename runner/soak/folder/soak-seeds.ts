import { parseRange, parseSeed, type Scalar } from '../../settings/scalar.ts';

/** Maximum number of seeds in a soak; their numbers are held in memory. */
const SEEDS_MAX = 1_000_000n;

/** The number of seeds of a soak that has no scenario and no time limit. */
export const USUAL_SEEDS = 100;

/** How stored soaks spell an open range from 1. */
const ENDLESS_SEEDS = `1..${SEEDS_MAX}`;

/** The first and the last seed. */
export type SeedInterval = readonly [from: bigint, to: bigint];

/**
 * Seeds and inclusive ranges, separated by commas. Parses to the distinct seeds in the given order,
 * as canonical decimal strings.
 */
export const SEED_RANGE: Scalar<readonly string[]> = {
  expected: `seeds such as 7, 1..1000, 5000.. or 1..10,42, at most ${SEEDS_MAX}`,
  parse(text) {
    const intervals = rangesOf(text);
    if (intervals === undefined) return undefined;
    const seeds = new Set<string>();
    for (const [from, to] of intervals) {
      if (to - from + BigInt(seeds.size) >= SEEDS_MAX) return undefined;
      for (let seed = from; seed <= to; seed++) seeds.add(seed.toString());
    }
    return [...seeds];
  },
};

/** `5000..` says where the seeds begin, and leaves their number to the soak. */
export function isOpenRange(text: string): boolean {
  return text.trimEnd().endsWith('..');
}

/** Whether these are more seeds than the soak is meant to finish. */
export function isEndless(range: string): boolean {
  return range === ENDLESS_SEEDS || isOpenRange(range);
}

/** `seeds 1..1000`, or `seeds from 1`. */
export function describeSeeds(range: string): string {
  return isEndless(range) ? `seeds from ${range.split('..')[0]}` : `seeds ${range}`;
}

/** Undefined if the text is not a list of seeds and ranges. */
export function rangesOf(text: string): SeedInterval[] | undefined {
  const intervals = text.split(',').map((part) => rangeOf(part.trim()));
  return intervals.every((one) => one !== undefined) ? intervals : undefined;
}

function rangeOf(text: string): SeedInterval | undefined {
  const first = isOpenRange(text) ? parseSeed(text.slice(0, -2).trim()) : undefined;
  const closed = first === undefined ? text : `${first}..${BigInt(first) + SEEDS_MAX - 1n}`;
  const range = parseRange(closed, (end) => {
    const seed = parseSeed(end);
    return seed === undefined ? undefined : BigInt(seed);
  });
  return range !== undefined && range[0] <= range[1] ? range : undefined;
}

/** As on the command line. */
export function formatRanges(intervals: readonly SeedInterval[]): string {
  return intervals.map(([from, to]) => (from === to ? `${from}` : `${from}..${to}`)).join(',');
}

/** The same seeds, each once, in the fewest intervals. */
export function mergedRanges(intervals: readonly SeedInterval[]): SeedInterval[] {
  const merged: [bigint, bigint][] = [];
  for (const [from, to] of intervals.toSorted(([a], [b]) => Number(a - b))) {
    const last = merged.at(-1);
    if (last === undefined || from > last[1] + 1n) merged.push([from, to]);
    else if (to > last[1]) last[1] = to;
  }
  return merged;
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

/** The number of seeds in intervals that do not overlap. */
export function sizeOfRanges(intervals: readonly SeedInterval[]): number {
  return intervals.reduce((sum, [from, to]) => sum + Number(to - from) + 1, 0);
}
