/** Places a further read among the writes of its own transaction and of others. */
import {
  compareRead,
  dueTsOf,
  isWithin,
  type ReadAt,
  versionsDuring,
  visibleWrites,
} from './reads.ts';
import {
  type FurtherRead,
  isWrite,
  type KeyModel,
  type SeenKey,
  type TimedTransaction,
} from './transaction.ts';
import type { RecentWrites } from './versions.ts';

export type ResultFlaw = NonNullable<FurtherRead['flaw']> | 'duplicate row' | 'mixed snapshots';

interface PlacedRead extends ReadAt {
  readonly mayBeDoubled: boolean;
}

/** One for each key, with the lowest timestamp that it can have had. Returned rows come first. */
export function keyReadsOf(
  model: KeyModel,
  versions: RecentWrites,
  reader: TimedTransaction,
  query: FurtherRead,
): PlacedRead[] {
  const { startTs = 0n, commitTs } = reader;
  const all = [...query.found, ...query.absent];
  const sentAt = reader.startTs === undefined ? reader.invokedAt : query.sentAtUs;
  let dueTs = startTs;
  for (const ts of all.map(({ key }) => dueTsOf(sentAt, versions.of(key))))
    if (ts > dueTs) dueTs = ts;
  // TiDB answers from its cache of locked rows, and only a commit proves that no lock was lost.
  const isFresh =
    reader.startTs === undefined ||
    query.kind === 'statement' ||
    (query.kind === 'locked' && commitTs !== undefined);
  return all.map((seen, position) => {
    // A scan locks only the rows that it returns.
    const kind =
      query.kind === 'locked' && position >= query.found.length ? 'statement' : query.kind;
    const own = ownWrites(model, reader, query, seen);
    const read = { ...seen, kind, path: query.path };
    const ts = isFresh && own.length === 0 ? dueTs : startTs;
    return besideOwnWrite(model, { reader, read, history: versions.of(seen.key), own, ts, query });
  });
}

function ownWrites(
  { holds }: KeyModel,
  { accesses }: TimedTransaction,
  { written }: FurtherRead,
  seen: SeenKey,
): ReadAt['own'] {
  const writes = accesses.filter(isWrite).filter(({ key }) => key === seen.key);
  const values = written.filter((key) => key === seen.key).map((_, at) => writes[at]?.value);
  return holds === 'set' ? values.filter((value) => isWithin(seen, value)) : values;
}

/**
 * A pessimistic write acts on the latest version, which need not be the one that a query reads.
 * TiDB then shows that other version in two cases: instead of a write that changed nothing, and
 * beside one to a row that has got another row id in between.
 */
function besideOwnWrite(model: KeyModel, at: ReadAt): PlacedRead {
  const { reader, read, own } = at;
  const isSnapshot = read.kind === 'snapshot';
  if (own.length === 0 || reader.isOptimistic || (!isSnapshot && reader.commitTs !== undefined))
    return { ...at, mayBeDoubled: false };
  const { latest, possible } = visibleWrites(at);
  const unknown = possible.map(({ value, commit: { writer } }) => ({ value, writer }));
  const concurrent = [...versionsDuring(at), ...unknown];
  const isIdle = [latest, ...concurrent].some((one) => own.every((value) => value === one?.value));
  const mayBeDoubled =
    model.hasRowIds === true && concurrent.some(({ writer }) => !isSnapshot || mayReinsert(writer));
  const isOfOther = (isIdle || (mayBeDoubled && read.value !== null)) && !fitsSomeTime(model, [at]);
  return { ...at, own: isOfOther ? [] : own, mayBeDoubled };
}

/** A write without a response has not recorded its style. */
function mayReinsert({ outcome, styles = [] }: TimedTransaction): boolean {
  return outcome === 'info' || styles.includes('replace') || styles.includes('delete-insert');
}

/** What is wrong with a result as a whole, rather than with the value of one key. */
export function flawOf(
  model: KeyModel,
  { commitTs }: TimedTransaction,
  { flaw, found, kind, written }: FurtherRead,
  reads: readonly PlacedRead[],
): ResultFlaw | undefined {
  // After a lost lock, an index entry can lead to the cached version of its row.
  const mayBeCached = kind === 'locked' && commitTs === undefined && flaw === 'unwanted row';
  if (flaw !== undefined && !mayBeCached) return flaw;
  const single = reads.slice(0, found.length).filter(({ mayBeDoubled }) => !mayBeDoubled);
  if (new Set(single.map(({ read }) => `${read.key} ${read.within}`)).size < single.length)
    return 'duplicate row';
  const ofOthers = reads.filter(({ read }) => !written.includes(read.key));
  if (kind !== 'statement' || ofOthers.length < 2 || fitsSomeTime(model, ofOthers))
    return undefined;
  return ofOthers.every((at) => fitsSomeTime(model, [at])) ? 'mixed snapshots' : undefined;
}

function fitsSomeTime(model: KeyModel, reads: readonly ReadAt[]): boolean {
  const times = reads.flatMap((at) => [at.ts, ...versionsDuring(at).map((one) => one.commitTs)]);
  return times.some((ts) =>
    reads.every((at) => compareRead(model, { ...at, ts }).kind !== 'wrong'),
  );
}
