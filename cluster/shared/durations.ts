/** Statistics of a set of durations, µs. */
export interface DurationSummary {
  readonly count: number;
  readonly shortestUs: number;
  readonly medianUs: number;
  readonly longestUs: number;
}

export const NO_DURATIONS: DurationSummary = { count: 0, shortestUs: 0, medianUs: 0, longestUs: 0 };

/** Collects durations. */
export class Durations {
  private readonly lengths: number[] = [];

  add(us: number): void {
    this.lengths.push(us);
  }

  get summary(): DurationSummary {
    const sorted = [...this.lengths].sort((a, b) => a - b);
    const [shortestUs] = sorted;
    if (shortestUs === undefined) return NO_DURATIONS;
    return {
      count: sorted.length,
      shortestUs,
      medianUs: sorted[sorted.length >> 1] as number,
      longestUs: sorted.at(-1) as number,
    };
  }
}
