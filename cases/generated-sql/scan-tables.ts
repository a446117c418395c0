/** Reads whole tables and indexes, and compares them with a state of the model. */
import { contentsOf, type Index, type ModelDatabase } from './model/tables.ts';
import { type Difference, differenceOf, modelRows, serverRows, type TextRows } from './results.ts';
import type { ReadStep } from './step.ts';
import type { Transcript } from './transcript.ts';

interface Scan {
  readonly table: string;
  readonly sql: string;
  /** Positions and names of the columns that were read. */
  readonly positions: readonly number[];
  readonly columns: readonly string[];
  readonly rows: TextRows;
}

/** Reads each table, and one of its indexes. */
export async function scanTables(
  { tables, turn }: ReadStep,
  database: ModelDatabase,
  transcript: Transcript,
): Promise<Scan[]> {
  const scans: Scan[] = [];
  for (const table of tables) {
    const { columns: all, indexes } = contentsOf(database, table).table;
    const scan = async (positions: readonly number[], hint: string): Promise<void> => {
      const columns = positions.map((at) => all[at]?.name ?? '');
      const sql = `SELECT ${columns.join(', ')} FROM ${table} ${hint}`;
      const rows = serverRows(await transcript.execute(sql));
      transcript.count('contents');
      scans.push({ table, sql, positions, columns, rows });
    };
    await scan([...all.keys()], 'USE INDEX ()');
    const separate = indexes.filter(({ kind }) => kind !== 'CLUSTERED');
    const index: Index | undefined = separate[turn % separate.length];
    if (index !== undefined) await scan(index.columns, `FORCE INDEX (${index.name})`);
  }
  return scans;
}

export function firstDifference(
  scans: readonly Scan[],
  state: ModelDatabase,
): (Difference & { readonly sql: string }) | undefined {
  for (const { table, sql, positions, columns, rows } of scans) {
    const held = contentsOf(state, table).rows.map((row) => positions.map((at) => row[at] ?? null));
    const difference = differenceOf(modelRows(held), rows, { columns, isOrdered: false });
    if (difference !== undefined) return { ...difference, sql };
  }
  return undefined;
}
