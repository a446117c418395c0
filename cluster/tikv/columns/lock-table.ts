import type { Lock } from '../../mvcc/records.ts';
import type { Bound, Key } from '../../shared/key.ts';
import { KeyMap } from '../../shared/key-map.ts';

/** Up to this many locks, a linear search is cheaper than an index. */
const FEW = 48;

/**
 * The lock column family of one store, or locks that are only in memory. In spaces that have been
 * scanned, locks that can block a reader (puts and deletes) are also indexed by their first key
 * value, because most scans fix it: they read the entries of one account. Most spaces are never
 * scanned on most stores, such as indexes and regions whose leader is elsewhere.
 */
export class LockTable {
  private readonly byKey = new KeyMap<Lock>();
  /** By the id of a space that has been scanned. */
  private blocking: Map<number, Map<Lead, Lock[]>> | undefined = undefined;
  /** By the id of a space that a check has listed. Checks must not rely on `blocking`. */
  private listed: Map<number, KeyMap<Lock>> | undefined = undefined;

  /** How many locks there are. */
  get size(): number {
    return this.byKey.size;
  }

  get(key: Key): Lock | undefined {
    return this.byKey.get(key);
  }

  /** Sets or replaces a key's lock. */
  put(lock: Lock): void {
    const old = this.byKey.set(lock.key, lock);
    this.listed?.get(lock.key.space.id)?.set(lock.key, lock);
    const byLead = this.blocking?.get(lock.key.space.id);
    if (byLead === undefined) return;
    if (old !== undefined && blocks(old)) unblock(byLead, old);
    if (blocks(lock)) block(byLead, lock);
  }

  /** Removes a key's lock and returns it. */
  delete(key: Key): Lock | undefined {
    const lock = this.byKey.delete(key);
    this.listed?.get(key.space.id)?.delete(key);
    if (lock === undefined || !blocks(lock)) return lock;
    const byLead = this.blocking?.get(key.space.id);
    if (byLead !== undefined) unblock(byLead, lock);
    return lock;
  }

  /** The first lock of a space in `[start, end)` that blocks a reader at `readTs`. */
  firstBlocking(
    space: number,
    start: Bound,
    end: Bound,
    readTs: number,
    bypass: readonly number[],
  ): Lock | undefined {
    if (this.byKey.size === 0) return undefined;
    let first: Lock | undefined;
    for (const lock of this.near(space, start, end)) {
      if (lock.key.space.id !== space || !blocks(lock)) continue;
      if (lock.startTs > readTs || lock.minCommitTs > readTs) continue;
      const { encoded } = lock.key;
      if (encoded < start.encoded || encoded >= end.encoded) continue;
      if (first !== undefined && first.key.encoded < encoded) continue;
      if (!bypass.includes(lock.startTs)) first = lock;
    }
    return first;
  }

  /** Locks of one transaction with keys in `[start, end)`; `end` '' is no bound. */
  ofTransaction(startTs: number, start: string, end: string): Lock[] {
    return this.inRange(start, end).filter((lock) => lock.startTs === startTs);
  }

  /** Locks with keys in `[start, end)`, in order of acquisition; `end` '' is no bound. */
  inRange(start: string, end: string): Lock[] {
    return this.byKey.values(
      ({ key }) => key.encoded >= start && (end === '' || key.encoded < end),
    );
  }

  /** Locks of one space. Most leftover locks are on indexes that nobody reads. */
  inSpace(space: number): Lock[] {
    if (this.byKey.size <= FEW) this.listed = undefined;
    else this.listed ??= new Map();
    const known = this.listed?.get(space);
    if (known !== undefined) return known.values();
    const locks = this.byKey.values((lock) => lock.key.space.id === space);
    this.listed?.set(space, keyMapOf(locks));
    return locks;
  }

  /** A superset of the locks that may block a scan. */
  private near(space: number, start: Bound, end: Bound): readonly Lock[] {
    if (this.byKey.size <= FEW) {
      this.blocking = undefined;
      return this.byKey.values();
    }
    const byLead = this.blocking?.get(space) ?? this.index(space);
    const lead = leadOf(start);
    if (lead !== undefined && lead === leadOf(end)) return byLead.get(lead) ?? [];
    return [...byLead.values()].flat();
  }

  private index(space: number): Map<Lead, Lock[]> {
    const byLead = new Map<Lead, Lock[]>();
    this.blocking ??= new Map();
    this.blocking.set(space, byLead);
    for (const lock of this.byKey.values()) {
      if (lock.key.space.id === space && blocks(lock)) block(byLead, lock);
    }
    return byLead;
  }
}

function keyMapOf(locks: readonly Lock[]): KeyMap<Lock> {
  const byKey = new KeyMap<Lock>();
  for (const lock of locks) byKey.set(lock.key, lock);
  return byKey;
}

function block(byLead: Map<Lead, Lock[]>, lock: Lock): void {
  const lead = leadOf(lock.key) as Lead;
  const locks = byLead.get(lead);
  if (locks === undefined) byLead.set(lead, [lock]);
  else locks.push(lock);
}

function unblock(byLead: Map<Lead, Lock[]>, lock: Lock): void {
  const lead = leadOf(lock.key) as Lead;
  const locks = byLead.get(lead) as Lock[];
  const last = locks.pop() as Lock;
  if (locks.length === 0) byLead.delete(lead);
  else if (last !== lock) locks[locks.indexOf(lock)] = last;
}

/** The first value of a key, in a form that a `Map` finds quickly; large integers may collide. */
type Lead = number | string | null;

function leadOf({ values }: Bound): Lead | undefined {
  const [lead] = values;
  return typeof lead === 'bigint' ? Number(lead) : lead;
}

function blocks(lock: Lock): boolean {
  return lock.type === 'put' || lock.type === 'delete';
}
