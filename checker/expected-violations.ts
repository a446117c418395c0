/**
 * Applies `expected-findings` to the results of checks. An entry accepts one signature, so another
 * violation of the same check decides its verdict. The findings of the quota contract have more
 * general signatures too, which `contract/finding-groups.ts` matches.
 */
import { isRuleId } from '../rules/catalogue/index.ts';
import { CHECKER_FAILED } from './check.ts';
import type { CheckResult, ExpectedViolation, RenderedViolation } from './checker.ts';
import { folderNameOf, namesFinding } from './contract/signature.ts';
import { isOfFinding, signatureOfCheck, type ViolatedCheck } from './violation-signature.ts';

/** These are only ever unknown, or are violated under the name of an invariant. */
const NEVER_VIOLATED = /^(?:run\.complete|faults\.|cluster\.invariants)/;

/** Whether a violation can have this signature. The check of a case always has a variant. */
export function isSignature(text: string): boolean {
  const [rule = '', variant] = text.split(': ');
  if (isRuleId(rule)) return !NEVER_VIOLATED.test(rule);
  return namesFinding(text) || (rule.includes('.') && variant !== undefined);
}

/** The entry that accepts a violation. A finding has the same one under every rule. */
export function entryOf(violation: ViolatedCheck): string {
  return entryOfSignature(signatureOfCheck(violation));
}

export function entryOfSignature(signature: string): string {
  return isOfFinding(signature) ? signature.replace(/^.*?: /, '') : asListItem(signature);
}

/** A comma would split the value of the flag, and a terminal cannot show a control character. */
function asListItem(signature: string): string {
  return signature.replaceAll(/[\s,\p{C}]+/gu, ' ').trim();
}

export function isListed(entry: string, list: readonly string[]): boolean {
  return list.some((item) => asListItem(item) === entry || folderNameOf(item) === entry);
}

/** The violations of a check, starting with the one that leads. */
export function violationsOf(check: CheckResult): RenderedViolation[] {
  const { verdict, rule, cause, ops, atUs, message, evidence, variant, chain } = check;
  if (verdict !== 'invalid' || rule === undefined) return [];
  const details = {
    ...(atUs !== undefined && { atUs }),
    ...(message && { message }),
    ...(evidence && { evidence }),
    ...(variant && { variant }),
    ...(chain && { chain }),
  };
  return [{ rule, cause, ops, ...details }, ...(check.alsoViolated ?? [])];
}

export function acceptExpected(check: CheckResult, list: readonly string[] = []): CheckResult {
  const expected: ExpectedViolation[] = [];
  const unexpected: RenderedViolation[] = [];
  for (const violation of violationsOf(check)) {
    const entry = entryOf({ name: check.name, ...violation });
    const signature = list.find((item) => isListed(entry, [item]));
    if (signature === undefined) unexpected.push(violation);
    else expected.push({ signature, cause: violation.cause });
  }
  if (expected.length === 0) return check;
  const { rule, atUs, message, evidence, variant, chain, alsoViolated, ...counts } = check;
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
