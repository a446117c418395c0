/** Compares one read with the versions of its key. */
import type { Cell, KeyModel, KeyRead, TimedTransaction } from './transaction.ts';
import {
  countUpTo,
  isHiddenBy,
  type KeyHistory,
  type KeyVersion,
  type UnknownCommit,
} from './versions.ts';

export interface ReadAt {
  readonly reader: TimedTransaction;
  readonly read: KeyRead;
  readonly history: KeyHistory;
  /** What the reader has written to the key before. */
  readonly own: readonly (Cell | undefined)[];
  readonly ts: bigint;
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
  return model.holds === 'register' ? compareRegister(model, at) : compareElements(model, at);
}

function compareRegister(model: KeyModel, at: ReadAt): ReadResult {
  const { reader, read, history, own, ts } = at;
  const { versions, unknown, hasOlder } = history;
  const observed = read.value as Cell;
  if (own.length > 0)
    return own.at(-1) === observed ? RIGHT : { kind: 'wrong', expected: own.at(-1) };
  const latest = versions[countUpTo(versions, ts) - 1];
  if (latest === undefined && hasOlder === 'yes') return UNCHECKED;
  const initial = model.initial(read.key);
  const isInitial = latest === undefined && (hasOlder === 'no' || observed === initial);
  const expected = isInitial ? initial : latest?.value;
  if (expected === observed && unknown.length === 0) return RIGHT;
  if (expected === undefined) {
    const isOfOtherWrite = [...versions, ...unknown].some(({ value }) => value === observed);
    if (model.repeatsValues || !isOfOtherWrite) return UNCHECKED;
  }
  const possible = unknown.filter(
    (write) => mayPrecede(write.commit, reader) && !(latest && isHiddenBy(latest.writer, write)),
  );
  const isIncreased = typeof expected !== 'number' || Number(observed) > expected;
  const sources = possible.filter(({ value }) =>
    value === undefined ? isIncreased : value === observed,
  );
  if (sources.length + (expected === observed ? 1 : 0) > 1) return RIGHT;
  const [source] = sources;
  if (source) return { kind: 'right', sightings: [{ commit: source.commit, isPresent: true }] };
  if (expected !== observed) return { kind: 'wrong', expected, missed: latest, extra: observed };
  // The others may have been overwritten.
  const absent = possible.filter(({ commit }) => commit.absentAt.ts >= (latest?.commitTs ?? 0n));
  return { kind: 'right', sightings: absent.map(({ commit }) => ({ commit, isPresent: false })) };
}

function compareElements(model: KeyModel, { reader, read, history, own, ts }: ReadAt): ReadResult {
  const { versions, unknown, hasOlder } = history;
  const all = read.value as readonly Cell[];
  const visible = versions.slice(0, countUpTo(versions, ts));
  if (visible.length === 0 && hasOlder === 'yes') return UNCHECKED;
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
