/** Messages between the report page and the simulation that it runs in a web worker. */
import type { VerdictKind } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';

/** A request to repeat a run, optionally without some of its faults. */
export interface Attempt {
  /** The run's options from its report. Only the runner interprets them. */
  readonly options: object;
  /** Indices in the plan of the faults to omit. */
  readonly without: readonly number[];
  /** End of the original run, µs. An interrupted run is repeated up to this time. */
  readonly untilUs: number;
}

export interface AttemptResult {
  readonly verdict: VerdictKind;
  /** The deciding check and its cause; both empty when valid. */
  readonly check: string;
  readonly cause: string;
  readonly hash: string;
  readonly simulatedUs: number;
}

/** A request for the statements of one operation. Its result is a `ReplayedOperation`. */
export interface OperationReplay extends Pick<Attempt, 'options'> {
  readonly operation: Pick<Op, 'index' | 'invokedAtUs' | 'completedAtUs'>;
}

/** Messages that the worker posts. */
export type SimulationMessage<Result> =
  | { readonly reachedUs: number }
  | { readonly result: Result }
  | { readonly error: string };
