/** The part of a violation's identity that points to its cause. */

import { folderNameOf, sufficientSignatures } from '../../checker/contract/signature.ts';
import { declarationOf } from '../../checker/rows/catalogue.ts';
import { isInvariant } from '../../rules/catalogue/index.ts';
import { isOfTimestamps, namesOrigin } from '../../rules/catalogue/timestamps.ts';
import { harmsData } from '../../rules/harm.ts';
import { keyOf, type SignatureParts, type ViolationIdentity } from '../../rules/identity.ts';
import { mechanismOf } from '../../rules/mechanisms.ts';
import type { Violation } from '../../rules/violation.ts';

/** Violations with equal keys are taken for one defect. */
export function causeKeyOf(identity: Violation): string {
  const { rule, variant, site, finding, harm } = identity;
  // A check that could not decide has nothing in common with a violation of its rule.
  if (harm === undefined) return `no verdict\n${keyOf(identity)}`;
  // Which check reports a finding depends on the case.
  if (finding !== undefined) return keyOfFinding(identity.label?.partOf ?? variant ?? '');
  // These rules all read one table, and chance decides which of them sees its damage.
  if (rule.startsWith('ledger.') && harmsData(harm))
    return keyOf({ rule: 'ledger', variant: harm });
  const mechanism = mechanismOf(rule);
  if (mechanism !== undefined) return keyOf({ rule: mechanism });
  if (declarationOf(rule)?.id === 'case.isolation') return keyOf({ rule: 'case.isolation' });
  return keyOf(hasIncidentalVariant(identity) ? { rule, ...(site && { site }) } : identity);
}

/** One defect has many such variants: the kinds of request or of read that happen to meet it. */
function hasIncidentalVariant({ rule, variant = '' }: ViolationIdentity): boolean {
  if (isOfTimestamps(rule)) return !namesOrigin(variant);
  return isInvariant(rule) || rule === 'progress.recovery';
}

/**
 * The other keys under which a finding may have been reported.
 * `sufficient`: the more general ones. `possible`: with one of its several suspects.
 */
export function relatedKeys(identity: Violation): Record<'sufficient' | 'possible', string[]> {
  const { finding } = identity;
  if (finding?.suspects === undefined) return { sufficient: [], possible: [] };
  const { suspects } = finding;
  const all = keysOf(finding);
  return {
    sufficient: all.slice(0, Math.max(0, all.indexOf(causeKeyOf(identity)))),
    possible:
      suspects.length > 1 ? suspects.flatMap((one) => keysOf({ ...finding, suspects: [one] })) : [],
  };
}

function keysOf(finding: SignatureParts): string[] {
  return sufficientSignatures(finding).map((signature) => keyOfFinding(folderNameOf(signature)));
}

function keyOfFinding(name: string): string {
  return keyOf({ rule: '', variant: name });
}
