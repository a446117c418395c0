/**
 * # From violations to failures
 *
 * A failure is all that one defect appears to have done. This is the one function that decides
 * that, for a run, a soak and the index:
 *
 * 1. Each run is divided into its *causes*. A finding, and a rule that guards a mechanism, locate a
 *    defect, so each is a cause. A symptom follows the first cause that could explain it. The
 *    symptoms that are left are one cause together.
 * 2. Causes with the same key (`cause-key.ts`) are one failure.
 * 3. A failure joins another if the runs show that it only follows from that one.
 *
 * A new cause never joins a known one, which would hide it.
 */
import { groupBy } from '../../base/group-by.ts';
import { isOfTimestamps, namesOrigin } from '../../rules/catalogue/timestamps.ts';
import { isSymptom } from '../../rules/mechanisms.ts';
import type { Violation } from '../../rules/violation.ts';
import { causeKeyOf, relatedKeys } from './cause-key.ts';

export interface RunWithViolations {
  /** The one that decided the verdict first. */
  readonly violations?: readonly Violation[] | undefined;
}

/** A failure in one run. */
export interface Occurrence<Run> {
  readonly run: Run;
  /** The violation that comes closest to the defect. */
  readonly cause: Violation;
  /** That one, and those that are taken for its consequences. */
  readonly violations: readonly Violation[];
}

export type GroupedFailure<Run> = [Occurrence<Run>, ...Occurrence<Run>[]];

/** Expected violations are no failures. The result does not depend on the order of the runs. */
export function groupFailures<Run extends RunWithViolations>(
  runs: readonly Run[],
  isKnown: (violation: Violation) => boolean = () => false,
): GroupedFailure<Run>[] {
  const failures = joined(
    runs.flatMap((run) => occurrencesIn(run, new Set())),
    isKnown,
  );
  // A symptom that has stayed a failure of its own is that failure in the other runs too.
  const independent = new Set(
    failures
      .map(([{ cause }]) => cause)
      .filter(isFollower)
      .map(causeKeyOf),
  );
  if (independent.size === 0) return failures;
  return joined(
    runs.flatMap((run) => occurrencesIn(run, independent)),
    isKnown,
  );
}

function joined<Run>(
  occurrences: readonly Occurrence<Run>[],
  isKnown: (violation: Violation) => boolean,
): GroupedFailure<Run>[] {
  const byKey = groupBy(occurrences, ({ cause }) => causeKeyOf(cause));
  // A failure can join only one that comes before it in this order, so there is no cycle.
  const sorted = [...byKey].sort(([keyOfA, a], [keyOfB, b]) => {
    return precedence(a) - precedence(b) || b.length - a.length || (keyOfA < keyOfB ? -1 : 1);
  });
  const failures: GroupedFailure<Run>[] = [];
  for (const [, failure] of sorted) {
    const isNew = !isKnown(failure[0].cause);
    const origin = failures.find(
      (other) => isNew === !isKnown(other[0].cause) && followsFrom(failure, other),
    );
    if (origin === undefined) failures.push(failure);
    else for (const occurrence of failure) origin.push(occurrence);
  }
  return failures;
}

function occurrencesIn<Run extends RunWithViolations>(
  run: Run,
  independent: ReadonlySet<string>,
): Occurrence<Run>[] {
  const unexpected = (run.violations ?? []).filter(({ isExpected }) => !isExpected);
  const causes = [
    ...groupBy(
      unexpected.filter((one) => !isFollower(one)),
      causeKeyOf,
    ).values(),
  ];
  const byTime = causes.toSorted(([a], [b]) => earliestFirst(a, b));
  const unexplained: Violation[] = [];
  for (const symptom of unexpected.filter(isFollower)) {
    const isIndependent = independent.has(causeKeyOf(symptom));
    const explaining = byTime.find(
      ([cause]) => cause.isTraced ?? (!isIndependent && canExplain(cause, symptom)),
    );
    (explaining ?? unexplained).push(symptom);
  }
  const [lead] = unexplained;
  return [
    ...causes.map((violations) => ({ run, cause: violations[0], violations })),
    ...(lead === undefined ? [] : [{ run, cause: lead, violations: unexplained }]),
  ];
}

/** Whether a violation may have many causes. A second read on real servers narrows them down. */
function isFollower({ rule, variant = '', finding, harm }: Violation): boolean {
  if (harm === undefined || finding !== undefined) return false;
  return isSymptom(rule) && !(isOfTimestamps(rule) && namesOrigin(variant));
}

function earliestFirst(a: Violation, b: Violation): number {
  const timeOf = ({ isTraced, atUs = Number.MAX_VALUE }: Violation): number =>
    isTraced ? -1 : atUs;
  return timeOf(a) - timeOf(b);
}

function canExplain(cause: Violation, symptom: Violation): boolean {
  if (cause.harm === undefined || cause.harm === 'leak') return false;
  // On real servers a finding is one statement among many, and explains nothing outside it.
  if (cause.finding !== undefined && cause.atUs !== symptom.atUs) return false;
  if (isOfAvailability(symptom)) return true;
  return cause.harm !== 'no progress' && isOfMemory(cause) === isOfMemory(symptom);
}

/** Any defect can make requests fail, but only some can change data. */
function isOfAvailability({ rule, harm }: Violation): boolean {
  return harm === 'no progress' || rule === 'errors.explained' || rule === 'statements.responses';
}

function isOfMemory({ component }: Violation): boolean {
  return component === 'memory';
}

/**
 * Causes come before symptoms, and a general finding before one with more conditions. Only some
 * runs are replayed, so a traced cause comes after those that every run can show.
 */
function precedence<Run>([{ cause }]: GroupedFailure<Run>): number {
  const { sufficient, possible } = relatedKeys(cause);
  if (isFollower(cause)) return Number.MAX_SAFE_INTEGER;
  return cause.isTraced ? Number.MAX_SAFE_INTEGER - 1 : sufficient.length + possible.length;
}

function followsFrom<Run>(failure: GroupedFailure<Run>, origin: GroupedFailure<Run>): boolean {
  const [{ cause }] = failure;
  const [{ cause: other }] = origin;
  if (cause.harm === undefined || other.harm === undefined) return false;
  if (cause.finding !== undefined && other.finding !== undefined) {
    const { sufficient, possible } = relatedKeys(cause);
    const related = [...sufficient, ...possible];
    return origin.some((one) => related.includes(causeKeyOf(one.cause)));
  }
  if (isFollower(cause)) return accompanies(cause, origin) || accompanies(other, failure);
  // Each leak has its own owner, however often two are found together.
  if (cause.harm === 'leak' && other.harm === 'leak') return false;
  const runs = new Set(origin.map(({ run }) => run));
  // A replay sees the requests of a defect whose state an invariant has seen in another component.
  const isRelated =
    isInSameComponent(cause, other) || (cause.isTraced === true && canExplain(other, cause));
  return isRelated && failure.every(({ run }) => runs.has(run));
}

/** `server` stands for any real server, and so locates nothing. */
function isInSameComponent(a: Violation, b: Violation): boolean {
  return a.component === b.component && a.component !== 'unknown' && a.component !== 'server';
}

/** Whether at least half of a failure's occurrences have a symptom. */
function accompanies<Run>(symptom: Violation, failure: GroupedFailure<Run>): boolean {
  const key = causeKeyOf(symptom);
  const having = failure.filter(({ violations }) => violations.map(causeKeyOf).includes(key));
  return 2 * having.length >= failure.length;
}
