import { say, txn } from '../../../rules/message.ts';
import type { Key } from '../../shared/key.ts';
import { Latest } from '../../shared/latest.ts';
import type { Assertions } from '../assertions.ts';
import { duration } from '../message-parts.ts';
import { type ClusterFacts, TRANSACTIONS_KEPT } from './cluster-facts.ts';

/** The TTL that may remain when it is requested: 20 s and a margin. */
const MAX_TTL_MS = 21_000;

/** A client sends a heartbeat every 10 s; 5 s more allow for delays. */
const INTERVAL_MS = 10_000;
const HEARTBEAT_MS = INTERVAL_MS + 5000;
/** Time that a node may need to resume heartbeats after a fault. */
const RECOVERY_MS = 30_000;
/** Older transactions are not checked. */
const MAX_AGE_MS = 3_600_000;

/** A request that locks keys. */
interface Locking {
  readonly startTs: number;
  readonly ttlMs: number;
  readonly primary: Key;
}

/**
 * The TTLs that clients request for their locks. The store that receives the request is not at
 * fault, so the evidence names no node.
 */
export class TtlRules {
  /** A transaction's age at its last heartbeat, or at its first lock. */
  private readonly lastHeartbeatMs = new Latest<number>(TRANSACTIONS_KEPT);
  /** The heartbeats of each transaction that have not ended. A new primary has its own. */
  private readonly inFlight = new Latest<number>(TRANSACTIONS_KEPT);

  constructor(
    private readonly facts: ClusterFacts,
    private readonly rules: Assertions,
  ) {}

  /** The remaining TTL is measured in true time, so that a skewed clock cannot hide a wrong one. */
  checkTtl({ startTs, ttlMs, primary }: Locking): void {
    const leftMs = ttlMs - this.facts.ageMs(startTs);
    this.rules.examined['txn.decision.lock-ttl']++;
    if (leftMs <= MAX_TTL_MS) return;
    const observed = `${duration(leftMs * 1000)} from now`;
    const expected = `at most ${duration(MAX_TTL_MS * 1000)}`;
    const message = say`${txn(startTs)} requested a lock TTL of ${observed} (expected ${expected})`;
    this.rules.fail('txn.decision.lock-ttl', message, {
      expected: `a lock TTL of ${expected}`,
      observed: `a lock TTL of ${observed}`,
      nodes: [],
      keys: [primary],
      transactions: [{ startTs, role: 'requested the lock' }],
    });
  }

  heartbeat(startTs: number): void {
    const lastMs = this.lastHeartbeatMs.get(startTs) ?? 0;
    this.lastHeartbeatMs.set(startTs, Math.max(lastMs, this.facts.ageMs(startTs)));
  }

  /** The next heartbeat is not sent before this one has ended, however long a store takes. */
  heartbeatBegan(startTs: number): (hasGivenUp: boolean) => void {
    const { inFlight, facts } = this;
    inFlight.set(startTs, (inFlight.get(startTs) ?? 0) + 1);
    const beganMs = facts.ageMs(startTs);
    return (hasGivenUp) => {
      inFlight.set(startTs, (inFlight.get(startTs) ?? 1) - 1);
      if (hasGivenUp) this.lockGone(startTs);
      else if (facts.ageMs(startTs) - beganMs > INTERVAL_MS) this.heartbeat(startTs);
    };
  }

  /** A lock that is gone needs no more heartbeats. */
  lockGone(startTs: number): void {
    this.lastHeartbeatMs.set(startTs, MAX_AGE_MS);
  }

  /** A live client must send heartbeats for its primary lock, or others would roll it back. */
  checkHeartbeats({ startTs, primary }: Locking, isFirst: boolean): void {
    const ageMs = this.facts.ageMs(startTs);
    if (isFirst) this.lastHeartbeatMs.set(startTs, ageMs);
    if (ageMs < HEARTBEAT_MS || isFirst) return;
    // A transaction without a lock needs no heartbeat.
    const sinceMs = ageMs - (this.lastHeartbeatMs.get(startTs) ?? MAX_AGE_MS);
    if (sinceMs < 0 || this.inFlight.get(startTs)) return;
    // After a fault in that period, its node may have stopped the heartbeats legitimately.
    if (sinceMs >= this.facts.calmMs - RECOVERY_MS || ageMs > MAX_AGE_MS) {
      this.rules.skipped['txn.decision.heartbeat']++;
      return;
    }
    this.rules.examined['txn.decision.heartbeat']++;
    if (sinceMs <= HEARTBEAT_MS) return;
    const silence = `no heartbeat for its primary lock for ${duration(sinceMs * 1000)}`;
    const message = say`${txn(startTs)} was still running, but had sent ${silence}`;
    this.rules.fail('txn.decision.heartbeat', message, {
      expected: `a heartbeat at least every ${duration(HEARTBEAT_MS * 1000)}`,
      observed: silence,
      nodes: [],
      keys: [primary],
      transactions: [{ startTs, role: 'stopped sending heartbeats' }],
    });
  }
}
