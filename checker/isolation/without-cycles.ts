/** Anomalies that one or two transactions show by themselves, whatever the order of all others. */

import { FAIL } from '../recorded/operations.ts';
import type { Digraph, VersionOrder } from './digraph.ts';
import type { Transactions } from './transactions.ts';
import type { Evidence } from './version-order.ts';

/**
 * Whether each transaction agrees with itself: it reads the values it has read or written before
 * (`internal`), and nothing that it writes later (`future-read`).
 */
export function checkOwnAccesses({ data, previous, log }: Evidence, { place }: VersionOrder): void {
  const { isWrite, version, versions } = data;
  data.eachAccess((access, transaction) => {
    const before = previous[access] as number;
    if (before < 0) return;
    const now = version.at(access);
    const then = version.at(before);
    const wrote = isWrite.at(before) === 1;
    const add = (anomaly: string, why: string): void =>
      log.add(anomaly, [transaction], (name) => `${name} saw ${versions.nameOf(now)}, ${why}`);
    if (isWrite.at(access) === 1) {
      if (!wrote && contains(place, then, now)) add('future-read', 'before it wrote that');
    } else if (now !== then) {
      const own = `${wrote ? 'written' : 'read'} ${versions.valueText(then)}`;
      add('internal', `though it had itself ${own}`);
    } else if (!isUnbroken(data, place, previous, access)) {
      add('internal', 'behind values of others that its earlier reading had not shown');
    }
  });
}

/** Whether a reading of `read` shows `written`, too. */
function contains(place: Int32Array, read: number, written: number): boolean {
  const at = place[written] as number;
  return read === written || (at >= 0 && (place[read] as number) >= at);
}

/** Whether the transaction's own appends before a reading stand together, no other in between. */
function isUnbroken(
  { isWrite, version, model }: Transactions,
  place: Int32Array,
  previous: Int32Array,
  reading: number,
): boolean {
  if (model === 'registers') return true;
  let access = previous[reading] as number;
  while (isWrite.at(access) === 1) {
    const before = previous[access] as number;
    if (before < 0) return true;
    const here = place[version.at(access)] as number;
    if (here >= 0 && here !== (place[version.at(before)] as number) + 1) return false;
    access = before;
  }
  return true;
}

/**
 * Checks the values that transactions read of others: none of a failed one (`G1a`), none that its
 * writer went on to change (`G1b`), none without a writer (`garbage-read`). A reading of a list
 * shows all that stands before its last value.
 *
 * @param isWhole whether the history has its beginning, so that every writer must be in it
 */
export function checkForeignReads(evidence: Evidence, isWhole: boolean): void {
  const { data, previous, log, lists } = evidence;
  const { versions, operations, version, isWrite, key } = data;
  const isIntermediate = intermediateVersions(data, previous);
  const writerOf = (of: number): number => versions.writer.at(of);
  const hasFailed = (of: number): boolean =>
    writerOf(of) >= 0 && operations.outcome.at(writerOf(of)) === FAIL;
  /** By key, of lists: the first version of a kind; -1 if there is none. */
  const firstOfEachKey = (is: (version: number) => boolean): Int32Array =>
    new Int32Array(versions.keyCount).map((_, of) => lists?.versionsOf(of).find(is) ?? -1);
  const aborted = firstOfEachKey(hasFailed);
  const unwritten = firstOfEachKey((of) => writerOf(of) < 0);
  checkUpdates(evidence, aborted);
  /** The suspect version of the key, if a reading that ends in `read` shows it; else `read`. */
  const shown = (suspect: number, read: number): number => {
    if (suspect < 0 || lists === undefined) return read;
    return (lists.place[suspect] as number) <= (lists.place[read] as number) ? suspect : read;
  };
  data.eachAccess((access, reader) => {
    const read = version.at(access);
    if (isWrite.at(access) === 1 || versions.isInitial(read)) return;
    const add = (anomaly: string, of: number, why: string): void =>
      log.add(anomaly, [writerOf(of), reader], (writer, name) => {
        return `${name} saw ${versions.nameOf(of)}, which ${writer} ${why}`;
      });
    const failed = shown(aborted[key.at(access)] as number, read);
    if (hasFailed(failed)) add('G1a', failed, 'wrote, and that failed');
    const strange = shown(unwritten[key.at(access)] as number, read);
    if (isWhole && writerOf(strange) < 0) {
      const tell = (name: string): string =>
        `${name} saw ${versions.nameOf(strange)}, which no operation wrote`;
      log.add('garbage-read', [reader], tell);
    }
    if (isIntermediate[read] === 1 && writerOf(read) !== reader) {
      add('G1b', read, 'itself replaced before it ended');
    }
  });
}

/** Finds committed appends that stand behind a failed one. */
function checkUpdates({ data, lists, log }: Evidence, aborted: Int32Array): void {
  const { versions, operations } = data;
  for (const [key, failed] of aborted.entries()) {
    if (failed < 0 || lists === undefined) continue;
    for (const version of lists.versionsOf(key).subarray(lists.place[failed])) {
      const writer = versions.writer.at(version);
      if (writer < 0 || !operations.isOk(writer)) continue;
      log.add('dirty-update', [versions.writer.at(failed), writer], (one, other) => {
        const behind = `${versions.keyText(key)} behind ${versions.valueText(failed)}`;
        return `${other} appended to key ${behind}, which ${one} wrote, and that failed`;
      });
    }
  }
}

/** By version: whether its writer wrote the key again. */
function intermediateVersions(data: Transactions, previous: Int32Array): Uint8Array {
  const { isWrite, version } = data;
  const isIntermediate = new Uint8Array(data.versions.count);
  for (let access = 0; access < previous.length; access++) {
    if (isWrite.at(access) === 0) continue;
    let before = previous[access] as number;
    while (before >= 0 && isWrite.at(before) === 0) before = previous[before] as number;
    if (before >= 0) isIntermediate[version.at(before)] = 1;
  }
  return isIntermediate;
}

/**
 * Two transactions that read the same version of a key and then both replaced it: one of them did
 * not see the other's update. No order of versions is needed to see that.
 */
export function checkLostUpdates({ data, previous, log }: Evidence): void {
  const { versions, isWrite, version, key } = data;
  /** By version: the first transaction that read it and then wrote the key. */
  const updater = new Int32Array(versions.count).fill(-1);
  data.eachAccess((access, transaction) => {
    let first = -1;
    let before = isWrite.at(access) === 1 ? (previous[access] as number) : -1;
    for (; before >= 0; before = previous[before] as number) {
      if (isWrite.at(before) === 1) return;
      first = before;
    }
    if (first < 0) return;
    const read = version.at(first);
    const other = updater[read] as number;
    if (other < 0) updater[read] = transaction;
    else if (other !== transaction) {
      log.add('lost-update', [other, transaction], (one, two) => {
        const what = `${versions.valueText(read)} of key ${versions.keyText(key.at(access))}`;
        return `${one} and ${two} both read ${what} and then wrote it: one update did not see the other`;
      });
    }
  });
}

/**
 * Looks at each key by itself, as if it were the only one: a transaction that accesses a version
 * began too late if another had seen a later one and ended before. Serializable databases may do
 * that; those whose single keys are linearizable, too, do not.
 */
export function checkStaleKeys({ data, log }: Evidence, { successors }: VersionOrder): void {
  const { operations, versions, version: accessed } = data;
  const seenBy = firstToSee(data);
  const endedAt = (transaction: number): number =>
    transaction < 0 ? Number.POSITIVE_INFINITY : operations.completedAt.at(transaction);
  const earlier = (one: number, other: number): number =>
    endedAt(other) < endedAt(one) ? other : one;
  /** By version: the first transaction to end that saw a later one. */
  const passedBy = new Int32Array(versions.count).fill(-1);
  for (const version of laterFirst(successors)) {
    const end = successors.starts[version + 1] as number;
    for (let edge = successors.starts[version] as number; edge < end; edge++) {
      const next = successors.targets[edge] as number;
      const passer = earlier(seenBy[next] as number, passedBy[next] as number);
      passedBy[version] = earlier(passedBy[version] as number, passer);
    }
  }
  let latest = -1;
  data.eachAccess((access, transaction) => {
    const version = accessed.at(access);
    if (version < 0 || transaction === latest) return;
    let passer = passedBy[version] as number;
    // A version is seen once it is written, not before.
    if (data.isWrite.at(access) === 1) passer = earlier(passer, seenBy[version] as number);
    if (endedAt(passer) >= operations.invokedAt.at(transaction)) return;
    latest = transaction;
    log.add('stale-key', [transaction, passer], (late, early) => {
      const key = versions.keyText(data.key.at(access));
      return `${late} comes before ${early} in the order of key ${key}, but began after it had ended`;
    });
  });
}

/** By version: the first transaction to end that read or wrote it; -1 if none did. */
function firstToSee({ operations, versions, version, first, behind }: Transactions): Int32Array {
  const seenBy = new Int32Array(versions.count).fill(-1);
  const { completed } = operations;
  for (let i = completed.length - 1; i >= 0; i--) {
    const transaction = completed.at(i);
    for (let access = first.at(transaction); access < behind.at(transaction); access++) {
      if (version.at(access) >= 0) seenBy[version.at(access)] = transaction;
    }
  }
  return seenBy;
}

/** The vertices of a graph, each behind all that it leads to; those on cycles are left out. */
function laterFirst({ size, starts, targets }: Digraph): Int32Array {
  const waiting = new Int32Array(size);
  for (const target of targets) waiting[target] = (waiting[target] as number) + 1;
  const order = new Int32Array(size);
  let count = 0;
  for (let vertex = 0; vertex < size; vertex++) if (waiting[vertex] === 0) order[count++] = vertex;
  for (let i = 0; i < count; i++) {
    const vertex = order[i] as number;
    for (let edge = starts[vertex] as number; edge < (starts[vertex + 1] as number); edge++) {
      const target = targets[edge] as number;
      waiting[target] = (waiting[target] as number) - 1;
      if (waiting[target] === 0) order[count++] = target;
    }
  }
  return order.subarray(0, count).reverse();
}
