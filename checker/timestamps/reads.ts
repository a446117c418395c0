/** Compares one read with the versions of its key. */
import {
  type Cell,
  type FurtherRead,
  type KeyModel,
  type KeyRead,
  NEVER,
  type SeenKey,
  type TimedTransaction,
} from './transaction.ts';
import {
  countUpTo,
  isHiddenBy,
  type KeyHistory,
  type KeyVersion,
  type UnknownCommit,
  type UnknownWrite,
} from './versions.ts';

export interface ReadAt {
  readonly reader: TimedTransaction;
  readonly read: KeyRead;
  readonly history: KeyHistory;
  /** What the reader has written to the key before. */
  readonly own: readonly (Cell | undefined)[];
  readonly ts: bigint;
  /** Its query, if that is a further read. */
  readonly query?: FurtherRead | undefined;
}

/** What a read shows of a transaction with an unknown commit_ts. */
export interface Sighting {
  readonly commit: UnknownCommit;
  readonly isPresent: boolean;
}

export interface WrongRead {
  readonly kind: 'wrong';
  readonly expected: KeyRead['value'] | undefined;
  /** The write that it should have returned. */
  readonly missed?: KeyVersion | undefined;
  /** The value or element that it should not have returned. */
  readonly extra?: Cell | undefined;
}

export type ReadResult =
  | WrongRead
  | { readonly kind: 'right' | 'unchecked'; readonly sightings: readonly Sighting[] };

const RIGHT: ReadResult = { kind: 'right', sightings: [] };
const UNCHECKED: ReadResult = { kind: 'unchecked', sightings: [] };

export function compareRead(model: KeyModel, at: ReadAt): ReadResult {
  // An increment that has failed does not tell its result.
  if (at.own.includes(undefined)) return UNCHECKED;
  if (at.read.within) return comparePresence(model, at);
  return model.holds === 'register' ? compareRegister(model, at) : compareElements(model, at);
}

export function isWithin({ within = [] }: SeenKey, value: Cell | undefined): boolean {
  const [least = -Infinity, most = Infinity] = within;
  return value !== null && !(Number(value) < least || Number(value) > most);
}

function comparePresence(model: KeyModel, at: ReadAt): ReadResult {
  const { read, own } = at;
  const fits = (value: Cell | undefined): boolean =>
    value === undefined || isWithin(read, value) === (read.value !== null);
  if (own.length > 0) return fits(own.at(-1)) ? RIGHT : { kind: 'wrong', expected: own.at(-1) };
  const history = { ...at.history };
  // The elements of a set are separate rows.
  if (model.holds === 'set') {
    history.versions = history.versions.filter(({ value }) => isWithin(read, value));
    history.unknown = history.unknown.filter(({ value }) => isWithin(read, value));
  }
  const { latest, possible } = visibleWrites({ ...at, history });
  if (isTooOld(at, latest) || (latest === undefined && history.hasOlder !== 'no')) return UNCHECKED;
  const expected = latest ? latest.value : (history.base ?? model.initial(read.key));
  const isRight = fits(expected) || possible.some(({ value }) => fits(value));
  return isRight ? RIGHT : { kind: 'wrong', expected, missed: latest };
}

function compareRegister(model: KeyModel, at: ReadAt): ReadResult {
  const { read, history, own } = at;
  const { versions, unknown } = history;
  const observed = read.value as Cell;
  if (own.length > 0)
    return own.at(-1) === observed ? RIGHT : { kind: 'wrong', expected: own.at(-1) };
  const { latest, possible } = visibleWrites(at);
  if (isTooOld(at, latest)) return UNCHECKED;
  const initial = latest === undefined ? (history.base ?? model.initial(read.key)) : undefined;
  const isInitial = latest === undefined && (history.hasOlder === 'no' || observed === initial);
  const expected = isInitial ? initial : latest?.value;
  if (expected === observed && unknown.length === 0) return RIGHT;
  if (expected === undefined) {
    // The right value is unknown, so only one that belongs to another write can be shown wrong.
    const isOfOtherWrite = [...versions, ...unknown].some(({ value }) => value === observed);
    if (model.repeatsValues || !isOfOtherWrite) return UNCHECKED;
  }
  // An increment with an unknown outcome has no value, and may be the source of any higher one.
  const isIncreased = typeof expected !== 'number' || Number(observed) > expected;
  const sources = possible.filter(({ value }) =>
    value === undefined ? isIncreased : value === observed,
  );
  // With several possible sources, the read is right but shows the outcome of none.
  if (sources.length + (expected === observed ? 1 : 0) > 1) return RIGHT;
  const [source] = sources;
  if (source) return { kind: 'right', sightings: [{ commit: source.commit, isPresent: true }] };
  if (expected !== observed) return { kind: 'wrong', expected, missed: latest, extra: observed };
  // The others may have been overwritten.
  const absent = possible.filter(({ commit }) => commit.absentAt.ts >= (latest?.commitTs ?? 0n));
  return { kind: 'right', sightings: absent.map(({ commit }) => ({ commit, isPresent: false })) };
}

type KeyAt = Pick<ReadAt, 'reader' | 'history' | 'ts'>;

interface VisibleWrites {
  /** The latest write that has certainly committed by then. */
  readonly latest: KeyVersion | undefined;
  /** Those without a commit_ts that may have overwritten it. */
  readonly possible: readonly UnknownWrite[];
}

export function visibleWrites({ reader, history, ts }: KeyAt): VisibleWrites {
  const { versions, unknown } = history;
  let latest = versions[countUpTo(versions, ts) - 1];
  if (unknown.length === 0) return { latest, possible: unknown };
  // Whatever has committed up to this timestamp is overwritten.
  let floorTs = latest?.commitTs ?? 0n;
  for (const { commit, value } of unknown) {
    const { startTs = 0n, maxCommitTs = NEVER } = commit.writer;
    if (maxCommitTs > ts || startTs < floorTs || commit.writer === reader) continue;
    latest = { commitTs: maxCommitTs, value, writer: commit.writer };
    floorTs = startTs;
  }
  const possible = unknown.filter((write) => {
    const { writer } = write.commit;
    if (writer === latest?.writer || (writer.maxCommitTs ?? NEVER) <= floorTs) return false;
    return mayPrecede(write.commit, reader) && !(latest && isHiddenBy(latest.writer, write));
  });
  return { latest, possible };
}

/** Whether the write that it should return may have been forgotten. */
export function isTooOld({ history, ts }: KeyAt, latest: KeyVersion | undefined): boolean {
  return ts < (history.knownFromTs ?? 0n) || (latest === undefined && history.hasOlder === 'yes');
}

/** The versions after `ts` that a statement of the reader can have seen. */
export function versionsDuring({ reader, history: { versions }, ts }: KeyAt): KeyVersion[] {
  const during: KeyVersion[] = [];
  const end = countUpTo(versions, lockedTsOf(reader));
  for (let at = countUpTo(versions, ts); at < end; at++) {
    const version = versions[at];
    if (version === undefined || version.writer.invokedAt > reader.completedAt) break;
    during.push(version);
  }
  return during;
}

export function lockedTsOf({
  maxCommitTs = NEVER,
  commitTs = maxCommitTs,
}: TimedTransaction): bigint {
  return commitTs - 1n;
}

function compareElements(model: KeyModel, { reader, read, history, own, ts }: ReadAt): ReadResult {
  const { versions, unknown, hasOlder } = history;
  const all = read.value as readonly Cell[];
  const visible = versions.slice(0, countUpTo(versions, ts));
  if (isTooOld({ reader, history, ts }, visible.at(-1))) return UNCHECKED;
  const expected = [...visible.map(({ value }) => value), ...own] as Cell[];
  const possible = unknown.filter(({ commit }) => mayPrecede(commit, reader));
  let observed = all;
  if (hasOlder !== 'no') {
    const remembered = new Set([...versions.map(({ value }) => value), ...own]);
    observed = all.filter((element) => remembered.has(element));
  } else if (possible.length > 0) {
    const optional = new Set(possible.map(({ value }) => value));
    observed = all.filter((element) => !optional.has(element));
  }
  const isEqual =
    observed.length === expected.length && observed.every((one, at) => one === expected[at]);
  if (isEqual && possible.length === 0) return RIGHT;
  const [present, due] = [new Set<unknown>(all), new Set(expected)];
  const missed = visible.find(({ value }) => !present.has(value));
  const extra = observed.find((element) => !due.has(element));
  const isRight = model.holds === 'set' ? missed === undefined && extra === undefined : isEqual;
  if (!isRight) return { kind: 'wrong', expected, missed, extra };
  const sightings = possible.map(({ commit, value }) => ({
    commit,
    isPresent: present.has(value),
  }));
  return { kind: 'right', sightings };
}

function mayPrecede({ writer }: UnknownCommit, reader: TimedTransaction): boolean {
  return writer !== reader && writer.invokedAt <= reader.completedAt;
}

/** A statement without a timestamp sees at least the writes that were acknowledged before it. */
export function dueTsOf(sentAt: number, { versions, unknown }: KeyHistory): bigint {
  let dueTs = versions.findLast(({ writer }) => writer.completedAt < sentAt)?.commitTs ?? 0n;
  for (const { commit } of unknown) {
    const { completedAt, maxCommitTs = 0n } = commit.writer;
    if (completedAt < sentAt && maxCommitTs > dueTs) dueTs = maxCommitTs;
  }
  return dueTs;
}
