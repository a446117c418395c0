/**
 * A history has only completions. If it ends before its run does, it lacks the operations that were
 * in flight, although others may have read their writes. As in Jepsen, those count as `info`.
 */
import type { Invocation, Op } from './history.ts';

/** Describes a history that ends before the end of its run. */
export interface HistoryCut {
  /**
   * Every operation that was invoked before this time is in the history, if only as `info`; µs.
   * Infinite if the operations in flight are known.
   */
  readonly completeUntilUs: number;
}

/** The invocations without a completion. A process has at most one. */
export class OpenInvocations<Open extends Invocation = Invocation> {
  private readonly byProcess = new Map<number, Open>();

  invoke(invocation: Open): void {
    this.byProcess.set(invocation.process, invocation);
  }

  complete({ process, f }: Op): void {
    if (this.byProcess.get(process)?.f === f) this.byProcess.delete(process);
  }

  get all(): Open[] {
    return [...this.byProcess.values()];
  }
}

/** The operations that follow a history of this length, which was cut at this time. */
export function asIndeterminate(open: readonly Invocation[], length: number, atUs: number): Op[] {
  return open.map(({ process, f, value, invokedAtUs }, at) => ({
    index: length + at,
    process,
    f,
    outcome: 'info',
    value,
    invokedAtUs,
    completedAtUs: atUs,
    error: 'in flight when the run ended',
  }));
}
