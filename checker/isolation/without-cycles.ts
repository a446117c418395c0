/** Anomalies that one or two transactions prove without a dependency cycle. */

import { FAIL } from '../recorded/operations.ts';
import type { Digraph, VersionOrder } from './digraph.ts';
import type { Transactions } from './transactions.ts';
import type { CheckContext } from './version-order.ts';

/**
 * Checks that each transaction reads what it last read or wrote (`internal`), and nothing that it
 * writes later (`future-read`).
 */
export function checkOwnAccesses(
  { data, previous, log }: CheckContext,
  { position }: VersionOrder,
): void {
  const { isWrite, version, versions, key } = data;
  data.eachAccess((access, transaction) => {
    const before = previous[access] as number;
    if (before < 0) return;
    const now = version.at(access);
    const then = version.at(before);
    const wrote = isWrite.at(before) === 1;
    const add = (anomaly: string, why: string): void =>
      log.add(anomaly, [transaction], (name) => ({
        text: `${name} read ${versions.nameOf(now)}, ${why}`,
        keys: [versions.keyText(key.at(access))],
        ...(now !== then && { values: [versions.valueText(then), versions.valueText(now)] }),
      }));
    if (isWrite.at(access) === 1) {
      if (!wrote && contains(position, then, now)) add('future-read', 'before writing it');
    } else if (now !== then) {
      const own = `${wrote ? 'written' : 'read'} ${versions.valueText(then)}`;
      add('internal', `although it had ${own}`);
    } else if (!isContiguous(data, position, previous, access)) {
      add('internal', 'after foreign values that its earlier read lacked');
    }
  });
}

/** Whether the list version `read` includes `written`. */
function contains(position: Int32Array, read: number, written: number): boolean {
  const at = position[written] as number;
  return read === written || (at >= 0 && (position[read] as number) >= at);
}

/** Whether the transaction's own appends before a read are adjacent in the list. */
function isContiguous(
  { isWrite, version, model }: Transactions,
  position: Int32Array,
  previous: Int32Array,
  read: number,
): boolean {
  if (model === 'registers') return true;
  let access = previous[read] as number;
  while (isWrite.at(access) === 1) {
    const before = previous[access] as number;
    if (before < 0) return true;
    const here = position[version.at(access)] as number;
    if (here >= 0 && here !== (position[version.at(before)] as number) + 1) return false;
    access = before;
  }
  return true;
}

/**
 * Checks reads of other transactions' writes for aborted reads (`G1a`), intermediate reads (`G1b`)
 * and values without a writer (`garbage-read`). A read of a list observes all of its values.
 *
 * @param hasStart whether the history is complete, so that every writer must be in it
 */
export function checkForeignReads(context: CheckContext, hasStart: boolean): void {
  const { data, previous, log, lists } = context;
  const { versions, operations, version, isWrite, key } = data;
  const isIntermediate = intermediateVersions(data, previous);
  const writerOf = (of: number): number => versions.writer.at(of);
  const hasFailed = (of: number): boolean =>
    writerOf(of) >= 0 && operations.outcome.at(writerOf(of)) === FAIL;
  /** For the list of each key, the first version that matches; -1 if none does. */
  const firstOfEachKey = (is: (version: number) => boolean): Int32Array =>
    new Int32Array(versions.keyCount).map((_, of) => lists?.versionsOf(of).find(is) ?? -1);
  const aborted = firstOfEachKey(hasFailed);
  const unwritten = firstOfEachKey((of) => writerOf(of) < 0);
  checkUpdates(context, aborted);
  /** The suspect version if the list version `read` includes it; otherwise `read`. */
  const shown = (suspect: number, read: number): number => {
    if (suspect < 0 || lists === undefined) return read;
    return (lists.position[suspect] as number) <= (lists.position[read] as number) ? suspect : read;
  };
  data.eachAccess((access, reader) => {
    const read = version.at(access);
    if (isWrite.at(access) === 1 || versions.isInitial(read)) return;
    const add = (anomaly: string, of: number, why: string): void =>
      log.add(anomaly, [writerOf(of), reader], (writer, name) => {
        const text = `${name} read ${versions.nameOf(of)}, which ${writer} ${why}`;
        return { text, keys: [versions.keyText(key.at(access))] };
      });
    const failed = shown(aborted[key.at(access)] as number, read);
    if (hasFailed(failed)) add('G1a', failed, 'wrote but did not commit');
    const garbage = shown(unwritten[key.at(access)] as number, read);
    if (hasStart && writerOf(garbage) < 0) {
      const explain = (name: string): string =>
        `${name} read ${versions.nameOf(garbage)}, which no operation wrote`;
      log.add('garbage-read', [reader], explain);
    }
    if (isIntermediate[read] === 1 && writerOf(read) !== reader) {
      add('G1b', read, 'overwrote before it committed');
    }
  });
}

/** Finds committed appends that follow an aborted one. */
function checkUpdates({ data, lists, log }: CheckContext, aborted: Int32Array): void {
  const { versions, operations } = data;
  for (const [key, failed] of aborted.entries()) {
    if (failed < 0 || lists === undefined) continue;
    for (const version of lists.versionsOf(key).subarray(lists.position[failed])) {
      const writer = versions.writer.at(version);
      if (writer < 0 || !operations.isOk(writer)) continue;
      log.add('dirty-update', [versions.writer.at(failed), writer], (one, other) => {
        const where = `${versions.keyText(key)} after ${versions.valueText(failed)}`;
        return `${other} appended to key ${where}, which ${one} wrote but did not commit`;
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
 * Finds two transactions that read the same version of a key and then both wrote the key. This
 * needs no version order.
 */
export function checkLostUpdates({ data, previous, log }: CheckContext): void {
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
        const name = versions.keyText(key.at(access));
        const what = `${versions.valueText(read)} of key ${name}`;
        return { text: `${one} and ${two} both read ${what} and then overwrote it`, keys: [name] };
      });
    }
  });
}

/**
 * Checks each key separately against real time: a transaction must not access a version after
 * another one has observed a later version and completed. Serializability allows that; per-key
 * linearizability does not.
 */
export function checkStaleKeys({ data, log }: CheckContext, { successors }: VersionOrder): void {
  const { operations, versions, version: accessed } = data;
  const seenBy = firstObservers(data);
  const completedAt = (transaction: number): number =>
    transaction < 0 ? Number.POSITIVE_INFINITY : operations.completedAt.at(transaction);
  const earlier = (one: number, other: number): number =>
    completedAt(other) < completedAt(one) ? other : one;
  /** For each version, the first transaction to complete that observed a later one. */
  const supersededBy = new Int32Array(versions.count).fill(-1);
  for (const version of laterFirst(successors)) {
    const end = successors.starts[version + 1] as number;
    for (let edge = successors.starts[version] as number; edge < end; edge++) {
      const next = successors.targets[edge] as number;
      const superseder = earlier(seenBy[next] as number, supersededBy[next] as number);
      supersededBy[version] = earlier(supersededBy[version] as number, superseder);
    }
  }
  let latest = -1;
  data.eachAccess((access, transaction) => {
    const version = accessed.at(access);
    if (version < 0 || transaction === latest) return;
    let superseder = supersededBy[version] as number;
    // A version cannot be observed before it is written.
    if (data.isWrite.at(access) === 1) superseder = earlier(superseder, seenBy[version] as number);
    if (completedAt(superseder) >= operations.invokedAt.at(transaction)) return;
    latest = transaction;
    log.add('stale-key', [transaction, superseder], (late, early) => {
      const key = versions.keyText(data.key.at(access));
      const text = `${late} precedes ${early} on key ${key}, but was invoked after it completed`;
      return { text, keys: [key] };
    });
  });
}

/** For each version, the first transaction to complete that accessed it; -1 if none did. */
function firstObservers({ operations, versions, version, first, limit }: Transactions): Int32Array {
  const seenBy = new Int32Array(versions.count).fill(-1);
  const { completed } = operations;
  for (let i = completed.length - 1; i >= 0; i--) {
    const transaction = completed.at(i);
    for (let access = first.at(transaction); access < limit.at(transaction); access++) {
      if (version.at(access) >= 0) seenBy[version.at(access)] = transaction;
    }
  }
  return seenBy;
}

/** The vertices in reverse topological order, without those on cycles. */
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
