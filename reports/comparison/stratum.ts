/** The samples of both results under one condition. Neither list is empty. */
export interface Stratum {
  readonly a: readonly number[];
  readonly b: readonly number[];
}

export interface TestOutcome {
  /** Two-sided. */
  readonly p: number;
  /** Whether the samples of B tend to be the higher ones. */
  readonly isHigher: boolean;
}

export function sizesOf(strata: readonly Stratum[]): [a: number, b: number] {
  const sizeOf = (side: 'a' | 'b'): number => strata.reduce((n, one) => n + one[side].length, 0);
  return [sizeOf('a'), sizeOf('b')];
}

/** How often each distinct value occurs on both sides together. */
export function tiesOf({ a, b }: Stratum): number[] {
  const counts = new Map<number, number>();
  for (const value of [...a, ...b]) counts.set(value, (counts.get(value) ?? 0) + 1);
  return [...counts.values()];
}
