/**
 * Decides whether a script fails more often on the build than on the base.
 *
 * The evidence is a likelihood ratio. Its numerator lets each build have its own rate, averaged
 * over a prior. Its denominator is the best fit of one common rate, so it is at least the
 * likelihood of the true rate. If the builds are equal, the ratio therefore stays below a
 * martingale with mean 1, and by Ville's inequality it ever reaches 1/α with a chance of at most α.
 * That holds for every rate, every order of the repetitions, and however often the ratio is read.
 * Source: Wasserman, Ramdas and Balakrishnan, Universal Inference (PNAS 2020).
 */
import type { Rate } from '../../../checker/contract/finding.ts';
import type { Label } from '../../../rules/label.ts';

/** The accepted chance that the scripts of one run call anything a regression on equal builds. */
export const FALSE_ALARM = 0.01;

/** The parameters of Beta distributions. Most regressions never fail on the base. */
const PRIORS = { build: [0.5, 0.5], base: [0.25, 10] } as const;

/** A failure often costs seconds and a pass does not, so the base gets more repetitions. */
const BASE_PER_BUILD = 4;

/** Fewer failures would not span the restarts that `by-script.ts` makes between them. */
const LEAST_FAILURES = 5;

export interface BuildRates {
  readonly build: Rate;
  readonly base: Rate;
}

export function evidenceOf({ build, base }: BuildRates): number {
  if (base.of === 0 || shareOf(build) <= shareOf(base)) return 0;
  const pooled = { failed: build.failed + base.failed, of: build.of + base.of };
  const separate = logAverage(build, PRIORS.build) + logAverage(base, PRIORS.base);
  return Math.exp(separate - logBestFit(pooled));
}

function logAverage({ failed, of }: Rate, [a, b]: readonly [number, number]): number {
  let sum = 0;
  for (let at = 0; at < of; at++)
    sum += Math.log((at < failed ? a + at : b + at - failed) / (a + b + at));
  return sum;
}

function logBestFit({ failed, of }: Rate): number {
  const term = (times: number): number => (times === 0 ? 0 : times * Math.log(times / of));
  return term(failed) + term(of - failed);
}

export function shareOf({ failed, of }: Rate): number {
  return of === 0 ? 0 : failed / of;
}

/** The builds take turns until the build has failed. */
export function nextSide({ build, base }: BuildRates): keyof BuildRates {
  return base.of < (build.failed > 0 ? BASE_PER_BUILD : 1) * build.of ? 'base' : 'build';
}

/**
 * The label that needs no further repetition, if there is one.
 *
 * @param scripts all that the run may test, which share its chance of a false alarm
 */
export function decisionOf(rates: BuildRates, scripts: number): Label['name'] | undefined {
  const { build, base } = rates;
  if (base.failed > 0 && shareOf(base) >= shareOf(build) / 2) return 'inherited';
  const isProven = build.failed >= LEAST_FAILURES && evidenceOf(rates) >= scripts / FALSE_ALARM;
  return isProven ? 'regression' : undefined;
}

/** Whether the evidence would suffice if the script were not counted as one of many. */
export function recursOnBuildAlone(rates: BuildRates): boolean {
  return evidenceOf(rates) >= 1 / FALSE_ALARM;
}

/** The label of a script whose repetitions have ended. */
export function labelOfScript(rates: BuildRates, scripts: number): Label {
  const facts = { repeatedBy: 'script', ...rates, reason: describeRates(rates) } as const;
  const name = decisionOf(rates, scripts) ?? (rates.base.failed > 0 ? 'inherited' : 'unconfirmed');
  const fails = name !== 'inherited' && recursOnBuildAlone(rates);
  return { name, fails, ...facts, ...(fails && { chance: FALSE_ALARM }) };
}

export function describeRates({ build, base }: BuildRates): string {
  const onBase = `${base.failed} of ${base.of} on the base`;
  // A seed is repeated on the base first, which may leave nothing to repeat on the build.
  if (build.of === 0 && base.of > 0) return `repeats ${onBase}`;
  return `repeats ${build.failed} of ${build.of} on the build, ${onBase}`;
}
