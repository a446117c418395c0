import { SECOND_US } from '../../../base/time-units.ts';
import type { TransactionEnd } from '../responses.ts';
import { CaseClient } from './case-client.ts';
import type { Client } from './client.ts';
import type { Deadline } from './deadline.ts';
import { SharedSchedule } from './shared-schedule.ts';

/**
 * The schedule of one client's operations: every `periodUs`, starting at `originUs`. A late client
 * skips the operations that it missed, so that an outage is not followed by a burst.
 */
export class ArrivalSchedule {
  private taken = -1;

  constructor(
    private readonly originUs: number,
    private readonly periodUs: number,
  ) {}

  /** Returns when the next operation is due; `nowUs` if it is overdue. */
  next(nowUs: number): number {
    const missed = Math.floor((nowUs - this.originUs) / this.periodUs);
    this.taken = Math.max(this.taken + 1, missed);
    return Math.max(nowUs, Math.round(this.originUs + this.taken * this.periodUs));
  }
}

/** The period of each client, in µs, that gives a total rate of `perSecond` operations. */
export function periodOf(clients: number, perSecond: number): number {
  return Math.max(1, Math.round((clients * SECOND_US) / perSecond));
}

/** Pause after an attempt that took no time, which would otherwise stall virtual time. */
const INSTANT_PAUSE_US = 1_000;

interface Pending {
  readonly f: string;
  /** The value to record if it ends now. */
  value(): unknown;
  readonly invokedAtUs: number;
}

/** A client that runs one transaction at a time, on a schedule. */
export abstract class PacedClient extends CaseClient {
  private pending: Pending | undefined = undefined;
  private idleSinceUs = 0;

  /** @param schedule undefined: an operation is due as soon as the last one has ended */
  constructor(
    name: string,
    client: Client,
    private readonly schedule: ArrivalSchedule | SharedSchedule | undefined,
  ) {
    super(name, client);
    client.onRefusal = (change) => this.ctx.loadListener?.()?.waiting(change);
  }

  /** Stops waiting for the transaction in flight, whose outcome is then unknown. */
  override abandon(): void {
    if (this.pending === undefined) return;
    const error = this.client.timeoutMessage;
    this.complete(this.pending, { outcome: 'info', error, sessionUsable: false });
  }

  protected begun(f: string, value: () => unknown): Pending {
    const invokedAtUs = this.ctx.nowUs();
    if (this.pending === undefined) {
      this.ctx.history.inFlight?.(1, invokedAtUs);
      this.ctx.loadListener?.()?.waiting(1);
    }
    this.pending = { f, value, invokedAtUs };
    return this.pending;
  }

  /** Records the outcome of an operation unless it was abandoned; returns whether it succeeded. */
  protected complete(ended: Pending, { outcome, error, sessionUsable }: TransactionEnd): boolean {
    if (this.pending !== ended) return false;
    this.pending = undefined;
    this.ctx.history.inFlight?.(-1, ended.invokedAtUs);
    const listener = this.ctx.loadListener?.();
    listener?.waiting(-1);
    listener?.ended(error, this.idleSinceUs, ended.invokedAtUs);
    this.idleSinceUs = this.ctx.nowUs();
    const { f, invokedAtUs } = ended;
    this.record({ f, outcome, value: ended.value(), invokedAtUs, error });
    if (outcome === 'info') this.client.retire();
    else if (!sessionUsable) this.client.drop();
    else if (outcome === 'ok') this.client.succeeded();
    return outcome === 'ok';
  }

  protected async loop(deadline: Deadline): Promise<void> {
    const { ctx, schedule } = this;
    for (;;) {
      if (schedule instanceof SharedSchedule) await schedule.turn(deadline);
      else if (schedule !== undefined) {
        const waitUs = Math.min(schedule.next(ctx.nowUs()), deadline.atUs) - ctx.nowUs();
        if (waitUs > 0) await deadline.sleep(waitUs);
      }
      if (deadline.hasPassed || ctx.stopping()) return;
      const fromUs = ctx.nowUs();
      this.client.rebalance();
      await this.attempt(deadline.atUs);
      if (ctx.nowUs() === fromUs) await ctx.sleepUs(INSTANT_PAUSE_US);
    }
  }
}
