/**
 * The Mann-Whitney U test, which Go's `benchstat` also uses, in van Elteren's form for strata: a
 * sample is ranked only among those of its own stratum, so like is compared with like.
 */
import { errorFunction, sum, wilcoxonRankSum } from 'simple-statistics';
import { type Stratum, type TestOutcome, tiesOf } from './stratum.ts';

/** Its p is the normal approximation, which does not hold for few samples or for rare events. */
export function rankTest(strata: readonly Stratum[]): TestOutcome {
  let [excess, variance] = [0, 0];
  for (const stratum of strata) {
    const { a, b } = stratum;
    const n = a.length + b.length;
    const ties = sum(tiesOf(stratum).map((equal) => equal ** 3 - equal));
    const weight = 1 / (n + 1);
    excess += weight * (wilcoxonRankSum([...b], [...a]) - (b.length * (n + 1)) / 2);
    variance += (weight ** 2 * a.length * b.length * (n + 1 - ties / (n * (n - 1)))) / 12;
  }
  if (variance <= 0 || excess === 0) return { p: 1, isHigher: false };
  const p = Math.max(0, 1 - errorFunction(Math.abs(excess) / Math.sqrt(2 * variance)));
  return { p, isHigher: excess > 0 };
}
