/**
 * A set of seeds as text, such as `1..999/2,1004`: ascending ranges, each with an optional step.
 * The step keeps the set of a shard short, because a shard takes every n-th seed.
 */

interface Progression {
  readonly from: bigint;
  to: bigint;
  step: bigint;
}

/** @param ascending without duplicates */
export function formatSeedSet(ascending: Iterable<bigint>): string {
  const all: Progression[] = [];
  for (const seed of ascending) {
    const last = all.at(-1);
    if (last !== undefined && last.from === last.to) last.step = seed - last.to;
    if (last !== undefined && seed - last.to === last.step) last.to = seed;
    else all.push({ from: seed, to: seed, step: 1n });
  }
  return all
    .map(({ from, to, step }) =>
      from === to ? `${from}` : `${from}..${to}${step === 1n ? '' : `/${step}`}`,
    )
    .join(',');
}

export class SeedSet {
  private readonly progressions: readonly Progression[];

  /** Ranges that do not overlap may be in any order. */
  constructor(text = '') {
    this.progressions = [...text.matchAll(/(\d+)(?:\.\.(\d+))?(?:\/([1-9]\d*))?/g)]
      .map(([, from = '', to = from, step = '1']) => ({
        from: BigInt(from),
        to: BigInt(to),
        step: BigInt(step),
      }))
      .sort((a, b) => Number(a.from - b.from));
  }

  has(seed: string): boolean {
    if (!/^\d+$/.test(seed)) return false;
    const number = BigInt(seed);
    let [low, high] = [0, this.progressions.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const { from, to, step } = this.progressions[middle] as Progression;
      if (number < from) high = middle;
      else if (number > to) low = middle + 1;
      else return (number - from) % step === 0n;
    }
    return false;
  }

  *[Symbol.iterator](): Generator<string> {
    for (const { from, to, step } of this.progressions)
      for (let seed = from; seed <= to; seed += step) yield `${seed}`;
  }
}
