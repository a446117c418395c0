import { guardMethods } from '../../../rules/guard.ts';
import { say, txn } from '../../../rules/message.ts';
import type { Lock } from '../../mvcc/records.ts';
import type { RegionInfo, RegionRange, WriteRequestBody } from '../../tikv/request.ts';
import type { Assertions } from '../assertions.ts';
import { transactionOf } from '../effects.ts';
import { duration, lockPart } from '../message-parts.ts';
import type { ClusterFacts } from './cluster-facts.ts';
import { ScannedLocks } from './scanned-locks.ts';

/** GC may overtake an older transaction, if its node has stopped reporting it. */
const PROTECTED_MS = 600_000;

export interface OpenTransaction {
  /** Name of its TiDB node. */
  readonly node: string;
  readonly startTs: number;
}

/** GC never removes versions that an open transaction may read, or that a lock depends on. */
export class SafePointRules {
  static {
    guardMethods(SafePointRules, ({ rules }, error) => rules.abort(error));
  }

  /** The highest safe point at which any region has run GC. */
  safePoint = 0;
  private readonly locks = new ScannedLocks();
  /** The locks that the latest round of GC has to resolve. */
  private round = { safePoint: 0, locks: [] as Lock[] };
  /** Read from the sessions, not from the reports that GC relies on. */
  openTransactions: () => readonly OpenTransaction[] = () => [];

  constructor(
    private readonly facts: ClusterFacts,
    private readonly rules: Assertions,
    private readonly isInPlace: (lock: Lock) => boolean,
  ) {}

  /** @param stored the locks that the store had in the range, whichever it has returned */
  scanned(range: RegionRange, safePoint: number, stored: readonly Lock[]): void {
    if (safePoint > this.round.safePoint) this.round = { safePoint, locks: [] };
    for (const lock of safePoint === this.round.safePoint ? stored : []) {
      if (lock.type === 'pessimistic' || lock.startTs > safePoint) continue;
      // A repeated scan may be a delayed request, whose response nobody reads.
      if (this.locks.scannedTsAt(lock.key.encoded) < safePoint) this.round.locks.push(lock);
    }
    this.locks.scanned(range, safePoint);
  }

  scannedTsAt(key: string): number {
    return this.locks.scannedTsAt(key);
  }

  /** A region has run GC. */
  collected(region: RegionInfo, safePoint: number): void {
    this.checkScanned(region, safePoint);
    if (safePoint === this.round.safePoint) this.checkResolved();
    if (safePoint <= this.safePoint) return;
    this.safePoint = safePoint;
    for (const { node, startTs } of this.openTransactions()) {
      const ageMs = this.facts.ageMs(startTs);
      if (ageMs >= PROTECTED_MS) {
        this.rules.skipped['txn.garbage.safe-point']++;
        continue;
      }
      this.rules.examined['txn.garbage.safe-point']++;
      if (startTs >= safePoint) continue;
      const open = say`${txn(startTs)} had been open for ${duration(ageMs * 1000)} on ${{ node }}`;
      this.rules.fail(
        'txn.garbage.safe-point',
        say`GC ran at safe point ${safePoint}, although ${open}`,
        {
          component: 'gc',
          expected: `a safe point of at most ${startTs}`,
          observed: `safe point ${safePoint}`,
          nodes: [node],
          transactions: [{ startTs, role: 'was still open' }],
        },
      );
    }
  }

  /** The commit record of a lock's primary key may be in any region. */
  private checkResolved(): void {
    const { safePoint, locks } = this.round;
    this.rules.examined['txn.garbage.locks'] += locks.length;
    const left = locks.splice(0).find(this.isInPlace);
    if (left === undefined) return;
    const message = say`GC ran at safe point ${safePoint}, but had not resolved ${lockPart(left)}`;
    this.rules.fail('txn.garbage.locks', message, {
      expected: 'the lock is committed or rolled back first',
      observed: 'the lock was still in place',
      keys: [left.key],
      transactions: [{ startTs: left.startTs, role: 'left the lock' }],
    });
  }

  private checkScanned(region: RegionInfo, safePoint: number): void {
    this.rules.examined['txn.garbage']++;
    const scannedTs = this.locks.scannedTs(region);
    if (safePoint <= scannedTs) return;
    const gc = `region ${region.id} ran GC at safe point ${safePoint}`;
    this.rules.fail(
      'txn.garbage',
      say`${gc}, but its locks had been scanned only up to ts ${scannedTs}`,
      {
        expected: `locks scanned up to ${safePoint}`,
        observed: `locks scanned up to ${scannedTs}`,
      },
    );
  }

  /**
   * Whether a delayed request concerns a transaction below the safe point. All of its locks are
   * resolved and its records may be gone, so the store's response is arbitrary and has no effect.
   */
  isForgotten(body: WriteRequestBody): boolean {
    return transactionOf(body) < this.safePoint;
  }
}
