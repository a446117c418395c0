import type { Session } from '../../cluster/shared/session.ts';
import type { SqlRow, WorkloadTable } from '../workload-table.ts';
import type { WriteForm } from './index.ts';

/** A write of whole rows, described so that other statements can make it. */
export interface RowWrite {
  /** The case's own statement. */
  readonly sql: string;
  readonly table: WorkloadTable;
  /** With the same columns. If there are several, all are new. */
  readonly rows: readonly [SqlRow, ...SqlRow[]];
  /** The assignment to a row that exists, if that depends on its old value. */
  readonly change?: string;
}

export function allowsForm({ change }: RowWrite, form: WriteForm): boolean {
  return form === 'update' || form === 'upsert' || change === undefined;
}

export async function writeAs(form: WriteForm, session: Session, write: RowWrite): Promise<void> {
  const { sql, table, rows, change } = write;
  const [first] = rows;
  const values = Object.keys(first).filter((column) => !table.key.includes(column));
  const assigned = values.length > 0 ? values : table.key;
  switch (form) {
    case 'update': {
      const set = change ?? equalities(assigned, first).join(', ');
      const updated = await session.execute(
        `UPDATE ${table.name} SET ${set} ${whereKey(table, first)}`,
      );
      if (updated.affectedRows === 0) await session.execute(sql);
      return;
    }
    case 'upsert': {
      const set = change ?? assigned.map((column) => `${column} = VALUES(${column})`).join(', ');
      await session.execute(`INSERT ${into(table, rows)} ON DUPLICATE KEY UPDATE ${set}`);
      return;
    }
    case 'replace':
      await session.execute(`REPLACE ${into(table, rows)}`);
      return;
    case 'delete-insert':
      for (const row of rows) await session.execute(deletionOf(table, row));
      await session.execute(`INSERT ${into(table, rows)}`);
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
