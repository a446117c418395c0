import type { Violation } from '../../rules/violation.ts';
import { identityIn } from '../../runner/signatures/signature.ts';
import { summaryOf } from '../../runner/signatures/violations.ts';

/** The violation with a signature, as its rule declares it. */
export function sampleViolation(signature: string, differs: Partial<Violation> = {}): Violation {
  const identity = identityIn(signature);
  const facts = { check: identity.rule, cause: `${signature} was violated` };
  return { ...summaryOf(identity, facts), ...differs };
}
