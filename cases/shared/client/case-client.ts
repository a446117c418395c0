import { quotaEnding } from '../../../checker/errors/errors.ts';
import { LEDGER_F, type ProgressValue } from '../../../checker/ledger/ledger-ops.ts';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';
import { MAX_WORK_US, type Session } from '../../../cluster/shared/session.ts';
import type { CaseContext } from '../case.ts';
import { failureText, rollBack } from '../responses.ts';
import type { Client, Ended } from './client.ts';
import type { Deadline } from './deadline.ts';

/**
 * Base class of the clients of all cases. A client reconnects as needed, runs operations in a loop
 * during the safety phase, and records the outcome of each.
 */
export abstract class CaseClient {
  protected readonly ctx: CaseContext;
  private latestError = 'no response';
  /** Resolves when the loop of the safety phase has ended, including its last operation. */
  private looping: Promise<void> = Promise.resolve();

  constructor(
    readonly name: string,
    readonly client: Client,
  ) {
    this.ctx = client.ctx;
  }

  /** Attempts one operation, starting before `untilUs`, and returns whether it succeeded. */
  abstract attempt(untilUs: number): Promise<boolean>;

  /** Runs operations until the deadline; resolves when the last one has completed. */
  start(deadline: Deadline): Promise<void> {
    this.client.thinksUntil = deadline;
    this.looping = this.loop(deadline);
    return this.looping;
  }

  settled(): Promise<void> {
    return this.looping;
  }

  /**
   * Records the operation in flight after a timeout, and stops waiting for it. The default does
   * nothing, which suits read-only clients.
   */
  abandon(): void {}

  lastError(): string {
    return this.client.refusal ?? this.latestError;
  }

  protected abstract loop(deadline: Deadline): Promise<void>;

  /** Sleeps, but not beyond the deadline, and returns whether the client should continue. */
  protected async pause(us: number, deadline: Deadline): Promise<boolean> {
    await deadline.sleep(us);
    return !deadline.hasPassed && !this.ctx.stopping();
  }

  /**
   * Runs a read-only transaction that `query` begins, records its result (or `valueOnFailure`), and
   * rolls it back. A broken session is dropped. Returns the error that was thrown, if any.
   */
  protected async readOnly<Value>(
    session: Session,
    { f, valueOnFailure }: { readonly f: string; readonly valueOnFailure: Value | null },
    query: (session: Session) => Promise<Value>,
  ): Promise<{ readonly thrown: unknown } | undefined> {
    const invokedAtUs = this.ctx.nowUs();
    try {
      const value = await query(session);
      this.record({ f, outcome: 'ok', value, invokedAtUs });
      this.client.succeeded();
      if (!(await rollBack(session))) this.client.drop();
      return undefined;
    } catch (thrown) {
      const error = failureText(thrown);
      this.record({ f, outcome: 'fail', value: valueOnFailure, invokedAtUs, error });
      const usable = !(thrown instanceof ConnectionLost) && (await rollBack(session));
      if (!usable) this.client.drop();
      return { thrown };
    }
  }

  protected record(ended: Ended): void {
    if (ended.error) this.latestError = ended.error;
    this.client.record(ended, this.client.takeTransaction());
  }
}

/** Pause between two attempts, so that instant failures do not spin. */
const PAUSE_US = 100_000;
/** A client that exceeds the memory quota this often would never fit into it. */
const CANCELLATIONS_MAX = 200;

/** The members of a client that the liveness check needs. */
type ProgressClient = Pick<
  CaseClient,
  'name' | 'client' | 'settled' | 'attempt' | 'abandon' | 'lastError'
> & {
  /** Whether the database responds, but the case keeps rejecting its own operations. */
  readonly isRejected?: boolean;
  /** The CPU time that the server has used for the operation in flight, which is no delay. */
  readonly workUs?: number;
};

/**
 * The liveness check of one client: after all faults are healed it must succeed within `boundUs`.
 * Records the outcome as a `progress` operation, and returns it. Resolves by the deadline even if
 * the database never responds again.
 */
export async function proveProgress(caseClient: ProgressClient, boundUs: number): Promise<boolean> {
  const { ctx } = caseClient.client;
  const invokedAtUs = ctx.nowUs();
  const deadlineUs = (): number =>
    ctx.liveness.deadlineUs(invokedAtUs, boundUs) + Math.min(caseClient.workUs ?? 0, MAX_WORK_US);
  let attempts = 0;
  let succeeded = false;
  let isRejected = false;
  let isOver = false;
  let cancelled = 0;
  const keepTrying = async (): Promise<void> => {
    await caseClient.settled();
    ctx.liveness.restartAt(ctx.nowUs());
    while (!isOver && ctx.nowUs() < deadlineUs() && !ctx.stopping()) {
      attempts++;
      succeeded = await caseClient.attempt(deadlineUs());
      isRejected = caseClient.isRejected === true;
      if (succeeded || isRejected) {
        ctx.liveness.restartAt(ctx.nowUs());
        break;
      }
      if (quotaEnding(caseClient.lastError(), false) !== undefined) cancelled++;
      if (cancelled >= CANCELLATIONS_MAX && cancelled > attempts / 2) break;
      await ctx.sleepUs(PAUSE_US);
    }
    isOver = true;
  };
  const trying = keepTrying();
  for (let leftUs = boundUs; !isOver && leftUs > 0; leftUs = deadlineUs() - ctx.nowUs()) {
    await Promise.race([trying, ctx.sleepUs(leftUs)]);
  }
  isOver = true;
  caseClient.abandon();
  // A client that was interrupted had no time to succeed.
  if (!succeeded && ctx.stopping()) return false;
  const value: ProgressValue = {
    client: caseClient.name,
    attempts,
    boundUs,
    ...(isRejected ? { isRejected } : {}),
    ...(!succeeded && cancelled > attempts / 2 && { isOverQuota: true }),
  };
  const outcome = succeeded ? 'ok' : 'fail';
  const error = succeeded ? '' : caseClient.lastError();
  caseClient.client.record({ f: LEDGER_F.progress, outcome, value, invokedAtUs, error });
  return succeeded;
}

/**
 * Proves the progress of each client, and returns whether all have succeeded. One success says
 * nothing about throughput, so they then resume their load until its recovery is decided.
 */
export async function proveRecovery(
  ctx: CaseContext,
  clients: readonly CaseClient[],
  boundUs: number,
): Promise<boolean> {
  const allSucceed = async (some: readonly CaseClient[]): Promise<boolean> =>
    (await Promise.all(some.map((client) => proveProgress(client, boundUs)))).every(Boolean);
  if (!(await allSucceed(clients))) return false;
  const deadline = ctx.loadListener?.()?.finalLoad(ctx);
  if (deadline === undefined) return true;
  const busy = new Set(clients);
  const loops = clients.map((client) => client.start(deadline).then(() => busy.delete(client)));
  await Promise.race([Promise.all(loops), deadline.reached().then(() => ctx.sleepUs(boundUs))]);
  return allSucceed([...busy]);
}
