/** States the violations that the replay finds. */

import { counted } from '../../base/counted.ts';
import type { StatedViolation } from '../../rules/violation.ts';
import { symptom } from '../evidence-parts.ts';
import type { CountAt, WrongCount } from './counts.ts';
import type { ResultFlaw } from './further-reads.ts';
import type { ReadAt, WrongRead } from './reads.ts';
import {
  type Cell,
  type FurtherRead,
  isAutocommit,
  type KeyModel,
  type KeyRead,
  NEVER,
  nameOf,
  type RowState,
  type TimedTransaction,
} from './transaction.ts';
import type { CommitBound, UnknownCommit } from './versions.ts';

/** A longer list is shown by its end. */
const ELEMENTS_SHOWN = 12;

/** A violation, with what the servers must be asked for to complete its evidence. */
export interface TimestampViolation extends StatedViolation {
  /** The first one broke the rule. */
  readonly parties: readonly (readonly [transaction: TimedTransaction, role: string])[];
  readonly key?: Cell;
  /** The timestamp whose data the first party should have read. */
  readonly readTs?: bigint;
  /** The further read that was wrong, if it was one. */
  readonly query?: FurtherRead | undefined;
  /** Of a wrong read: who wrote the version that it should have returned, and the one it did. */
  readonly writers?: Partial<Record<'expected' | 'observed', TimedTransaction | undefined>>;
}

/** @param source the transaction that wrote the value that should not have been read */
export function wrongRead(
  model: KeyModel,
  { reader, read, ts, own, query }: ReadAt,
  { expected, missed }: WrongRead,
  source: TimedTransaction | undefined,
): TimestampViolation {
  const key = model.nameOf(read.key);
  const when = query && read.kind === 'statement' ? `at ${ts} or later` : timeOfRead(reader, ts);
  const name = model.valueName?.(read.key);
  const [due, observed] = [textOf(expected, name), textOf(read.value, name)];
  const isPremature = source !== undefined && (source.commitTs ?? source.maxCommitTs ?? NEVER) > ts;
  let fault = own.length > 0 ? 'missed its own write to' : 'got a wrong result for';
  let other = '';
  if (isPremature && (source.outcome !== 'info' || missed === undefined)) {
    fault = `saw the write of ${nameOf(source)} to`;
    other = `, which ${endOf(source, 'later, at')}`;
  } else if (missed !== undefined) {
    fault = `missed the write of ${nameOf(missed.writer)} to`;
    other = `, which ${endOf(missed.writer, 'before, at')}`;
  }
  const parties: [TimedTransaction, string][] = [[reader, `read ${observed}`]];
  if (missed) parties.push([missed.writer, `wrote ${textOf(missed.value, name)}`]);
  if (source && source !== missed?.writer) parties.push([source, 'wrote what was read']);
  const text = `${nameOf(reader)}, reading ${read.path ? `${read.path} ` : ''}${when}, ${fault} ${key}${other}`;
  return {
    message: [query ? `${text}: ${query.sql}` : text],
    evidence: symptom(due, observed),
    query,
    parties,
    key: read.key,
    writers: { expected: missed?.writer, observed: source },
    ...(reader.startTs !== undefined && { readTs: ts }),
  };
}

const FLAWS: Readonly<Record<ResultFlaw, readonly [got: string, expected: string]>> = {
  'wrong order': ['rows in the wrong order', 'the order of its ORDER BY'],
  'unwanted row': ['a row that it had not selected', 'only rows within its condition and limit'],
  'duplicate row': ['a row twice', 'each row once'],
  'mixed snapshots': ['rows that never existed together', 'the rows of one timestamp'],
};

export function wrongResult(
  model: KeyModel,
  reader: TimedTransaction,
  query: FurtherRead,
  flaw: ResultFlaw,
): TimestampViolation {
  const [got, expected] = FLAWS[flaw];
  const rows = query.found.map(({ key, value }) => `${model.nameOf(key)}: ${textOf(value)}`);
  return {
    message: [`${nameOf(reader)}, reading ${query.path}, got ${got}: ${query.sql}`],
    evidence: symptom(expected, rows.join('; ')),
    parties: [[reader, `got ${got}`]],
    query,
    ...(query.kind === 'snapshot' && reader.startTs !== undefined && { readTs: reader.startTs }),
  };
}

function timeOfRead(reader: TimedTransaction, ts: bigint): string {
  const { startTs, commitTs } = reader;
  if (isAutocommit(reader) || startTs === undefined)
    return `under autocommit${startTs === undefined ? '' : ` at ${ts}`}`;
  return ts === startTs ? `at start_ts ${ts}` : `under a lock until commit_ts ${commitTs}`;
}

const ROW_STATES: Readonly<Record<RowState, string>> = {
  absent: 'did not exist',
  different: 'had another value',
  equal: 'had that value already',
};

export function wrongCount(
  model: KeyModel,
  { reader, count: { key, affectedRows } }: CountAt,
  { state, latest }: WrongCount,
): TimestampViolation {
  const observed = counted(affectedRows, 'affected row');
  const parties: [TimedTransaction, string][] = [[reader, `got ${observed}`]];
  if (latest) parties.push([latest.writer, `wrote ${textOf(latest.value)}`]);
  return {
    message: [
      `${nameOf(reader)} got ${observed} for its write to ${model.nameOf(key)}, which ${ROW_STATES[state]}`,
    ],
    evidence: symptom(`the count for a row that ${ROW_STATES[state]}`, observed),
    parties,
    key,
  };
}

export function missedConflict(
  model: KeyModel,
  key: Cell,
  writer: TimedTransaction,
  earlier: TimedTransaction,
): TimestampViolation {
  return {
    message: [
      `${nameOf(writer)} wrote ${model.nameOf(key)} from start_ts ${writer.startTs} to commit_ts ` +
        `${writer.commitTs}, although ${nameOf(earlier)} wrote it too, and ${endOf(earlier)}`,
    ],
    evidence: symptom('a write conflict', 'both committed'),
    parties: [
      [writer, 'committed despite the conflict'],
      [earlier, 'committed in the meantime'],
    ],
    key,
  };
}

export function staleStart(late: TimedTransaction, earlier: TimedTransaction): TimestampViolation {
  const ts = earlier.commitTs ?? earlier.startTs;
  const kind = earlier.commitTs === undefined ? 'start_ts' : 'commit_ts';
  return {
    message: [
      `${nameOf(late)} got start_ts ${late.startTs} after ${nameOf(earlier)} had ended with the later ${kind} ${ts}`,
    ],
    evidence: symptom(`a start_ts of at least ${ts}`, `start_ts ${late.startTs}`),
    parties: [
      [late, 'began later'],
      [earlier, 'had ended'],
    ],
  };
}

export function earlyCommit(writer: TimedTransaction): TimestampViolation {
  return {
    message: [
      `${nameOf(writer)} ${endOf(writer)}, which is not above its start_ts ${writer.startTs}`,
    ],
    evidence: symptom(`a commit_ts above ${writer.startTs}`, `commit_ts ${writer.commitTs}`),
    parties: [[writer, 'committed too early']],
  };
}

export function twoOutcomes({ writer, absentAt, presentAt }: UnknownCommit): TimestampViolation {
  if (absentAt.reader && !presentAt.reader) {
    const proof = `whose commit the stores hold at ${presentAt.ts}`;
    return lostCommit(writer, absentAt.reader, absentAt.ts, proof);
  }
  const present = presentAt.reader
    ? `${nameOf(presentAt.reader)} saw its write at ${presentAt.ts}`
    : `the stores hold its commit at ${presentAt.ts}`;
  const parties: [TimedTransaction, string][] = [];
  if (absentAt.reader) parties.push([absentAt.reader, 'missed the write']);
  if (presentAt.reader && presentAt.reader !== absentAt.reader)
    parties.push([presentAt.reader, 'saw the write']);
  return {
    message: [`${nameOf(writer)} has two outcomes: ${present}, but ${absence(absentAt)}`],
    evidence: symptom(
      'all of its writes from one commit_ts on, or none',
      'both a commit and its absence',
    ),
    parties: [...parties, [writer, 'has no known commit_ts']],
    readTs: absentAt.reader ? absentAt.ts : presentAt.ts,
  };
}

export function lostCommit(
  writer: TimedTransaction,
  reader: TimedTransaction,
  readTs: bigint,
  proof = 'which had been acknowledged without a commit_ts',
): TimestampViolation {
  return {
    message: [
      `${nameOf(reader)}, reading at ${readTs}, missed the write of ${nameOf(writer)}, ${proof}`,
    ],
    evidence: symptom('the committed write', 'the data from before it'),
    parties: [
      [reader, 'missed the write'],
      [writer, 'had committed'],
    ],
    writers: { expected: writer },
    readTs,
  };
}

export function wrongOutcome(
  model: KeyModel,
  key: Cell,
  writer: TimedTransaction,
  storedTs: bigint,
): TimestampViolation {
  const observed = storedTs === NEVER ? 'its rollback' : `its commit at ${storedTs}`;
  const reported =
    writer.outcome === 'ok' && !(writer.commitTs ?? writer.maxCommitTs)
      ? 'committed'
      : endOf(writer);
  return {
    message: [
      `TiDB reported that ${nameOf(writer)} ${reported}, but the stores hold ${observed} for ${model.nameOf(key)}`,
    ],
    evidence: symptom(`the records of a transaction that ${reported}`, observed),
    parties: [[writer, 'got the wrong outcome']],
    key,
  };
}

function absence({ reader, ts }: CommitBound): string {
  if (reader) return `${nameOf(reader)} missed its write at ${ts}`;
  return ts === NEVER ? 'the stores hold its rollback' : `it had not committed by ${ts}`;
}

/** @param at states the order, because a page shows only the last digits of a timestamp */
function endOf({ outcome, commitTs, maxCommitTs }: TimedTransaction, at = 'at'): string {
  if (commitTs !== undefined) return `committed ${at} ${commitTs}`;
  if (maxCommitTs !== undefined) return `committed at ${maxCommitTs} or before`;
  return outcome === 'fail' ? 'failed' : 'has no known commit_ts';
}

function textOf(value: KeyRead['value'] | undefined, name?: string): string {
  if (value === undefined) return 'another value';
  if (value === null) return 'no row';
  if (typeof value !== 'object') return name ? `${name} ${value}` : String(value);
  return `[${value.length > ELEMENTS_SHOWN ? '… ' : ''}${value.slice(-ELEMENTS_SHOWN).join(' ')}]`;
}
