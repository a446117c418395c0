import type { Wait } from '../../sim/index.ts';
import { existing } from '../ddl/table-context.ts';
import { eachChunk } from '../ddl/table-rows.ts';
import { GroupTable } from '../executor/aggregate/group-table.ts';
import { inOwnTransaction } from '../own-transaction.ts';
import { TEXT } from '../schema/catalog-type.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { AnalyzeTable } from '../sql/index.ts';

/**
 * ANALYZE TABLE: counts rows, and distinct values exactly where TiDB estimates them. From v8.3 TiDB
 * analyzes only indexed columns and predicate columns; predicate columns are not recorded here.
 * Throws 1046, 1146.
 */
export function* analyzeTables(session: StatementSession, statement: AnalyzeTable): Wait<void> {
  const { storage, process, shared } = session.node.parts;
  for (const table of statement.tables.map((name) => existing(session, name))) {
    const name = 'tidb_analyze_column_options';
    const option = shared.globals.variables.has(name) ? shared.globals.get(name) : 'ALL';
    const all = statement.allColumns || option.toUpperCase() === 'ALL';
    const keys = [...table.handle, ...table.indexes.flatMap(({ columns }) => columns)];
    // Values are counted as they are stored, whatever their collation.
    const values = table.columns.map(({ offset }) =>
      all || keys.includes(offset) ? new GroupTable([TEXT]) : undefined,
    );
    let rows = 0;
    yield* inOwnTransaction(storage, (txn) =>
      eachChunk(txn, table.records, table.position, ({ columns, length }) => {
        for (const [i, each] of columns.entries()) values[i]?.assign([each], length);
        rows += length;
      }),
    );
    const distinct = values.map((groups) => groups?.count);
    shared.statistics.set(table.id, { rows, distinct, atUs: process.wallUs() });
  }
  shared.schema.statisticsChanged();
}
