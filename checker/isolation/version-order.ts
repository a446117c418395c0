import { entryOf } from '../entry-of.ts';
import type { AnomalyLog } from '../recorded/anomaly.ts';
import { Digraph, Edges, Knots, mayStand, REAL_TIME, type VersionOrder } from './digraph.ts';
import type { Transactions } from './transactions.ts';

/** Where each value stands in the list of its key, as the longest reading tells. */
export interface ListPlaces extends Pick<VersionOrder, 'place'> {
  readonly repetitions: { readonly version: number; readonly reader: number }[];
  versionsOf(key: number): Int32Array;
}

/** The order of lists, with the place of each value and the repeated ones. */
export type ListOrder = ListPlaces & VersionOrder;

/** All that a check is given: the accesses, each with the one before it, and where to tell. */
export interface Evidence {
  readonly data: Transactions;
  readonly previous: Int32Array;
  readonly log: AnomalyLog;
  readonly lists: ListOrder | undefined;
}

export function placeValues({ versions, longest }: Transactions): ListPlaces {
  const keys = versions.keyCount;
  const lists = Array.from({ length: keys }, (_, key) => longest.listOf(key));
  for (let key = 0; key < keys; key++) versions.initialOf(key);
  const place = new Int32Array(versions.count).fill(-1);
  const repetitions: ListPlaces['repetitions'] = [];
  for (const [key, list] of lists.entries()) {
    for (let i = 0; i < list.length; i++) {
      const version = list[i] as number;
      if (place[version] === -1) place[version] = i;
      else repetitions.push({ version, reader: longest.reader.at(key) });
    }
  }
  return { place, repetitions, versionsOf: (key) => lists[key] as Int32Array };
}

/**
 * The order of each key's versions is its longest reading. Values that were appended and never read
 * came after all of that, in an unknown order.
 */
export function orderLists(data: Transactions, places: ListPlaces): ListOrder {
  const { versions } = data;
  const { writer } = versions;
  const unread = unreadByKey(data, places.place);
  const edges = new Edges();
  for (let key = 0; key < versions.keyCount; key++) {
    // Where readings disagree, the order of the longest is not that of the others.
    if (data.disagreeingKeys.has(key)) continue;
    const list = places.versionsOf(key);
    const late = unread.get(key) ?? [];
    // Each version leads to the next one that another transaction wrote and that may stand.
    let next = -1;
    let nextByAnother = -1;
    for (let i = list.length - 1; i >= -1; i--) {
      const version = i < 0 ? versions.initialOf(key) : (list[i] as number);
      const own = writer.at(version);
      const successor = next >= 0 && writer.at(next) === own ? nextByAnother : next;
      if (successor >= 0) edges.add(version, successor, 0);
      else for (const other of late) if (writer.at(other) !== own) edges.add(version, other, 0);
      if (!mayStand(data, version)) continue;
      nextByAnother = successor;
      next = version;
    }
  }
  return { ...places, successors: new Digraph(versions.count, edges) };
}

/** At most this many unread appends of a key are linked: all of its appends may be unread. */
const UNREAD_KEPT = 32;

function unreadByKey(data: Transactions, place: Int32Array): Map<number, number[]> {
  const { versions } = data;
  const unread = new Map<number, number[]>();
  for (let version = 0; version < versions.count; version++) {
    if (place[version] !== -1 || !mayStand(data, version)) continue;
    const list = entryOf(unread, versions.keyOfVersion(version), () => []);
    if (list.length < UNREAD_KEPT) list.push(version);
  }
  return unread;
}

/**
 * The order of registers has to be inferred, since a value does not tell its predecessor:
 *
 * - the initial version came before all others;
 * - the version that a transaction reads came before the one it then writes;
 * - versions read or written before another transaction began came before those that it wrote.
 *   This holds only where transactions take effect between their begin and end, so cycles that need
 *   it count against models with real time alone.
 *
 * If the first two contradict each other for a key, that is an anomaly of its own, and nothing more
 * is inferred for that key.
 */
export function orderRegisters({ data, previous, log }: Evidence): VersionOrder {
  const { versions, version, isWrite } = data;
  for (let key = 0; key < versions.keyCount; key++) versions.initialOf(key);
  const edges = new Edges();
  for (let each = 0; each < versions.count; each++) {
    if (versions.isInitial(each) || !mayStand(data, each)) continue;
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
  const place = new Int32Array(versions.count).fill(-1);
  return { successors: new Digraph(versions.count, sound), place };
}

function cyclicKeys(data: Transactions, order: Digraph, log: AnomalyLog): ReadonlySet<number> {
  const cyclic = new Set<number>();
  const knots = new Knots(order, { reasons: 0, apart: false });
  if (knots.count === 0) return cyclic;
  const { versions } = data;
  for (const [version, knot] of knots.knot.entries()) {
    const key = versions.keyOfVersion(version);
    if (knot <= 0 || cyclic.has(key)) continue;
    cyclic.add(key);
    const members = [...knots.knot.keys()].filter((other) => knots.knot[other] === knot);
    const values = members.slice(0, 4).map((member) => versions.valueText(member));
    const writers = members.map((member) => versions.writer.at(member)).filter((w) => w >= 0);
    log.add('cyclic-versions', writers.slice(0, 4), () => {
      const text = `the values ${values.join(', ')} of key ${versions.keyText(key)}`;
      return `${text} each came before the others, by what transactions read and then wrote`;
    });
  }
  return cyclic;
}

/** At most this many versions of a key are remembered as the latest: more are from stale reads. */
const FRONTIER = 16;

function addRealTimeOrder(data: Transactions, edges: Edges): void {
  const { operations, versions, first, behind, isWrite, key, version: accessed } = data;
  const frontier = new Map<number, { readonly version: number; readonly endedAt: number }[]>();
  operations.inTime({
    begin(transaction) {
      if (!operations.isOk(transaction)) return;
      for (let access = first.at(transaction); access < behind.at(transaction); access++) {
        if (isWrite.at(access) === 0) continue;
        const written = accessed.at(access);
        for (const { version } of frontier.get(key.at(access)) ?? []) {
          if (version !== written) edges.add(version, written, REAL_TIME);
        }
      }
    },
    // The versions that it read or wrote join the latest of each key; a write replaces older ones.
    end(transaction) {
      const endedAt = operations.completedAt.at(transaction);
      const beganAt = operations.invokedAt.at(transaction);
      for (let access = first.at(transaction); access < behind.at(transaction); access++) {
        const version = accessed.at(access);
        if (versions.isInitial(version)) continue;
        const wrote = isWrite.at(access) === 1;
        const latest = (frontier.get(key.at(access)) ?? []).filter(
          (other) => other.version !== version && !(wrote && other.endedAt < beganAt),
        );
        frontier.set(key.at(access), [...latest.slice(1 - FRONTIER), { version, endedAt }]);
      }
    },
  });
}
