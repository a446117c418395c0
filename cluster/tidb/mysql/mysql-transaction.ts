import { classifyFailure } from '../../shared/errors.ts';
import type { Key } from '../../shared/key.ts';
import { Gate, type Process, type Wait } from '../../sim/index.ts';
import { deadlockError, lockTimeoutError, nowaitError } from '../lock-errors.ts';
import { type Interruption, LockConflict, type Transaction } from '../transaction.ts';
import {
  areCompatible,
  type LockMode,
  type LockOwner,
  type LockRequest,
  type RowLockTable,
} from './lock-table.ts';

/** Interval at which a waiting statement looks for KILL and for expired locks. */
const POLL_US = 1_000_000;

/** The state that MySQL's behaviour adds to one pessimistic transaction. */
export class MysqlTransaction implements LockOwner {
  weight = 0;
  /** Timestamp of its consistent reads; undefined until the first one. */
  snapshotTs: number | undefined = undefined;
  /** START TRANSACTION READ ONLY. */
  isReadOnly = false;
  /** SERIALIZABLE: a plain SELECT takes shared locks. */
  isSerializable = false;
  /** The keys that the running statement has requested, with the mode held before it. */
  private readonly requested = new Map<string, { key: Key; before: LockMode | undefined }>();
  /** The keys that the statement's current attempt has locked. */
  private readonly needed = new Set<string>();
  /** Locks of the transactions that have committed since that attempt began. */
  private overtaken: Map<string, LockMode> | undefined = undefined;

  constructor(
    private readonly table: RowLockTable,
    private readonly txn: Transaction,
    readonly process: Process,
    private readonly interruption: Interruption,
  ) {
    table.begin(this);
  }

  /** The timestamp of consistent reads. The first call fixes it. */
  *snapshot(): Wait<number> {
    this.snapshotTs ??= yield* this.txn.fetchForUpdateTs();
    return this.snapshotTs;
  }

  /** Must precede the attempt's timestamp. Locks of earlier attempts are kept, to make progress. */
  beginAttempt(): void {
    this.weight = this.txn.buffer.size;
    this.needed.clear();
    this.overtaken = new Map();
  }

  /** Releases the locks that only an abandoned attempt needed. */
  endStatement(): void {
    for (const [encoded, { key, before }] of this.requested) {
      if (this.txn.holds(key)) continue;
      this.table.reduce(this, encoded, this.needed.has(encoded) ? 'shared' : before);
    }
    this.requested.clear();
    this.overtaken = undefined;
  }

  onCommitted(key: string, mode: LockMode): void {
    if (this.overtaken?.get(key) !== 'exclusive') this.overtaken?.set(key, mode);
  }

  /** SKIP LOCKED: locks all of these keys without waiting, or none. */
  tryLock(keys: readonly Key[], mode: LockMode): boolean {
    this.table.expire(this.process.world.nowUs);
    if (!keys.every(({ encoded }) => this.table.isFree(this, encoded, mode))) return false;
    for (const key of keys) this.request(key, mode, () => {});
    return true;
  }

  /**
   * Locks keys in the given order. Throws 1205, 1213 or 3572, and `LockConflict` if the statement
   * has read before an earlier holder committed.
   */
  *lock(keys: readonly Key[], mode: LockMode, waitUs: number): Wait<void> {
    for (const key of keys) {
      if (!this.tryLock([key], mode)) yield* this.waitFor(key, mode, waitUs);
      const earlier = this.overtaken?.get(key.encoded);
      if (earlier !== undefined && !areCompatible(earlier, mode)) throw new LockConflict(0);
      if (mode === 'shared') this.needed.add(key.encoded);
    }
  }

  /** Runs the commit, and then releases the locks. */
  *commit(commitInStores: () => Wait<void>): Wait<void> {
    try {
      yield* commitInStores();
    } catch (error) {
      if (classifyFailure(error, true) === 'info') this.table.abandon(this);
      else this.rollback();
      throw error;
    }
    this.table.end(this, true);
  }

  rollback(): void {
    this.table.end(this, false);
  }

  private request(key: Key, mode: LockMode, wake: () => void): LockRequest {
    const { encoded } = key;
    if (!this.requested.has(encoded)) {
      this.requested.set(encoded, { key, before: this.table.modeOf(this, encoded) });
    }
    const request: LockRequest = { owner: this, key: encoded, mode, state: 'waiting', wake };
    this.table.request(request);
    return request;
  }

  private *waitFor(key: Key, mode: LockMode, waitUs: number): Wait<void> {
    if (waitUs === 0) throw nowaitError();
    const { process, table } = this;
    const gate = new Gate();
    const wakeAfter = (us: number): void => process.after(us, () => gate.open());
    const untilUs = process.world.nowUs + waitUs;
    const request = this.request(key, mode, () => wakeAfter(0));
    while (request.state === 'waiting') {
      const leftUs = untilUs - process.world.nowUs;
      if (leftUs <= 0 || this.interruption.error !== undefined) {
        table.cancel(this);
        throw this.interruption.error ?? lockTimeoutError();
      }
      wakeAfter(Math.min(leftUs, POLL_US));
      yield* gate.wait(process);
      table.expire(process.world.nowUs);
    }
    if (request.state === 'deadlock') throw deadlockError();
  }
}
