/**
 * Divides the violations of one run by cause.
 *
 * A finding, and a rule that guards a mechanism, locate a defect, so each is a cause. Any other
 * violation is a symptom:
 *
 * - Damaged data belongs to a cause only through a traced link. Without one it is a failure of its
 *   own, so that a harmless defect in the same run cannot hide it.
 * - Another symptom belongs to the traced cause, or else to that damage or to the first cause that
 *   could explain it. The symptoms that are left are one failure.
 */
import { groupBy } from '../../base/group-by.ts';
import { isOfTimestamps, namesOrigin } from '../../rules/catalogue/timestamps.ts';
import { harmsData } from '../../rules/harm.ts';
import { isSymptom } from '../../rules/mechanisms.ts';
import type { Violation, ViolationGroup } from '../../rules/violation.ts';
import { causeKeyOf } from './cause-key.ts';
import { worstFirst } from './rank.ts';

/**
 * @param violations starting with the one that decided the verdict
 * @param isApart whether only a trace may attribute a symptom to a cause
 */
export function attribute(
  violations: readonly Violation[],
  isApart: (cause: Violation, symptom: Violation) => boolean,
): ViolationGroup[] {
  const unexpected = violations.filter(({ isExpected }) => !isExpected);
  const located = unexpected.filter((one) => !isFollower(one)).sort(damageFirst);
  const causes = [...groupBy(located, causeKeyOf).values()];
  const byTime = causes.toSorted(([a], [b]) => timeOf(a) - timeOf(b));
  const traced = causes.find((own) => own.some(({ isTraced }) => isTraced));
  const symptoms = unexpected.filter(isFollower);
  const [damage, unexplained]: [Violation[], Violation[]] = [[], []];
  for (const one of symptoms.filter(({ harm }) => harmsData(harm))) {
    const linked = causes.find((own) => own.some(({ signature }) => signature === one.linkedTo));
    (traced && isTracedTo(one, traced, unexpected) ? traced : (linked ?? damage)).push(one);
  }
  const damaged = [damage.sort(worstFirst)].filter(isGroup);
  for (const one of symptoms.filter(({ harm }) => !harmsData(harm))) {
    const explains = ([cause]: ViolationGroup): boolean =>
      canExplain(cause, one) && !isApart(cause, one);
    (traced ?? [...damaged, ...byTime].find(explains) ?? unexplained).push(one);
  }
  return [...causes, ...damaged, unexplained].filter(isGroup);
}

/** Among the rules of one mechanism, a harmless one does not stand for one that saw damage. */
export function damageFirst(a: Violation, b: Violation): number {
  return Number(harmsData(b.harm)) - Number(harmsData(a.harm));
}

function isGroup(violations: Violation[]): violations is [Violation, ...Violation[]] {
  return violations.length > 0;
}

/**
 * The replay traces the deciding violation. If that or its cause is damage to data, the other
 * checks of the final read have seen the same damage.
 */
function isTracedTo(
  damage: Violation,
  traced: ViolationGroup,
  [deciding]: readonly Violation[],
): boolean {
  if (damage.linkedTo !== undefined && damage.linkedTo === deciding?.signature) return true;
  const cause = traced.find(({ isTraced }) => isTraced);
  return harmsData(deciding?.harm) || harmsData(cause?.harm);
}

/** Whether a violation may have many causes. A second read on real servers narrows them down. */
export function isFollower({ rule, variant = '', finding, harm }: Violation): boolean {
  if (harm === undefined || finding !== undefined) return false;
  return isSymptom(rule) && !(isOfTimestamps(rule) && namesOrigin(variant));
}

function timeOf({ atUs = Number.MAX_VALUE }: Violation): number {
  return atUs;
}

/** Whether one violation could lead to another. That is a guess, and no traced link. */
export function canExplain(cause: Violation, symptom: Violation): boolean {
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
