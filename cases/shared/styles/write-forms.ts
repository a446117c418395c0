import type { KeyWrite, RowState } from '../../../checker/timestamps/transaction.ts';
import { ABSENT, type WriteVerb } from '../statements/affected-rows.ts';
import type { SqlRow, WorkloadTable } from '../workload-table.ts';
import type { WriteForm } from './index.ts';

/** One statement that writes, with what decides its count of affected rows. */
export interface WriteStatement {
  readonly sql: string;
  readonly verb: WriteVerb;
  /** With the same columns. If there are several, all are new. */
  readonly rows: readonly [SqlRow, ...SqlRow[]];
  /** The states in which it can find its first row. */
  readonly before: readonly RowState[];
  /** That row for the check of timestamps. Required if any count of its case depends on others. */
  readonly access?: KeyWrite | undefined;
}

/** The case's own statement for whole rows, described so that other statements can replace it. */
export interface RowWrite extends WriteStatement {
  readonly table: WorkloadTable;
  /** The assignment to a row that exists, if that depends on its old value. */
  readonly change?: string;
}

/** Resolves to the count of affected rows. */
export type SendWrite = (statement: WriteStatement) => Promise<number>;

export function insertionOf(table: WorkloadTable, rows: RowWrite['rows']): RowWrite {
  return { sql: `INSERT ${into(table, rows)}`, verb: 'insert', before: ABSENT, table, rows };
}

export function allowsForm({ change }: RowWrite, form: WriteForm): boolean {
  return form === 'update' || form === 'upsert' || change === undefined;
}

export async function writeAs(form: WriteForm, send: SendWrite, write: RowWrite): Promise<void> {
  const { table, rows, change } = write;
  const [first] = rows;
  const values = Object.keys(first).filter((column) => !table.key.includes(column));
  const assigned = values.length > 0 ? values : table.key;
  switch (form) {
    case 'update': {
      const set = change ?? equalities(assigned, first).join(', ');
      const sql = `UPDATE ${table.name} SET ${set} ${whereKey(table, first)}`;
      if ((await send({ ...write, verb: form, sql })) === 0) await send(write);
      return;
    }
    case 'upsert': {
      const set = change ?? assigned.map((column) => `${column} = VALUES(${column})`).join(', ');
      const sql = `INSERT ${into(table, rows)} ON DUPLICATE KEY UPDATE ${set}`;
      await send({ ...write, verb: form, sql });
      return;
    }
    case 'replace':
      await send({ ...write, verb: form, sql: `REPLACE ${into(table, rows)}` });
      return;
    case 'delete-insert': {
      let deleted = 0;
      for (const row of rows)
        deleted += await send({ ...write, verb: 'delete', sql: deletionOf(table, row) });
      // A key without a row may be left unlocked, so that another transaction can insert it first.
      const before = deleted > 0 ? ABSENT : write.before;
      await send({ ...insertionOf(table, rows), before, access: write.access });
    }
  }
}

/** Upserts a row that the transaction has written from an index join of it. Nothing changes. */
export function upsertFromJoin(table: WorkloadTable, row: SqlRow): string {
  const { name, key } = table;
  const columns = Object.keys(row);
  const selected = columns.map((column) => `b.${column}`).join(', ');
  const conditions = key.map(
    (column) => `a.${column} = ${row[column]} AND b.${column} = a.${column}`,
  );
  const set = columns.map((column) => `${name}.${column} = b.${column}`).join(', ');
  return (
    `INSERT INTO ${name} (${columns.join(', ')}) SELECT /*+ INL_JOIN(b) */ ${selected} ` +
    `FROM ${name} a, ${name} b WHERE ${conditions.join(' AND ')} ON DUPLICATE KEY UPDATE ${set}`
  );
}

/** `INTO t (a, b) VALUES (1, 2)` */
export function into({ name }: WorkloadTable, rows: RowWrite['rows']): string {
  const columns = Object.keys(rows[0]);
  const tuples = rows.map((row) => `(${columns.map((column) => row[column]).join(', ')})`);
  return `INTO ${name} (${columns.join(', ')}) VALUES ${tuples.join(', ')}`;
}

export function deletionOf(table: WorkloadTable, row: SqlRow): string {
  return `DELETE FROM ${table.name} ${whereKey(table, row)}`;
}

export function whereKey({ key }: WorkloadTable, row: SqlRow): string {
  return `WHERE ${equalities(key, row).join(' AND ')}`;
}

export function equalities(columns: readonly string[], row: SqlRow): string[] {
  return columns.map((column) => `${column} = ${row[column]}`);
}
