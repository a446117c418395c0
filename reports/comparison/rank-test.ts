/**
 * The Mann-Whitney U test, which Go's `benchstat` also uses, in van Elteren's form for strata: a
 * sample is ranked only among those of its own stratum, so like is compared with like.
 */
import { errorFunction } from 'simple-statistics';

/** The samples of both results under one condition. Neither list is empty. */
export interface Stratum {
  readonly a: readonly number[];
  readonly b: readonly number[];
}

export interface RankTest {
  /** Two-sided, by the normal approximation. */
  readonly p: number;
  /** The smallest p that so many samples can give. */
  readonly leastP: number;
  /** Whether the samples of B tend to be the higher ones. */
  readonly isHigher: boolean;
}

export function rankTest(strata: readonly Stratum[]): RankTest {
  const total = { excess: 0, variance: 0, mostExcess: 0, untiedVariance: 0 };
  for (const stratum of strata) {
    const pairs = stratum.a.length * stratum.b.length;
    const n = stratum.a.length + stratum.b.length;
    const { u, ties } = countWins(stratum);
    const weight = 1 / (n + 1);
    total.excess += weight * (u - pairs / 2);
    total.variance += (weight ** 2 * pairs * (n + 1 - ties / (n * (n - 1)))) / 12;
    total.mostExcess += (weight * pairs) / 2;
    total.untiedVariance += (weight ** 2 * pairs * (n + 1)) / 12;
  }
  return {
    p: twoSidedP(total.excess, total.variance),
    leastP: twoSidedP(total.mostExcess, total.untiedVariance),
    isHigher: total.excess > 0,
  };
}

/** `u` counts the pairs in which B is higher, and a tie as half. `ties` corrects the variance. */
function countWins({ a, b }: Stratum): { u: number; ties: number } {
  const sortedA = Float64Array.from(a).sort();
  const sortedB = Float64Array.from(b).sort();
  let [atA, atB, u, ties] = [0, 0, 0, 0];
  while (atA < a.length || atB < b.length) {
    const value = Math.min(sortedA[atA] ?? Infinity, sortedB[atB] ?? Infinity);
    const [fromA, fromB] = [atA, atB];
    while (sortedA[atA] === value) atA++;
    while (sortedB[atB] === value) atB++;
    u += ((atB - fromB) * (fromA + atA)) / 2;
    const equal = atA - fromA + atB - fromB;
    ties += equal ** 3 - equal;
  }
  return { u, ties };
}

function twoSidedP(excess: number, variance: number): number {
  if (variance <= 0 || excess === 0) return 1;
  return Math.max(0, 1 - errorFunction(Math.abs(excess) / Math.sqrt(2 * variance)));
}
