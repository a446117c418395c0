/** Compares a night with earlier ones: what is clearly worse, and what cannot be told. */
import { type ComparedResult, compareResults } from '../../../reports/comparison/compare.ts';
import { SIGNIFICANCE } from '../../../reports/comparison/compare-figures.ts';
import { isUndecided } from '../../../reports/comparison/comparison-words.ts';
import type { ComparedFigure, ResultComparison } from '../../../reports/model/comparison.ts';

/** A lucky night must not make the next one look bad. */
export const NIGHTS_COMPARED = 3;

export interface NightStanding {
  /** The figures that are worse than on the nights just before. */
  readonly step: readonly ComparedFigure[];
  /** The other figures that are worse than on the oldest night. */
  readonly drift: readonly ComparedFigure[];
  /** Whether a regression of every other figure is ruled out. */
  readonly isDecided: boolean;
  /** The comparison that shows the step, or else the drift. */
  readonly evidence: ResultComparison;
}

/**
 * @param before the nights before it, the latest first
 * @param oldest absent if only a step is of interest
 */
export function standingOf(
  night: ComparedResult,
  [previous, ...earlier]: readonly [ComparedResult, ...ComparedResult[]],
  oldest: ComparedResult = previous,
): NightStanding {
  // A step and a drift are two chances of a false alarm, so each gets half of the level.
  const since = (other: ComparedResult): ResultComparison =>
    compareResults(other, night, SIGNIFICANCE / 2);
  const recent = since(previous);
  const distant = oldest === previous ? undefined : since(oldest);
  let step = worseIn(recent);
  for (const other of earlier.slice(0, NIGHTS_COMPARED - 1)) {
    if (step.length === 0) break;
    const notWorse = since(other).figures.filter((one) => !isUndecided(one) && !isWorse(one));
    step = without(step, notWorse);
  }
  const drift = without(distant ? worseIn(distant) : [], step);
  // A figure that this night lacks may be missing because of a regression, so it counts too.
  const others = without([...recent.figures, ...(distant?.figures ?? [])], [...step, ...drift]);
  return {
    step,
    drift,
    isDecided: recent.figures.length > 0 && !others.some(isUndecided),
    evidence: step.length === 0 && distant ? distant : recent,
  };
}

function isWorse({ result }: ComparedFigure): boolean {
  return result === 'worse';
}

function worseIn({ figures }: ResultComparison): ComparedFigure[] {
  return figures.filter(isWorse);
}

function without(
  figures: readonly ComparedFigure[],
  others: readonly ComparedFigure[],
): ComparedFigure[] {
  return figures.filter(({ name }) => !others.some((other) => other.name === name));
}
