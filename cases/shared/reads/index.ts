/**
 * # Reads beside the workload
 *
 * The timestamp checker (`checker/timestamps/`) can compute the right result of any read of a
 * case's table. So clients may add reads that their workload does not need, wherever a defect is
 * likely to show.
 *
 * - This file remembers the rows that transactions write, and sends a query for some of them.
 * - `queries.ts` generates that query at random.
 * - `further-reads.ts` is the transaction style that adds such queries to a transaction.
 * - `aimed-reader.ts` sends such queries during a fault, and repeats them at the same timestamp
 *   afterwards. `read-ways.ts` lists the ways in which a session can read at a given timestamp.
 */
import { ER } from '../../../base/error-codes.ts';
import type { PossibleResponses, SentTransaction } from '../../../checker/statements/record.ts';
import { type RowCells, type RowLayout, shownBy } from '../../../checker/timestamps/selection.ts';
import type { FurtherRead } from '../../../checker/timestamps/transaction.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';
import { asInteger, ifDeclared } from '../responses.ts';
import {
  INDEX_NAMES,
  type SqlRow,
  type TableOptions,
  type WorkloadTable,
} from '../workload-table.ts';
import { type QueriedTable, type RowQuery, textOfQuery } from './queries.ts';

/** The ledger's keys are sparse, so only a remembered write shows that a scan has missed a row. */
const WRITES_KEPT = 512;

export interface RecentWrite {
  readonly row: RowCells;
  readonly transaction: SentTransaction | undefined;
}

export type SendQuery = (sql: string, possible: PossibleResponses) => Promise<QueryResult>;

/** The table of a run, shared by its clients. */
export class ReadTable implements QueriedTable {
  readonly indexes: readonly string[];
  readonly globalIndex: string | undefined;
  /** Oldest first. They are noted before they are sent, and may never commit. */
  readonly writes: RecentWrite[] = [];
  /** Undefined until a client has asked the server. */
  lacksMetadataLock: boolean | undefined = undefined;

  constructor(
    readonly definition: WorkloadTable,
    readonly layout: RowLayout,
    { tableFeatures }: TableOptions,
  ) {
    const added = tableFeatures.flatMap((each) => (each === 'partitions' ? [] : INDEX_NAMES[each]));
    this.indexes = [definition.ownIndex ?? [], added].flat();
    const unique = added.find((name) => name === INDEX_NAMES['unique-index']);
    this.globalIndex = tableFeatures.includes('partitions') ? unique : undefined;
  }

  note(row: RowCells, transaction: SentTransaction | undefined): void {
    if (this.writes.push({ row, transaction }) > WRITES_KEPT) this.writes.shift();
  }

  latestRows(count: number): RowCells[] {
    return this.writes.slice(-count).map(({ row }) => row);
  }

  /** Undefined if another transaction has a lock that it needs, or its schema lacks its index. */
  async read(
    send: SendQuery,
    query: RowQuery,
    moment: Pick<FurtherRead, 'kind' | 'sentAtUs' | 'written'>,
  ): Promise<FurtherRead | undefined> {
    const { columns, path, nearby, lock, mayLackIndex } = query;
    const sql = textOfQuery(this.definition.name, query);
    const errors = [
      ...(mayLackIndex ? [ER.KEY_DOES_NOT_EXITS] : []),
      ...(lock?.endsWith('NOWAIT') ? [ER.LOCK_NOWAIT] : []),
    ];
    const result = await send(sql, { errors }).catch(ifDeclared(errors));
    if (result === undefined) return undefined;
    const rows = result.rows.map((row): RowCells => {
      const cells = row.map((datum) => asInteger(datum) ?? String(datum));
      const exact = cells.map((cell) => (typeof cell === 'string' ? cell : BigInt(cell)));
      return Object.fromEntries(columns.map((column, at) => [column, exact[at] ?? '']));
    });
    const known = [...nearby, ...this.latestRows(WRITES_KEPT)];
    return { sql, path, ...moment, ...shownBy(this.layout, query, rows, known) };
  }
}

/** The expressions of built-in cases are strings without escapes, or sums of integers. */
export function evaluated(row: SqlRow): RowCells {
  const cellOf = (text: string): bigint | string =>
    /^["']/.test(text)
      ? text.slice(1, -1)
      : text.split('+').reduce((sum, term) => sum + BigInt(term), 0n);
  return Object.fromEntries(Object.entries(row).map(([name, sql]) => [name, cellOf(String(sql))]));
}
