/**
 * The rows that an operation of a user's case has read, and the operations that wrote them. The
 * writer is taken from the same MVCC record as the value, because a client's requests do not show
 * whether or when it committed: with async commit, the commit records follow the response.
 */
import { kindOf } from '../../../base/sql-text/kind.ts';
import { involved } from '../../../checker/evidence-parts.ts';
import { nameOfKey } from '../../../cluster/inspect/name-of-key.ts';
import { endOf } from '../../../cluster/inspect/sent-statements.ts';
import { isRow, keysOf, readTsOf, wasExecuted } from '../../../cluster/inspect/store-requests.ts';
import type { SentStatement, StoreRequest } from '../../../cluster/inspect/traffic.ts';
import type { Truth } from '../../../cluster/inspect/truth.ts';
import type { Key } from '../../../cluster/shared/key.ts';
import { MAX_TS } from '../../../cluster/shared/timestamp.ts';
import type { RowsAsRead } from '../../../reports/model/retraced.ts';
import type { InvolvedTransaction } from '../../../rules/evidence.ts';
import type { NamedTrace } from './recorder.ts';

/** The latest writes that are kept, so that memory does not grow with the run. */
const WRITES_KEPT = 5000;
/** Of the rows that were read, the latest written are shown, and the writers of the very latest. */
const SHOWN = { rows: 8, writers: 3 };

/** A prewrite, whose transaction may or may not have committed. */
interface RowWrite {
  readonly key: Key;
  readonly startTs: number;
  readonly trace: NamedTrace;
}

interface Version {
  readonly key: Key;
  readonly row: string;
  readonly startTs: number;
  readonly commitTs: number;
}

export interface DataRead {
  readonly data: RowsAsRead;
  /** When the read returned. */
  readonly atUs: number;
  readonly writers: readonly NamedTrace[];
  readonly transactions: readonly InvolvedTransaction[];
}

export class LastWriters {
  private readonly writes: RowWrite[] = [];

  add(trace: NamedTrace): void {
    for (const one of trace.statements.flatMap(({ requests }) => requests)) {
      const { body } = one.request;
      if (body.kind !== 'prewrite') continue;
      for (const { key, op } of body.mutations)
        if (isRow(key) && op !== 'lock') this.writes.push({ key, startTs: body.startTs, trace });
    }
    if (this.writes.length > 2 * WRITES_KEPT) this.writes.splice(0, WRITES_KEPT);
  }

  /** Of its first read that saw the write of another operation; undefined if none did. */
  readBy(reader: NamedTrace, truth: Truth): DataRead | undefined {
    for (const statement of lastAttemptOf(reader)) {
      const versions = this.visibleTo(statement, truth);
      if (versions.length === 0) continue;
      const traces = new Map(this.writes.map(({ startTs, trace }) => [startTs, trace]));
      const rows = versions
        .toSorted((a, b) => (a.key.encoded < b.key.encoded ? -1 : 1))
        .map(({ key, row, startTs }) => ({
          name: nameOfKey(key),
          row,
          writer: traces.get(startTs)?.name ?? `the transaction with start_ts ${startTs}`,
        }));
      const known = versions.flatMap(({ startTs }) => traces.get(startTs) ?? []);
      const writers = [...new Set(known)].slice(0, SHOWN.writers);
      const transactions = writers.flatMap(({ op, name }) => {
        const own = rows.filter(({ writer }) => writer === name).map((row) => row.name);
        return op ? { ...involved(op, `had last written ${own.join(', ')}`), name } : [];
      });
      const atUs = endOf(statement)?.atUs ?? statement.atUs;
      return { data: { reader: reader.name, rows }, atUs, writers, transactions };
    }
    return undefined;
  }

  /** The version of each row that a statement read, the latest written first. */
  private visibleTo(statement: SentStatement, truth: Truth): Version[] {
    const requests = statement.requests.filter(wasExecuted);
    // After a write conflict, a locking statement reads again at a later timestamp.
    const readTs = requests.map(snapshotOf).findLast(Boolean);
    if (readTs === undefined || readTs === MAX_TS) return [];
    const written = new Map(this.writes.map(({ key }) => [key.encoded, key]));
    return [...written.values()]
      .filter((key) => requests.some((one) => reads(one, key)))
      .flatMap((key) => {
        const [{ row = '', writer = undefined } = {}] = truth.rowAt(key, readTs);
        return writer ? { key, row, ...writer } : [];
      })
      .sort((a, b) => b.commitTs - a.commitTs)
      .slice(0, SHOWN.rows);
  }
}

/** An operation that was retried reports what its last transaction read. */
function lastAttemptOf({ statements }: NamedTrace): readonly SentStatement[] {
  const begin = statements.findLastIndex(({ sql }) => kindOf(sql) === 'begin');
  return statements.slice(Math.max(begin, 0));
}

/** A locking read sees the newest version at its for_update_ts. */
function snapshotOf(one: StoreRequest): number | undefined {
  const { body } = one.request;
  return body.kind === 'pessimistic-lock' ? body.forUpdateTs : readTsOf(one);
}

/** A scan of an index may depend on any row of its table. */
function reads(one: StoreRequest, key: Key): boolean {
  const { body } = one.request;
  if (body.kind !== 'cop') return keysOf(one).some(({ encoded }) => encoded === key.encoded);
  return body.ranges.some(({ space, start, end }) =>
    space.indexId === 0
      ? start <= key.encoded && key.encoded < end
      : space.tableId === key.space.tableId,
  );
}
