/**
 * Applies `expected-findings` to the results of checks. An entry accepts one signature, so another
 * violation of the same check decides its verdict. The findings of the quota contract have more
 * general signatures too, which `checker/contract/finding-groups.ts` matches.
 */
import { cached } from '../../base/cached.ts';
import { CHECKER_FAILED } from '../../checker/check.ts';
import {
  type CheckResult,
  type ExpectedViolation,
  type RenderedViolation,
  violationsOf,
} from '../../checker/checker.ts';
import { harmOf } from '../../checker/rows/catalogue.ts';
import { checkOf } from '../../rules/catalogue/index.ts';
import { keyOf } from '../../rules/identity.ts';
import type { ObservedViolation } from '../../rules/violation.ts';
import { entryOf, isListed } from '../signatures/entry.ts';
import { identify } from '../signatures/signature.ts';

export function acceptExpected(check: CheckResult, list: readonly string[] = []): CheckResult {
  const expected: ExpectedViolation[] = [];
  const unexpected: RenderedViolation[] = [];
  for (const violation of violationsOf(check)) {
    const identity = identify({ name: check.name, ...violation });
    const signature = list.find((item) => isListed(entryOf(identity), [item]));
    const { cause, harm = harmOf(identity) } = violation;
    if (signature === undefined) unexpected.push(violation);
    else expected.push({ signature, cause, harm });
  }
  if (expected.length === 0) return check;
  const {
    rule,
    atUs,
    message,
    evidence,
    variant,
    site,
    harm,
    chain,
    affected,
    alsoViolated,
    ...counts
  } = check;
  const rest = withExpected({ ...counts, ops: [] }, expected);
  const [first, ...others] = unexpected;
  if (first) return { ...rest, ...first, ...(others.length > 0 && { alsoViolated: others }) };
  return { ...rest, verdict: check.undecided ? 'unknown' : 'valid', cause: check.undecided ?? '' };
}

/** Adds expected violations to a check, each signature once. */
export function withExpected(check: CheckResult, added: readonly ExpectedViolation[]): CheckResult {
  const all = [...(check.expected ?? []), ...added];
  const expected = all.filter(
    (one) =>
      one ===
      all.find(
        ({ signature }) => isListed(signature, [one.signature]) || signature === one.signature,
      ),
  );
  return expected.length === 0 ? check : { ...check, expected };
}

/** Tells whether the list accepts a violation. A defect can cause one at every event. */
export function matcherOf(
  list: readonly string[] = [],
): (violation: Pick<ObservedViolation, 'rule' | 'variant'>) => boolean {
  const known = new Map<string, boolean>();
  return (violation) =>
    cached(known, keyOf(violation), () => {
      const name = checkOf(violation.rule);
      return isListed(entryOf(identify({ name, cause: '', ...violation })), list);
    });
}

/**
 * Marks the checks that an expected violation has kept from deciding. They stay unknown, because
 * accepting a violation does not do the work that it has prevented.
 */
export function markCutShort(checks: readonly CheckResult[]): CheckResult[] {
  return checks.map((check) =>
    check.verdict === 'unknown' && !check.cause.startsWith(CHECKER_FAILED)
      ? { ...check, isCutShort: true }
      : check,
  );
}

/** Whether a check has had an expected violation. */
export function hasExpected(checks: readonly CheckResult[], check: string): boolean {
  return checks.some(({ name, expected }) => name === check && expected !== undefined);
}
