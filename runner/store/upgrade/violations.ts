/** Up to 0.7.0, a result named its violations only by signatures, in several fields. */
import { groupBy } from '../../../base/group-by.ts';
import type { VerdictKind } from '../../../checker/checker.ts';
import type { Headline } from '../../../reports/model/run-summary.ts';
import { checkOf, isRuleId } from '../../../rules/catalogue/index.ts';
import { keyOf } from '../../../rules/identity.ts';
import type { Violation } from '../../../rules/violation.ts';
import { entryOf, identityInEntry } from '../../signatures/entry.ts';
import { identify, identityIn } from '../../signatures/signature.ts';
import { summaryOf, withoutVerdict, withTracedCause } from '../../signatures/violations.ts';
import type { FurtherFailure } from '../json-fields.ts';

/** A seed of a soak, or a group of its failures. */
export interface StoredFailure {
  readonly verdict: VerdictKind;
  readonly check: string;
  readonly cause: string;
  readonly signature?: string;
  readonly headline?: Headline;
  readonly also?: readonly string[];
  readonly further?: readonly FurtherFailure[];
  readonly unexpected?: readonly string[];
}

/** The one that decided the verdict comes first. Of most others, the sentence was not stored. */
export function violationsIn(stored: StoredFailure): readonly Violation[] {
  const { verdict, check, cause, signature, headline, further = [], unexpected = [] } = stored;
  if (verdict === 'unknown') return [withoutVerdict(check, cause)];
  if (verdict !== 'invalid') return [];
  const identity = signature ? identityIn(signature) : identify({ name: check, cause });
  const component = headline?.symptom === undefined ? headline?.evidence?.component : undefined;
  const signatures = [stored, ...further].flatMap(({ also = [] }) => also);
  const named = [
    summaryOf(identity, { check, cause, component }),
    ...further.map((one) => summaryOf(identityIn(one.signature), one)),
    ...signatures.map((one) => withoutSentence(identityIn(one))),
  ];
  // The entries of findings also name what an expected panic would uncover.
  const others = unexpected
    .filter((entry) => !named.some((one) => entryOf(one) === entry))
    .map((entry) => identityInEntry(entry))
    .filter(({ finding }) => finding === undefined);
  const distinct = groupBy([...named, ...others.map(withoutSentence)], keyOf);
  const all = [...distinct.values()].map(([first]) => first);
  return withTracedCause(all, headline);
}

export function expectedViolationsIn(entries: readonly string[] = []): Violation[] {
  return entries.map((entry) => ({
    // Most findings are those of the quota contract.
    ...withoutSentence(identityInEntry(entry, 'quota.ends')),
    isExpected: true,
  }));
}

function withoutSentence(identity: ReturnType<typeof identityIn>): Violation {
  const { rule } = identity;
  const check = isRuleId(rule) ? checkOf(rule) : rule;
  return summaryOf(identity, { check, cause: `${entryOf(identity)} was violated` });
}
