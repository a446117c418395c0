/**
 * A signature is an identity as one text: `errors.explained: 8022`. Results store it, and users
 * list it in `expected-findings`. Only this folder prints and parses it.
 */
import { isInvariant, isSubRule } from '../../rules/catalogue/index.ts';
import { type ViolationIdentity, variantOfText } from '../../rules/identity.ts';
import { findingIn } from './finding-name.ts';

/** A violation, with the name of its check. Without a rule, it is the reason for no verdict. */
export interface ViolatedCheck
  extends Partial<Pick<ViolationIdentity, 'rule' | 'variant' | 'site'>> {
  readonly name: string;
  readonly cause: string;
}

/** Rules of cases that compare results under a quota. Their variant is the name of a finding. */
const SAME_ANSWER: readonly string[] = ['ledger.same-answer', 'generated-sql.quota'];

export function identify({ name, cause, rule, variant, site }: ViolatedCheck): ViolationIdentity {
  if (rule === undefined) return { rule: name, variant: variantOfText(cause) };
  const violated = isInvariant(rule) || isSubRule(rule) ? rule : name;
  if (variant === undefined) return { rule: violated, ...(site && { site }) };
  const kind = findingIn(variant)?.kind;
  if (kind !== undefined && SAME_ANSWER.includes(rule))
    return withFinding('quota.same-answer', variant);
  // The same error is a finding too, and one entry must accept both.
  if (kind === 'inconsistency' && rule.startsWith('generated-sql.'))
    return withFinding('servers.no-alarm', variant);
  // A single word is a name or a code, whose digits matter.
  return withFinding(violated, /\s/.test(variant) ? variantOfText(variant) : variant);
}

export function signatureOf({ rule, variant }: ViolationIdentity): string {
  return variant === undefined ? rule : `${rule}: ${variant}`;
}

export function identityIn(signature: string): ViolationIdentity {
  const [, rule = signature, variant] = /^(.*?): (.*)$/s.exec(signature) ?? [];
  return variant === undefined ? { rule } : withFinding(rule, variant);
}

function withFinding(rule: string, variant: string): ViolationIdentity {
  const finding = /^(?:quota|servers)\./.test(rule) ? findingIn(variant) : undefined;
  return { rule, variant, ...(finding && { finding }) };
}
