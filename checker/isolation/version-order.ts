import { cached } from '../../base/cached.ts';
import type { AnomalyLog } from '../recorded/anomaly.ts';
import {
  Components,
  Digraph,
  Edges,
  mayBeCommitted,
  REAL_TIME,
  type VersionOrder,
} from './digraph.ts';
import type { Transactions } from './transactions.ts';

/** The position of each value in the list of its key, according to the longest read. */
export interface ListPositions extends Pick<VersionOrder, 'position'> {
  readonly repetitions: { readonly version: number; readonly reader: number }[];
  versionsOf(key: number): Int32Array;
}

/** The version order of lists, with the position of each value and the duplicates. */
export type ListOrder = ListPositions & VersionOrder;

/** The input of a check: the accesses, the previous access to the same key, and the log. */
export interface CheckContext {
  readonly data: Transactions;
  readonly previous: Int32Array;
  readonly log: AnomalyLog;
  readonly lists: ListOrder | undefined;
}

export function positionValues({ versions, longest }: Transactions): ListPositions {
  const keys = versions.keyCount;
  const lists = Array.from({ length: keys }, (_, key) => longest.listOf(key));
  for (let key = 0; key < keys; key++) versions.initialOf(key);
  const position = new Int32Array(versions.count).fill(-1);
  const repetitions: ListPositions['repetitions'] = [];
  for (const [key, list] of lists.entries()) {
    for (let i = 0; i < list.length; i++) {
      const version = list[i] as number;
      if (position[version] === -1) position[version] = i;
      else repetitions.push({ version, reader: longest.reader.at(key) });
    }
  }
  return { position, repetitions, versionsOf: (key) => lists[key] as Int32Array };
}

/**
 * The version order of a key is its longest read. Values that were appended and never read follow
 * it in an unknown order.
 */
export function orderLists(data: Transactions, positions: ListPositions): ListOrder {
  const { versions } = data;
  const { writer } = versions;
  const unread = unreadByKey(data, positions.position);
  const edges = new Edges();
  for (let key = 0; key < versions.keyCount; key++) {
    // Incompatible reads give no common order.
    if (data.disagreeingKeys.has(key)) continue;
    const list = positions.versionsOf(key);
    const late = unread.get(key) ?? [];
    // Link each version to the next one that another, possibly committed, transaction wrote.
    let next = -1;
    let nextByAnother = -1;
    for (let i = list.length - 1; i >= -1; i--) {
      const version = i < 0 ? versions.initialOf(key) : (list[i] as number);
      const own = writer.at(version);
      const successor = next >= 0 && writer.at(next) === own ? nextByAnother : next;
      if (successor >= 0) edges.add(version, successor, 0);
      else for (const other of late) if (writer.at(other) !== own) edges.add(version, other, 0);
      if (!mayBeCommitted(data, version)) continue;
      nextByAnother = successor;
      next = version;
    }
  }
  return { ...positions, successors: new Digraph(versions.count, edges) };
}

/** At most this many unread appends of a key are linked: all of its appends may be unread. */
const UNREAD_KEPT = 32;

function unreadByKey(data: Transactions, position: Int32Array): Map<number, number[]> {
  const { versions } = data;
  const unread = new Map<number, number[]>();
  for (let version = 0; version < versions.count; version++) {
    if (position[version] !== -1 || !mayBeCommitted(data, version)) continue;
    const list = cached(unread, versions.keyOfVersion(version), () => []);
    if (list.length < UNREAD_KEPT) list.push(version);
  }
  return unread;
}

/**
 * Infers the version order of registers, whose values do not reveal their predecessors:
 *
 * - The initial version precedes all others.
 * - The version that a transaction reads precedes the one that it then writes.
 * - Versions accessed before a transaction was invoked precede those that it writes. Cycles that
 *   need this rule count only against real-time models.
 *
 * If the first two rules contradict each other for a key, that is an anomaly, and nothing more is
 * inferred for the key.
 */
export function orderRegisters({ data, previous, log }: CheckContext): VersionOrder {
  const { versions, version, isWrite } = data;
  for (let key = 0; key < versions.keyCount; key++) versions.initialOf(key);
  const edges = new Edges();
  for (let each = 0; each < versions.count; each++) {
    if (versions.isInitial(each) || !mayBeCommitted(data, each)) continue;
    edges.add(versions.initialOf(versions.keyOfVersion(each)), each, 0);
  }
  data.eachAccess((access) => {
    const before = previous[access] as number;
    if (isWrite.at(access) === 0 || before < 0 || isWrite.at(before) === 1) return;
    const [read, written] = [version.at(before), version.at(access)];
    if (read !== written && !versions.isInitial(read)) edges.add(read, written, 0);
  });
  const cyclic = cyclicKeys(data, new Digraph(versions.count, edges), log);
  addRealTimeOrder(data, edges);
  const sound = new Edges();
  for (let edge = 0; edge < edges.from.length; edge++) {
    const from = edges.from.at(edge);
    if (cyclic.has(versions.keyOfVersion(from))) continue;
    sound.add(from, edges.to.at(edge), edges.kind.at(edge));
  }
  const position = new Int32Array(versions.count).fill(-1);
  return { successors: new Digraph(versions.count, sound), position };
}

function cyclicKeys(data: Transactions, order: Digraph, log: AnomalyLog): ReadonlySet<number> {
  const cyclic = new Set<number>();
  const components = new Components(order, { reasons: 0, nonadjacent: false });
  if (components.count === 0) return cyclic;
  const { versions } = data;
  for (const [version, component] of components.component.entries()) {
    const key = versions.keyOfVersion(version);
    if (component <= 0 || cyclic.has(key)) continue;
    cyclic.add(key);
    const members = [...components.component.keys()].filter(
      (other) => components.component[other] === component,
    );
    const values = members.slice(0, 4).map((member) => versions.valueText(member));
    const writers = members.map((member) => versions.writer.at(member)).filter((w) => w >= 0);
    log.add('cyclic-versions', writers.slice(0, 4), () => {
      const text = `the values ${values.join(', ')} of key ${versions.keyText(key)}`;
      return `the reads and writes imply a cyclic order of ${text}`;
    });
  }
  return cyclic;
}

/** At most this many versions of a key are remembered as the latest: more are from stale reads. */
const FRONTIER = 16;

function addRealTimeOrder(data: Transactions, edges: Edges): void {
  const { operations, versions, first, limit, isWrite, key, version: accessed } = data;
  const frontier = new Map<number, { readonly version: number; readonly completedAt: number }[]>();
  operations.inTimeOrder({
    begin(transaction) {
      if (!operations.isOk(transaction)) return;
      for (let access = first.at(transaction); access < limit.at(transaction); access++) {
        if (isWrite.at(access) === 0) continue;
        const written = accessed.at(access);
        for (const { version } of frontier.get(key.at(access)) ?? []) {
          if (version !== written) edges.add(version, written, REAL_TIME);
        }
      }
    },
    // The versions that it read or wrote join the latest of each key; a write replaces older ones.
    end(transaction) {
      const completedAt = operations.completedAt.at(transaction);
      const invokedAt = operations.invokedAt.at(transaction);
      for (let access = first.at(transaction); access < limit.at(transaction); access++) {
        const version = accessed.at(access);
        if (versions.isInitial(version)) continue;
        const wrote = isWrite.at(access) === 1;
        const latest = (frontier.get(key.at(access)) ?? []).filter(
          (other) => other.version !== version && !(wrote && other.completedAt < invokedAt),
        );
        frontier.set(key.at(access), [...latest.slice(1 - FRONTIER), { version, completedAt }]);
      }
    },
  });
}
