/**
 * # From violations to failures
 *
 * A failure is a group of violations: all that one defect appears to have done. This is the one
 * function that forms these groups, for a run, a soak and the index:
 *
 * 1. Each run is divided by cause (`attribute.ts`).
 * 2. Causes with the same key (`cause-key.ts`) are one failure.
 * 3. A failure joins another if the runs show that it only follows from that one.
 *
 * A new failure never joins a known one, which would hide it. Damaged data joins only a failure to
 * which the same damage has been traced.
 */
import { groupBy } from '../../base/group-by.ts';
import { harmsData } from '../../rules/harm.ts';
import type { Violation, ViolationGroup } from '../../rules/violation.ts';
import { attribute, canExplain, damageFirst, isFollower } from './attribute.ts';
import { causeKeyOf, relatedKeys } from './cause-key.ts';

/** A failure in one run. */
interface Occurrence {
  /** The index of the run. */
  readonly run: number;
  /** The number of runs that it stands for. */
  readonly weight: number;
  readonly violations: ViolationGroup;
}

type Occurrences = [Occurrence, ...Occurrence[]];
type IsKnown = (failure: ViolationGroup) => boolean;

/**
 * Expected violations are no failures. The groups do not depend on the order of the runs.
 *
 * @param runs the violations of each run, starting with the one that decided its verdict
 * @param weights for each run, the number of runs that it stands for; by default 1
 */
export function groupFailures(
  runs: readonly (readonly Violation[])[],
  isKnown: IsKnown = () => false,
  weights: readonly number[] = [],
): ViolationGroup[] {
  const groupWith = (independent: ReadonlySet<string>): ViolationGroup[] => {
    // A known cause is not blamed for a harm that it has never done.
    const isApart = (cause: Violation, symptom: Violation): boolean =>
      independent.has(causeKeyOf(symptom)) || (isKnown([cause]) && !isKnown([cause, symptom]));
    const occurrences = runs.flatMap((own, run) =>
      attribute(own, isApart).map((violations) => ({ run, weight: weights[run] ?? 1, violations })),
    );
    return joined(occurrences, isKnown).map(violationsIn);
  };
  const failures = groupWith(new Set());
  // A symptom that has stayed a failure of its own is that failure in the other runs too.
  const independent = failures.map(([cause]) => cause).filter(isFollower);
  return independent.length === 0 ? failures : groupWith(new Set(independent.map(causeKeyOf)));
}

function violationsIn([first, ...others]: Occurrences): ViolationGroup {
  return [...first.violations, ...others.flatMap(({ violations }) => violations)];
}

function weightOf(occurrences: readonly Occurrence[]): number {
  return occurrences.reduce((sum, { weight }) => sum + weight, 0);
}

function causeOf([{ violations }]: Occurrences): Violation {
  return violations[0];
}

function joined(occurrences: readonly Occurrence[], isKnown: IsKnown): Occurrences[] {
  const ordered = occurrences.toSorted((a, b) => damageFirst(a.violations[0], b.violations[0]));
  const byKey = groupBy(ordered, ({ violations: [cause] }) => causeKeyOf(cause));
  // A failure can join only one that comes before it in this order, so there is no cycle.
  const sorted = [...byKey].sort(([keyOfA, a], [keyOfB, b]) => {
    const order = precedence(causeOf(a)) - precedence(causeOf(b));
    return order || weightOf(b) - weightOf(a) || (keyOfA < keyOfB ? -1 : 1);
  });
  const failures = new Map<Occurrences, { readonly isNew: boolean }>();
  for (const [, failure] of sorted) {
    const isNew = !isKnown(violationsIn(failure));
    const [origin] =
      [...failures].find(([other, it]) => it.isNew === isNew && followsFrom(failure, other)) ?? [];
    if (origin === undefined) failures.set(failure, { isNew });
    else for (const occurrence of failure) origin.push(occurrence);
  }
  return [...failures.keys()];
}

const LAST = Number.MAX_SAFE_INTEGER;

/**
 * Causes come before symptoms, and a general finding before one with more conditions. Only some
 * runs are replayed, so a traced cause comes after those that every run can show.
 */
function precedence(cause: Violation): number {
  if (isFollower(cause)) return harmsData(cause.harm) ? LAST - 1 : LAST;
  const { sufficient, possible } = relatedKeys(cause);
  return cause.isTraced ? LAST - 2 : sufficient.length + possible.length;
}

function followsFrom(failure: Occurrences, origin: Occurrences): boolean {
  const [cause, other] = [causeOf(failure), causeOf(origin)];
  if (cause.harm === undefined || other.harm === undefined) return false;
  if (cause.finding !== undefined && other.finding !== undefined) {
    const { sufficient, possible } = relatedKeys(cause);
    const related = [...sufficient, ...possible];
    return origin.some(({ violations: [one] }) => related.includes(causeKeyOf(one)));
  }
  if (failure.some(({ violations }) => violations.some(({ harm }) => harmsData(harm))))
    return isFollower(cause) && accompanies(cause, origin);
  if (isFollower(cause)) return accompanies(cause, origin) || accompanies(other, failure);
  // Each leak has its own owner, however often two are found together.
  if (cause.harm === 'leak' && other.harm === 'leak') return false;
  const runs = new Set(origin.map(({ run }) => run));
  // For one defect, the replay of a failure and an invariant may blame different components. So a
  // cause that a replay has traced need not be in the same component.
  const isRelated =
    isInSameComponent(cause, other) || (cause.isTraced === true && canExplain(other, cause));
  return isRelated && failure.every(({ run }) => runs.has(run));
}

/** `server` stands for any real server, and so locates nothing. */
function isInSameComponent(a: Violation, b: Violation): boolean {
  return a.component === b.component && a.component !== 'unknown' && a.component !== 'server';
}

/** Whether at least half of a failure's occurrences have a symptom. */
function accompanies(symptom: Violation, failure: Occurrences): boolean {
  const key = causeKeyOf(symptom);
  const having = failure.filter(({ violations }) => violations.map(causeKeyOf).includes(key));
  return 2 * weightOf(having) >= weightOf(failure);
}
