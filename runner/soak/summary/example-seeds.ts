import { cached } from '../../../base/cached.ts';
import { NO_TIME } from '../../../rules/violation.ts';
import { compareSeeds, type SeedResult } from '../folder/seed-result.ts';

/** Seeds listed with each failure. */
export const SEEDS_LISTED = 20;

/** Seeds whose violations differ only in their text and their exact times. */
interface Alike {
  /** The best examples, in their order. */
  readonly examples: SeedResult[];
  omitted: number;
}

/**
 * The seeds that have violations, in bounded memory. Seeds that are alike belong to the same
 * failures, so only as many of them are kept as a failure lists, and the others are counted.
 */
export class ExampleSeeds {
  private readonly byKind = new Map<string, Alike>();

  add(result: SeedResult): void {
    if (result.violations === undefined) return;
    const alike = cached(this.byKind, kindOf(result), () => ({ examples: [], omitted: 0 }));
    const { examples } = alike;
    const before = examples.findLastIndex((other) => betterExampleFirst(other, result) < 0);
    examples.splice(before + 1, 0, result);
    alike.omitted += examples.splice(SEEDS_LISTED).length;
  }

  /** The better examples first. */
  all(): SeedResult[] {
    return [...this.byKind.values()].flatMap(({ examples }) => examples).sort(betterExampleFirst);
  }

  /** For the seed of an example, the number of seeds that it stands for. */
  weights(): (seed: string | undefined) => number {
    const omitted = new Map(
      [...this.byKind.values()].map((alike) => [alike.examples[0]?.seed, alike.omitted]),
    );
    return (seed) => 1 + (omitted.get(seed) ?? 0);
  }
}

/** The run to investigate was saved, and is short. */
export function betterExampleFirst(a: SeedResult, b: SeedResult): number {
  return (
    Number(a.runDir === '') - Number(b.runDir === '') ||
    a.simulatedSeconds - b.simulatedSeconds ||
    compareSeeds(a.seed, b.seed)
  );
}

/** All that decides how the violations of a seed are grouped, and in which rows they are shown. */
function kindOf(result: SeedResult): string {
  const { outcome, violations = [], unexpected, acceptable, isWavetankDefect, counters } = result;
  const kinds = violations.map(({ cause: _, atUs, ...facts }) => {
    const earlier = violations.filter((other) => (other.atUs ?? NO_TIME) < (atUs ?? NO_TIME));
    return [facts, earlier.length];
  });
  const rows = Object.keys(counters ?? {});
  return JSON.stringify([
    outcome,
    kinds,
    rows,
    unexpected,
    acceptable,
    isWavetankDefect,
    result.scenario,
  ]);
}
