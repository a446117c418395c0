/**
 * Applies `expected-findings` to the results of checks. An entry accepts one signature, so another
 * violation of the same check decides its verdict. The findings of the quota contract have more
 * general signatures too, which `checker/contract/finding-groups.ts` matches.
 */
import { harmOf } from '../../checker/catalogue.ts';
import { CHECKER_FAILED } from '../../checker/check.ts';
import {
  type CheckResult,
  type ExpectedViolation,
  type RenderedViolation,
  violationsOf,
} from '../../checker/checker.ts';
import { entryOf, isListed } from '../store/signatures/entry.ts';
import { identify } from '../store/signatures/signature.ts';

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
  const { rule, atUs, message, evidence, variant, site, harm, chain, alsoViolated, ...counts } =
    check;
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

/**
 * Some violations prevent the final reads. If one is expected, the checks that it leaves undecided
 * do not fail the run. They have not passed either, so they count as not exercised.
 *
 * @param obstacle the check of such violations
 */
export function excuseUndecided(checks: readonly CheckResult[], obstacle: string): CheckResult[] {
  const isExcused = checks.some(({ name, expected }) => name === obstacle && expected);
  return checks.map((check) =>
    isExcused && check.verdict === 'unknown' && !check.cause.startsWith(CHECKER_FAILED)
      ? {
          ...check,
          verdict: 'valid',
          cause: '',
          examined: check.expected ? check.examined : 0,
          note: check.cause,
          isCutShort: true,
        }
      : check,
  );
}
