/** The rows that an operation of a user's case has read, and the operations that wrote them. */
import { groupBy } from '../../../base/group-by.ts';
import { involved } from '../../../checker/evidence-parts.ts';
import { nameOfKey } from '../../../cluster/inspect/name-of-key.ts';
import { endOf } from '../../../cluster/inspect/sent-statements.ts';
import { commitTsOf, isRow, keysOf, readTsOf } from '../../../cluster/inspect/store-requests.ts';
import type { SentStatement, StoreRequest } from '../../../cluster/inspect/traffic.ts';
import type { Truth } from '../../../cluster/inspect/truth.ts';
import type { Key } from '../../../cluster/shared/key.ts';
import type { RowsAsRead } from '../../../reports/model/retraced.ts';
import type { InvolvedTransaction } from '../../../rules/evidence.ts';
import type { NamedTrace } from './recorder.ts';

/** The latest writes that are kept, so that memory does not grow with the run. */
const WRITES_KEPT = 5000;
/** Of the rows that were read, the latest written are shown, and the writers of the very latest. */
const SHOWN = { rows: 8, writers: 3 };

interface RowWrite {
  readonly key: Key;
  readonly commitTs: number;
  readonly writer: NamedTrace;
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

  add(writer: NamedTrace, truth: Truth): void {
    const requests = writer.statements.flatMap((statement) => statement.requests);
    const commitTs = requests.map((one) => commitTsOf(one, truth)).find(Boolean);
    if (commitTs === undefined) return;
    for (const key of requests.flatMap(changedRows)) this.writes.push({ key, commitTs, writer });
    if (this.writes.length > 2 * WRITES_KEPT) this.writes.splice(0, WRITES_KEPT);
  }

  /** Of its first read that saw the write of another operation; undefined if none did. */
  readBy(reader: NamedTrace, truth: Truth): DataRead | undefined {
    for (const statement of reader.statements) {
      const readTs = statement.requests.map(snapshotOf).find(Boolean);
      const seen = readTs === undefined ? [] : this.visibleTo(statement, readTs);
      if (readTs === undefined || seen.length === 0) continue;
      const writers = [...new Set(seen.map(({ writer }) => writer))].slice(0, SHOWN.writers);
      const rows = seen
        .toSorted((a, b) => (a.key.encoded < b.key.encoded ? -1 : 1))
        .map(({ key, writer }) => ({
          name: nameOfKey(key),
          row: truth.rowAt(key, readTs)[0]?.row ?? '',
          writer: writer.name,
        }));
      const transactions = writers.flatMap(({ op, name }) => {
        const own = rows.filter(({ writer }) => writer === name).map((row) => row.name);
        return op ? { ...involved(op, `had last written ${own.join(', ')}`), name } : [];
      });
      const atUs = endOf(statement)?.atUs ?? statement.atUs;
      return { data: { reader: reader.name, rows }, atUs, writers, transactions };
    }
    return undefined;
  }

  /** The newest version of each row at that timestamp, the latest first. */
  private visibleTo({ requests }: SentStatement, readTs: number): RowWrite[] {
    const newestFirst = this.writes
      .filter(({ key, commitTs }) => commitTs <= readTs && requests.some((one) => reads(one, key)))
      .sort((a, b) => b.commitTs - a.commitTs);
    const byRow = groupBy(newestFirst, ({ key }) => key.encoded);
    return [...byRow.values()].map(([newest]) => newest).slice(0, SHOWN.rows);
  }
}

function changedRows({ request: { body } }: StoreRequest): Key[] {
  if (body.kind !== 'prewrite') return [];
  return body.mutations.flatMap(({ key, op }) => (isRow(key) && op !== 'lock' ? key : []));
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
