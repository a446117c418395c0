/** An entry of `expected-findings` is a signature, or the name of a finding without its rule. */

import { folderNameOf } from '../../checker/contract/signature.ts';
import { declarationOf } from '../../checker/rows/catalogue.ts';
import type { ViolationIdentity } from '../../rules/identity.ts';
import { findingIn } from './finding-name.ts';
import { identityIn, signatureOf } from './signature.ts';

/** These are only ever unknown, or are violated under the name of an invariant. */
const NEVER_VIOLATED = /^(?:run\.complete|faults\.|cluster\.invariants)/;

/** Whether a violation can have this entry. The check of a case always has a variant. */
export function isEntry(text: string): boolean {
  const { rule, variant } = identityIn(text);
  if (declarationOf(rule)?.id === rule) return !NEVER_VIOLATED.test(rule);
  return findingIn(text) !== undefined || (rule.includes('.') && variant !== undefined);
}

/** The entry that accepts a violation. A finding has the same one under every rule. */
export function entryOf(identity: ViolationIdentity): string {
  return identity.finding ? (identity.variant ?? '') : asListItem(signatureOf(identity));
}

/** @param rule that of a finding, which its entry does not name */
export function identityInEntry(entry: string, rule = ''): ViolationIdentity {
  const identity = identityIn(entry);
  const finding = identity.rule.includes('.') ? undefined : findingIn(entry);
  return finding ? { rule, variant: folderNameOf(entry), finding } : identity;
}

export function isListed(entry: string, list: readonly string[]): boolean {
  return list.some((item) => asListItem(item) === entry || folderNameOf(item) === entry);
}

/** A comma would split the value of the flag, and a terminal cannot show a control character. */
function asListItem(signature: string): string {
  return signature.replaceAll(/[\s,\p{C}]+/gu, ' ').trim();
}
