import type { Task } from '../../sim/index.ts';
import type { SpillingOperator } from './actions/action.ts';

/**
 * What a statement has done under its quota, counted only for the checks of the quota contract.
 * Nothing here affects the statement, and TiDB has no counterpart.
 */
export class StatementEvidence {
  /** How often an action has run. */
  actions = 0;
  /** How often the quota was exceeded and no action responded. */
  neglects = 0;
  /** Operators with a tracker. The write buffer counts as one. */
  operators = 0;
  /** When it first reached its quota. */
  exceededUs: number | undefined = undefined;
  /** Consumption before the allocation that last crossed the quota. */
  crossedFrom = 0;
  /** The largest allocation since then, that one included. */
  crossedBy = 0;
  private isOverQuota = false;
  private readers = 0;
  private requests = 0;
  private leakedTokens = 0;
  private unaskedRows = 0;
  /** The most requests that were in flight when it crossed its quota, or was killed. */
  private answers = 0;
  private largestAnswer = 0;
  private largestCharge = 0;
  private isCancellationUnread = false;
  /** The tasks that have allocated since the server memory limit killed it; undefined if none. */
  private lateWorkers: Set<Task | undefined> | undefined = undefined;
  private deferredSpills: Set<SpillingOperator> | undefined = undefined;

  get hasReaders(): boolean {
    return this.readers !== 0;
  }

  /** A reader opens (1) or finishes (-1); `tokens` is the number that it leaked. */
  onReaderChange(change: 1 | -1, tokens = 0): void {
    this.readers += change;
    this.leakedTokens += tokens;
  }

  onRequestSent(): void {
    this.requests++;
  }

  /** A request to a store has completed or been cancelled. */
  onRequestDone(): void {
    this.requests--;
  }

  onResponse(bytes: number): void {
    if (bytes > this.largestAnswer) this.largestAnswer = bytes;
  }

  /** A scan was closed early, before its reader had received the error of a cancelled worker. */
  onCancellationUnread(): void {
    this.isCancellationUnread = true;
  }

  /** Rows were spilled when no action had requested it. */
  onUnaskedSpill(rows: number): void {
    this.unaskedRows += rows;
  }

  /** An operator begins a spill for which an action has only raised its flag. */
  onDeferredSpill(operator: SpillingOperator): void {
    this.deferredSpills ??= new Set();
    this.deferredSpills.add(operator);
  }

  /** The server memory limit has killed it. */
  onPicked(): void {
    this.answers = Math.max(this.answers, this.requests);
  }

  onGrowthAfterPick(task: Task | undefined): void {
    this.lateWorkers ??= new Set();
    this.lateWorkers.add(task);
  }

  /** An allocation of `bytes` has brought the tracker with the quota to `consumed`. */
  onGrowth(consumed: number, bytes: number, quota: number): void {
    const isOverQuota = quota > 0 && consumed >= quota;
    if (bytes > this.largestCharge) this.largestCharge = bytes;
    if (isOverQuota && !this.isOverQuota) this.answers = Math.max(this.answers, this.requests);
    this.isOverQuota = isOverQuota;
    if (isOverQuota && consumed - bytes < quota) {
      this.crossedFrom = consumed - bytes;
      this.crossedBy = bytes;
    } else if (isOverQuota) this.crossedBy = Math.max(this.crossedBy, bytes);
  }

  /** A crossing of the old quota says nothing about the soft limit of the new one. */
  onQuotaChange(): void {
    this.crossedFrom = 0;
    this.crossedBy = 0;
  }

  /** Its part of the event with which the statement ends. */
  atEnd(openFiles: number) {
    const { answers, largestAnswer, operators, largestCharge, lateWorkers, requests } = this;
    const workers = lateWorkers?.size ?? 0;
    return {
      actions: this.actions,
      neglects: this.neglects,
      exceededUs: this.exceededUs,
      deferredSpills: this.deferredSpills,
      grewPicked: lateWorkers !== undefined,
      isCancellationUnread: this.isCancellationUnread,
      inFlight: { answers, largestAnswer, operators, largestCharge, workers },
      left: { requests, tokens: this.leakedTokens, unasked: this.unaskedRows, files: openFiles },
    };
  }
}
