/**
 * Fisher's exact test of how many samples of B are high. With several strata it is the exact
 * Cochran-Mantel-Haenszel test, and with one sample on each side of a stratum it is the sign test.
 */
import { gammaln, median, sum } from 'simple-statistics';
import type { Stratum, TestOutcome } from './stratum.ts';

/** The probabilities of the counts `first`, `first + 1`, and so on. */
interface Distribution {
  readonly first: number;
  readonly probabilities: readonly number[];
}

/** Less likely counts are left out, so that thousands of strata stay cheap. */
const NEGLIGIBLE_PROBABILITY = 1e-16;
/** Equal probabilities may differ by rounding. */
const TOLERANCE = 1 + 1e-7;

export function fisherTest(strata: readonly Stratum[]): TestOutcome {
  let total: Distribution = { first: 0, probabilities: [1] };
  let [observed, expected] = [0, 0];
  for (const { a, b } of strata) {
    const all = [...a, ...b];
    const isHigh = splitAtMedian(all);
    const high = all.filter(isHigh).length;
    observed += b.filter(isHigh).length;
    expected += (high * b.length) / all.length;
    total = convolve(total, hypergeometric(all.length, high, b.length));
  }
  const own = total.probabilities[observed - total.first] ?? 0;
  const p = sum(total.probabilities.filter((one) => one <= own * TOLERANCE));
  return { p: Math.min(1, p), isHigher: observed > expected };
}

/** The probability of one particular division of the samples between the two sides. */
export function probabilityOfDivision(strata: readonly Stratum[]): number {
  return Math.exp(-sum(strata.map(({ a, b }) => logChoose(a.length + b.length, b.length))));
}

/** Samples that equal the median join the smaller part, so two distinct values are separated. */
function splitAtMedian(samples: readonly number[]): (sample: number) => boolean {
  const middle = median(samples);
  const above = samples.filter((one) => one > middle).length;
  const below = samples.filter((one) => one < middle).length;
  return above >= below ? (one) => one > middle : (one) => one >= middle;
}

function hypergeometric(all: number, high: number, drawn: number): Distribution {
  const first = Math.max(0, drawn + high - all);
  const ways = logChoose(all, drawn);
  const probabilities = Array.from({ length: Math.min(high, drawn) - first + 1 }, (_, nth) =>
    Math.exp(logChoose(high, first + nth) + logChoose(all - high, drawn - first - nth) - ways),
  );
  return trimmed({ first, probabilities });
}

/** The distribution of the sum of two independent counts. */
function convolve(x: Distribution, y: Distribution): Distribution {
  const sums = new Array<number>(x.probabilities.length + y.probabilities.length - 1).fill(0);
  x.probabilities.forEach((ofX, i) => {
    y.probabilities.forEach((ofY, j) => {
      sums[i + j] = (sums[i + j] ?? 0) + ofX * ofY;
    });
  });
  return trimmed({ first: x.first + y.first, probabilities: sums });
}

function trimmed({ first, probabilities }: Distribution): Distribution {
  const isKept = (probability: number): boolean => probability > NEGLIGIBLE_PROBABILITY;
  const from = probabilities.findIndex(isKept);
  const until = probabilities.findLastIndex(isKept) + 1;
  return { first: first + from, probabilities: probabilities.slice(from, until) };
}

function logChoose(n: number, k: number): number {
  return gammaln(n + 1) - gammaln(k + 1) - gammaln(n - k + 1);
}
