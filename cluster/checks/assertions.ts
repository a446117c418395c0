import { type InvariantId, RULES } from '../../rules/catalogue/index.ts';
import type { Collector } from '../../rules/collector.ts';
import type { Message } from '../../rules/message.ts';
import { render } from '../../rules/render.ts';
import { type ObservedViolation, violationOf } from '../../rules/violation.ts';
import { RaftInvariantError } from '../raft/index.ts';
import type { Facts } from './facts.ts';

/** The means of an invariant: it counts its cases, and ends the run if one fails. */
export interface Assertions extends Pick<Collector, 'examined' | 'skipped'> {
  /** Returns only if the violation is tolerated. The caller must then still record the event. */
  fail(rule: InvariantId, message: Message, facts: Facts): void;
  /** Takes an exception of the invariants' own code. They then lack an event, so the run ends. */
  abort(error: unknown): never;
}

/** The error that ends a run when an invariant is violated. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';

  constructor(readonly violation: ObservedViolation) {
    super(render(violation.message, violation.evidence));
  }
}

/** The error that ends a run when the code of an invariant has thrown. */
export class InvariantsFailed extends Error {
  override readonly name = 'InvariantsFailed';
}

/** Whether an exception must end the run, so that no guard of a check may keep it. */
export function endsRun(error: unknown): boolean {
  return error instanceof InvariantsFailed || violationIn(error, 0) !== undefined;
}

/** The invariant violation that an error represents, if any. */
export function violationIn(error: unknown, atUs: number): ObservedViolation | undefined {
  if (error instanceof InvariantError) return error.violation;
  if (!(error instanceof RaftInvariantError)) return undefined;
  // Raft's own assertions notice a broken state, not the step that broke it.
  const evidence = { kind: 'symptom', expected: RULES.raft.text, observed: error.message } as const;
  return violationOf('raft', atUs, { message: [error.message], evidence });
}
