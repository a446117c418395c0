import { type InvariantId, RULES } from '../../../rules/catalogue/index.ts';
import type { Collector } from '../../../rules/collector.ts';
import type { Message } from '../../../rules/message.ts';
import { render } from '../../../rules/render.ts';
import { type Violation, violationOf } from '../../../rules/violation.ts';
import { RaftInvariantError } from '../../raft/index.ts';
import type { Facts } from '../facts.ts';

/** The means of an invariant: it counts its cases, and ends the run if one fails. */
export interface Assertions extends Pick<Collector, 'examined' | 'skipped'> {
  fail(rule: InvariantId, message: Message, facts: Facts): never;
}

/** The error that ends a run when an invariant is violated. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';

  constructor(readonly violation: Violation) {
    super(render(violation.message, violation.evidence));
  }
}

/** The invariant violation that an error represents, if any. */
export function violationIn(error: unknown, atUs: number): Violation | undefined {
  if (error instanceof InvariantError) return error.violation;
  if (!(error instanceof RaftInvariantError)) return undefined;
  // Raft's own assertions notice a broken state, not the step that broke it.
  const evidence = { kind: 'symptom', expected: RULES.raft.text, observed: error.message } as const;
  return violationOf('raft', atUs, { message: [error.message], evidence });
}
