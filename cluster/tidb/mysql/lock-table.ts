import { cached } from '../../../base/cached.ts';
import { removeFrom } from '../../shared/remove-from.ts';
import type { Process } from '../../sim/index.ts';

export type LockMode = 'shared' | 'exclusive';

export function areCompatible(a: LockMode, b: LockMode): boolean {
  return a === 'shared' && b === 'shared';
}

/** A transaction, as the lock table knows it. */
export interface LockOwner {
  readonly process: Process;
  /** Size of its changes. The smallest transaction of a deadlock is rolled back. */
  readonly weight: number;
  /** Another transaction that held this lock has committed, or may have. */
  onCommitted(key: string, mode: LockMode): void;
}

export interface LockRequest {
  readonly owner: LockOwner;
  /** An encoded key. */
  readonly key: string;
  readonly mode: LockMode;
  state: 'waiting' | 'granted' | 'deadlock';
  /** Called when `state` changes. */
  readonly wake: () => void;
}

interface RowLock {
  readonly holders: Map<LockOwner, LockMode>;
  /** In order of arrival. */
  readonly queue: LockRequest[];
}

/**
 * How long the locks of a transaction outlast its node, or a commit with an unknown outcome. Until
 * its locks in the stores expire, it can still commit.
 */
const LINGER_US = 20_000_000;

/** The row locks of a cluster, with first-come, first-served queues and deadlock detection. */
export class RowLockTable {
  private readonly locks = new Map<string, RowLock>();
  /** The keys that each open transaction holds. */
  private readonly owners = new Map<LockOwner, Set<string>>();
  private readonly waiting = new Map<LockOwner, LockRequest>();
  /** Abandoned transactions, and when their locks expire. */
  private readonly abandoned = new Map<LockOwner, number>();

  begin(owner: LockOwner): void {
    this.owners.set(owner, new Set());
  }

  modeOf(owner: LockOwner, key: string): LockMode | undefined {
    return this.locks.get(key)?.holders.get(owner);
  }

  /** Whether a request would be granted at once. */
  isFree(owner: LockOwner, key: string, mode: LockMode): boolean {
    return this.blockersOf({ owner, key, mode }).length === 0;
  }

  /** Grants a request or queues it. If that closes a cycle, one request of the cycle fails. */
  request(request: LockRequest): void {
    const { owner, key } = request;
    cached(this.locks, key, () => ({ holders: new Map(), queue: [] })).queue.push(request);
    this.waiting.set(owner, request);
    this.grantWaiting(key);
    for (let cycle = this.cycleFrom(owner); cycle !== undefined; cycle = this.cycleFrom(owner)) {
      const victim = cycle.reduce((a, b) => (b.owner.weight < a.owner.weight ? b : a));
      victim.state = 'deadlock';
      victim.wake();
      this.cancel(victim.owner);
    }
  }

  /** Withdraws the owner's waiting request, if it has one. */
  cancel(owner: LockOwner): void {
    const request = this.waiting.get(owner);
    if (request === undefined) return;
    this.dequeue(request);
    this.grantWaiting(request.key);
  }

  /** Weakens a lock to `mode`, or releases it. */
  reduce(owner: LockOwner, key: string, mode: LockMode | undefined): void {
    const holders = this.locks.get(key)?.holders;
    if (holders?.has(owner) !== true) return;
    if (mode === undefined) {
      holders.delete(owner);
      this.owners.get(owner)?.delete(key);
    } else holders.set(owner, mode);
    this.grantWaiting(key);
  }

  /** Releases all locks of a transaction. */
  end(owner: LockOwner, hasCommitted: boolean): void {
    const keys = this.owners.get(owner) ?? [];
    this.owners.delete(owner);
    this.cancel(owner);
    for (const key of keys) {
      const mode = this.modeOf(owner, key) as LockMode;
      if (hasCommitted) for (const other of this.owners.keys()) other.onCommitted(key, mode);
      this.reduce(owner, key, undefined);
    }
  }

  /** Leaves the locks of a transaction to expire. */
  abandon(owner: LockOwner): void {
    this.cancel(owner);
    if (this.abandoned.has(owner)) return;
    this.abandoned.set(owner, owner.process.world.nowUs + LINGER_US);
  }

  nodeDied(): void {
    for (const owner of this.owners.keys()) if (!owner.process.alive) this.abandon(owner);
  }

  /** Releases the locks of abandoned transactions whose time has come. */
  expire(nowUs: number): void {
    for (const [owner, untilUs] of this.abandoned) {
      if (untilUs > nowUs) return;
      this.abandoned.delete(owner);
      this.end(owner, true);
    }
  }

  private grantWaiting(key: string): void {
    const { holders, queue } = this.locks.get(key) as RowLock;
    for (const request of [...queue]) {
      if (this.blockersOf(request).length > 0) continue;
      this.dequeue(request);
      if (holders.get(request.owner) !== 'exclusive') holders.set(request.owner, request.mode);
      this.owners.get(request.owner)?.add(key);
      request.state = 'granted';
      request.wake();
    }
    if (holders.size === 0) this.locks.delete(key);
  }

  private dequeue(request: LockRequest): void {
    this.waiting.delete(request.owner);
    removeFrom((this.locks.get(request.key) as RowLock).queue, request);
  }

  /** The holders of conflicting locks, and the owners of earlier conflicting requests. */
  private blockersOf({ owner, key, mode }: Omit<LockRequest, 'state' | 'wake'>): LockOwner[] {
    const lock = this.locks.get(key);
    const held = lock?.holders.get(owner);
    if (lock === undefined || held === 'exclusive' || held === mode) return [];
    const blockers: LockOwner[] = [];
    for (const [holder, its] of lock.holders) {
      if (holder !== owner && !areCompatible(its, mode)) blockers.push(holder);
    }
    // The queue is waiting for this holder, so it may go first.
    if (held !== undefined) return blockers;
    for (const earlier of lock.queue) {
      if (earlier.owner === owner) break;
      if (!areCompatible(earlier.mode, mode)) blockers.push(earlier.owner);
    }
    return blockers;
  }

  /** The requests of a cycle of waits through `start`, its own first. */
  private cycleFrom(start: LockOwner): LockRequest[] | undefined {
    const visited = new Set<LockOwner>();
    const search = (owner: LockOwner): LockRequest[] | undefined => {
      const request = this.waiting.get(owner);
      if (request === undefined || visited.has(owner)) return undefined;
      visited.add(owner);
      for (const blocker of this.blockersOf(request)) {
        const rest = blocker === start ? [] : search(blocker);
        if (rest !== undefined) return [request, ...rest];
      }
      return undefined;
    };
    return search(start);
  }
}
