import { type Message, say, txn } from '../../../rules/message.ts';
import type { Modify } from '../../mvcc/engine.ts';
import { type Lock, WRITE_ROLLBACK } from '../../mvcc/records.ts';
import type {
  CheckSecondaryLocksRequest,
  CheckTxnStatusRequest,
  TxnStatus,
} from '../../mvcc/request.ts';
import { Latest } from '../../shared/latest.ts';
import { MAX_TS, physicalMs } from '../../shared/timestamp.ts';
import type { Decision } from '../../tikv/index.ts';
import type { Assertions } from '../assertions.ts';
import { duration, keyPart, lockPart } from '../message-parts.ts';
import { type ClusterFacts, TRANSACTIONS_KEPT } from './cluster-facts.ts';
import { ConflictRules } from './conflict-rules.ts';
import { checkGrantedLock } from './granted-locks.ts';
import { TtlRules } from './ttl-rules.ts';

/**
 * Checks each decision of a store about a transaction against the state of the whole cluster. A
 * wrong decision usually causes an anomaly only if another transaction races with it; here it is
 * detected on its own.
 */
export class CommandRules {
  private readonly conflicts: ConflictRules;
  readonly ttls: TtlRules;
  /** Transactions that were found rolled back, by their primary or by a missing secondary lock. */
  private readonly aborted = new Latest<true>(TRANSACTIONS_KEPT);

  constructor(
    private readonly facts: ClusterFacts,
    private readonly rules: Assertions,
  ) {
    this.conflicts = new ConflictRules(facts, rules);
    this.ttls = new TtlRules(facts, rules);
  }

  /** A write command was applied for the first time. */
  applied(modifies: readonly Modify[]): void {
    this.conflicts.applied(modifies);
  }

  decided(decision: Decision): void {
    this.rules.examined['txn.decision']++;
    const { body, executed, reader } = decision;
    const { reply, modifies } = executed;
    for (let i = 0; i < modifies.length; i++) {
      const modify = modifies[i] as Modify;
      if (modify.kind !== 'put-lock') continue;
      const { lock } = modify;
      const held = reader.lock(lock.key);
      const before = held?.startTs === lock.startTs ? held : undefined;
      if (before !== undefined) this.checkReplacement(before, lock);
      checkGrantedLock({ body, before, lock }, this.facts.newestTs, this.rules);
    }
    switch (body.kind) {
      case 'prewrite':
        this.ttls.checkTtl(body);
        // A pessimistic transaction may have released all its locks, and then needs no heartbeat.
        if (body.mutations.some(({ pessimisticLock }) => pessimisticLock))
          this.ttls.checkHeartbeats(body, false);
        if (reply.kind === 'prewrite' && reply.errors.length > 0)
          this.conflicts.refused(body, reply.errors);
        else this.conflicts.prewritten(body, decision);
        break;
      case 'pessimistic-lock':
        this.ttls.checkTtl(body);
        this.ttls.checkHeartbeats(body, body.isFirstLock);
        this.conflicts.locked(body, decision);
        break;
      case 'txn-heart-beat':
        if (reply.kind === body.kind && reply.error !== undefined) this.ttls.lockGone(body.startTs);
        break;
      case 'resolve-lock':
        if (body.commitTs === 0) this.rolledBack(body.startTs, decision);
        else this.committed(body.startTs, decision);
        break;
      case 'commit':
        this.committed(body.startTs, decision);
        break;
      case 'check-txn-status':
        if (reply.kind === 'check-txn-status') this.checkStatus(body, reply.status, decision);
        break;
      case 'check-secondary-locks':
        if (reply.kind !== 'check-secondary-locks' || reply.status.kind !== 'rolled-back') break;
        this.aborted.set(body.startTs, true);
        this.checkRollbackRecord(body, decision);
    }
  }

  /** Replacing a lock must not lower its TTL or min_commit_ts, or undo its prewrite. */
  private checkReplacement(before: Lock, after: Lock): void {
    this.rules.examined['txn.decision.lock-downgrade']++;
    const isKept = after.ttlMs >= before.ttlMs && after.minCommitTs >= before.minCommitTs;
    if (isKept && (after.type !== 'pessimistic' || before.type === 'pessimistic')) return;
    const change = `from ${describeLock(before)} to ${describeLock(after)}`;
    this.rules.fail(
      'txn.decision.lock-downgrade',
      say`${lockPart(after)} was downgraded ${change}`,
      {
        expected: `a lock at least as strong as ${describeLock(before)}`,
        observed: describeLock(after),
        keys: [after.key],
        transactions: [{ startTs: after.startTs, role: 'holds the lock' }],
      },
    );
  }

  private committed(startTs: number, { body, executed, reader }: Decision): void {
    const { modifies } = executed;
    /** The primary key, once it is known to be among the keys of this command. */
    let checkedPrimary = '';
    for (let at = 0; at < modifies.length; at++) {
      const modify = modifies[at] as Modify;
      if (modify.kind !== 'put-write') continue;
      const { key, write } = modify;
      const lock = reader.lock(key);
      if (lock === undefined || lock.startTs !== startTs) continue;
      this.rules.examined['txn.decision.commit']++;
      const next = modifies[at + 1];
      const isGone = next?.kind === 'delete-lock' && next.key.encoded === key.encoded;
      if (!isGone) this.wrongCommit(lock, 'without releasing its lock', 'the lock is deleted');
      if (lock.type === 'pessimistic') {
        this.wrongCommit(lock, 'from a pessimistic lock, without a prewrite', 'a prewrite first');
      }
      if (lock.secondaries !== undefined || lock.primary.encoded === key.encoded) continue;
      if (
        this.facts.commitTsOf(startTs) === write.commitTs ||
        lock.primary.encoded === checkedPrimary
      )
        continue;
      checkedPrimary = lock.primary.encoded;
      if ('keys' in body && body.keys?.some(({ encoded }) => encoded === checkedPrimary)) continue;
      const how = say`before its primary key, ${keyPart(lock.primary)}`;
      this.wrongCommit(lock, how, 'the primary key is committed first');
    }
  }

  private rolledBack(startTs: number, { executed }: Decision): void {
    const lost = executed.modifies.find(({ kind }) => kind === 'delete-lock');
    if (lost?.kind !== 'delete-lock') return;
    this.rules.examined['txn.decision.rollback']++;
    if (this.aborted.get(startTs) === true) return;
    const rolledBack = say`${lockPart({ startTs, key: lost.key })} was rolled back`;
    const message = say`${rolledBack}, although the transaction had not been found aborted`;
    this.rules.fail('txn.decision.rollback', message, {
      expected: 'its primary key shows the rollback first',
      observed: 'the lock was rolled back without that',
      keys: [lost.key],
      transactions: [{ startTs, role: 'held the lock' }],
    });
  }

  /**
   * An async commit that is rolled back for a missing lock must get a rollback record on that key.
   */
  private checkRollbackRecord(
    { keys, startTs }: CheckSecondaryLocksRequest,
    { executed, reader }: Decision,
  ): void {
    const missing = keys.find((key) => {
      const lock = reader.lock(key);
      return lock?.startTs !== startTs || lock.type === 'pessimistic';
    });
    if (missing === undefined) return;
    this.rules.examined['txn.decision.rollback']++;
    const isWritten = executed.modifies.some(
      (modify) => modify.kind === 'put-write' && modify.key.encoded === missing.encoded,
    );
    const record = reader.writes(missing, startTs);
    const isThere = record.valid && record.commitTs === startTs;
    if (isWritten || (isThere && (record.type === WRITE_ROLLBACK || record.overlappedRollback)))
      return;
    const open = say`${keyPart(missing)} got no rollback record and can still be prewritten`;
    const message = say`${txn(startTs)} was reported as rolled back, but ${open}`;
    this.rules.fail('txn.decision.rollback', message, {
      expected: 'a rollback record on the key that has no lock',
      observed: 'no record',
      keys: [missing],
      transactions: [{ startTs, role: 'was reported as rolled back' }],
    });
  }

  private checkStatus(
    request: CheckTxnStatusRequest,
    status: TxnStatus | undefined,
    { executed, reader }: Decision,
  ): void {
    if (status === undefined) return;
    const lock = reader.lock(request.primary);
    if (lock?.startTs === request.lockTs) {
      this.rules.examined['txn.decision.status']++;
      this.checkPrimary(lock);
      this.checkBypass(lock, request.callerStartTs, status);
      const isRemoved = executed.modifies.some(({ kind }) => kind === 'delete-lock');
      if (isRemoved && request.currentTs !== MAX_TS) this.checkExpired(lock);
    }
    const { lockTtlMs, commitTs, action } = status;
    if (lockTtlMs > 0 || commitTs > 0) return;
    if (action === 'TTLExpirePessimisticRollback' || action === 'LockNotExistDoNothing') return;
    this.aborted.set(request.lockTs, true);
  }

  private checkPrimary({ key, primary, startTs }: Lock): void {
    if (primary.encoded === key.encoded) return;
    const keys = say`${keyPart(key)}, but its primary is ${keyPart(primary)}`;
    this.rules.fail(
      'txn.decision.status',
      say`the status of ${txn(startTs)} was decided at ${keys}`,
      {
        expected: 'PrimaryMismatch',
        observed: 'a status decided at a secondary lock',
        keys: [key, primary],
        transactions: [{ startTs, role: 'holds both locks' }],
      },
    );
  }

  private checkBypass(lock: Lock, readTs: number, status: TxnStatus): void {
    const { minCommitTs = 0 } = status.lock ?? {};
    if (status.action !== 'MinCommitTSPushed' || readTs === MAX_TS || minCommitTs > readTs) return;
    const bound = `its min_commit_ts ${minCommitTs} is not above the read`;
    const message = say`a read at ts ${readTs} bypassed ${lockPart(lock)}, although ${bound}`;
    this.rules.fail('txn.decision.status', message, {
      expected: `min_commit_ts above ${readTs}`,
      observed: `min_commit_ts ${minCommitTs}`,
      keys: [lock.key],
      transactions: [
        { readTs, role: 'bypassed the lock' },
        { startTs: lock.startTs, role: 'holds the lock' },
      ],
    });
  }

  private checkExpired(lock: Lock): void {
    this.rules.examined['txn.decision.rollback']++;
    const leftMs = physicalMs(lock.startTs) + lock.ttlMs - physicalMs(this.facts.newestTs);
    if (leftMs < 0) return;
    const early = `rolled back ${duration(leftMs * 1000)} before its TTL expired`;
    this.rules.fail('txn.decision.rollback', say`${lockPart(lock)} was ${early}`, {
      expected: `the lock stays for its TTL of ${duration(lock.ttlMs * 1000)}`,
      observed: early,
      keys: [lock.key],
      transactions: [{ startTs: lock.startTs, role: 'held the lock' }],
    });
  }

  private wrongCommit({ key, startTs }: Lock, how: Message | string, expected: string): void {
    this.rules.fail('txn.decision.commit', say`${txn(startTs)} committed ${keyPart(key)} ${how}`, {
      expected,
      observed: say`committed ${how}`,
      keys: [key],
      transactions: [{ startTs, role: 'committed the key' }],
    });
  }
}

function describeLock({ type, ttlMs, minCommitTs }: Lock): string {
  return `(${type}, TTL ${ttlMs} ms, min_commit_ts ${minCommitTs})`;
}
