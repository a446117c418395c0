/**
 * A test's tables are far smaller than a region, so none of its transactions would be distributed.
 * Their rows and indexes are therefore split at values from the data. TiDB scatters the parts.
 */

import { groupBy } from '../../../../base/group-by.ts';
import { ADDED_PREFIX } from '../../../../cases/shared/schema-changes/changes.ts';
import type { Session } from '../../../../cluster/shared/session.ts';
import { quoted } from '../../connect/case-tables.ts';

const SAMPLED_ROWS = 200;

/** Splits one table, and splits it again after merges. */
export class TableSplitter {
  private statements: readonly string[] = [];
  /** Its regions after the last split. */
  private regions = 0;

  /** @param parts of the rows, and of each index */
  constructor(
    private readonly table: string,
    private readonly parts: number,
  ) {}

  /** Rejects with database errors. */
  async ensureSplit(session: Session): Promise<void> {
    // A table that begins empty has no values to split at yet.
    if (this.regions < this.parts) this.statements = await this.plan(session);
    else if ((await this.countRegions(session)) >= this.regions) return;
    for (const sql of this.statements) await session.execute(sql);
    this.regions = Math.max(this.regions, await this.countRegions(session));
  }

  private async countRegions(session: Session): Promise<number> {
    return (await session.execute(`SHOW TABLE ${quoted(this.table)} REGIONS`)).rows.length;
  }

  private async plan(session: Session): Promise<string[]> {
    const { rows } = await session.execute(
      'SELECT key_name, column_name, clustered FROM information_schema.tidb_indexes ' +
        `WHERE table_schema = DATABASE() AND table_name = '${this.table.replaceAll(/['\\]/g, '$&$&')}' ` +
        'AND expression IS NULL ORDER BY seq_in_index',
    );
    const keys = new Map([['', ['_tidb_rowid']]]);
    for (const [name, columns] of groupBy(rows, ([key]) => String(key))) {
      // It is dropped again soon.
      if (name.startsWith(ADDED_PREFIX)) continue;
      const clause = columns[0][2] === 'YES' ? '' : `INDEX ${quoted(name)} `;
      keys.set(
        clause,
        columns.map(([, column]) => quoted(String(column))),
      );
    }
    const statements: string[] = [];
    for (const [clause, columns] of keys) {
      const points = await this.quantiles(session, columns);
      if (points.length > 0)
        statements.push(`SPLIT TABLE ${quoted(this.table)} ${clause}BY ${points.join(', ')}`);
    }
    return statements;
  }

  /** Tuples of literals that divide a key into about equal parts. */
  private async quantiles(session: Session, columns: readonly string[]): Promise<string[]> {
    const sample = `SELECT ${columns.join()} FROM ${quoted(this.table)} WHERE ${columns[0]} IS NOT NULL ORDER BY RAND() LIMIT ${SAMPLED_ROWS}`;
    const literals = columns.map((column) => `QUOTE(${column})`);
    const { rows } = await session.execute(
      `SELECT ${literals.join()} FROM (${sample}) s ORDER BY ${columns.join()}`,
    );
    const picked = Array.from(
      { length: this.parts - 1 },
      (_, i) => rows[Math.floor(((i + 1) * rows.length) / this.parts)],
    );
    return [...new Set(picked.flatMap((row) => (row ? `(${row.join(', ')})` : [])))];
  }
}
