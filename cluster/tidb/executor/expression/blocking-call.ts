/**
 * Functions that wait, or whose effect must happen once: SLEEP, GET_LOCK and their like. An
 * expression cannot wait, so it is abandoned, the call is made, and the expression is evaluated
 * again with the results of the calls so far.
 */
import { SqlError } from '../../../shared/errors.ts';
import type { Wait } from '../../../sim/index.ts';
import type { StatementContext } from '../context.ts';
import type { Value } from './value.ts';

/** Operators catch this in `withBlockingCalls`. Anywhere else, the statement fails with it. */
class CallRequested extends SqlError {
  constructor(
    readonly callee: string,
    readonly call: () => Wait<Value>,
  ) {
    super(1235, `Wavetank does not simulate ${callee} in this context`);
  }
}

/** The blocking calls of one evaluation. */
export interface CallReplay {
  /** The results of the calls that have completed. */
  readonly results: Value[];
  /** Number of results replayed so far. */
  next: number;
  /** The last call was a SLEEP that KILL ended, so later ones return at once. */
  readonly killed: boolean;
}

/** The result of `call`, which is made once however often the expression is evaluated. */
export function blockingCall(ctx: StatementContext, name: string, call: () => Wait<Value>): Value {
  const { replay } = ctx;
  if (replay === undefined || replay.next === replay.results.length) {
    throw new CallRequested(name, call);
  }
  return replay.results[replay.next++] as Value;
}

/** Runs `compute`, again after each blocking call that it reaches. */
export function* withBlockingCalls<T>(ctx: StatementContext, compute: () => T): Wait<T> {
  try {
    return compute();
  } catch (error) {
    if (!(error instanceof CallRequested)) throw error;
    return yield* callAndRetry(ctx, compute, error);
  }
}

function* callAndRetry<T>(ctx: StatementContext, compute: () => T, first: CallRequested): Wait<T> {
  const results: Value[] = [];
  for (let request = first; ; ) {
    results.push(yield* request.call());
    const killed = request.callee === 'SLEEP' && results.at(-1) === 1;
    ctx.replay = { results, next: 0, killed };
    try {
      const computed = compute();
      const { error } = ctx.session.interruption;
      if (killed && error !== undefined) throw error;
      return computed;
    } catch (error) {
      if (!(error instanceof CallRequested)) throw error;
      request = error;
    } finally {
      ctx.replay = undefined;
    }
  }
}
