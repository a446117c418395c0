import type { Column } from '../../shared/columns/column.ts';
import { prefixEnd } from '../../shared/key.ts';
import type { Wait } from '../../sim/index.ts';
import { existing } from '../ddl/table-context.ts';
import { GroupTable } from '../executor/aggregate/group-table.ts';
import { formatDatetime, VIRTUAL_EPOCH_US } from '../executor/expression/dates/temporal.ts';
import type { TableInfo } from '../schema/catalog.ts';
import { TEXT } from '../schema/catalog-type.ts';
import type { StatementSession } from '../session/statement-session.ts';
import { type Listing, listing } from '../show/listing.ts';
import type { AnalyzeTable } from '../sql/index.ts';
import type { Analyzed } from '../sql/planner/reading/estimate.ts';

/** ANALYZE TABLE: counts the rows of tables at one timestamp. Throws 1046, 1146. */
export function* analyzeTables(
  session: StatementSession,
  { tables: names, allColumns }: AnalyzeTable,
): Wait<void> {
  const { schema, statistics } = session.node.parts.shared;
  const tables = names.map((name) => existing(session, name));
  for (const table of tables) {
    const counted = yield* countRows(session, table, allColumns);
    statistics.set(table.id, { ...counted, atUs: session.node.parts.process.wallUs() });
  }
  schema.statisticsChanged();
}

/**
 * Of which columns ANALYZE learns more than that they are there: all, but from v8.3 on only those
 * in keys, and those that queries have compared, which are not recorded here.
 */
function countedColumns(
  session: StatementSession,
  table: TableInfo,
  allColumns: boolean,
): ReadonlySet<number> {
  const { globals } = session.node.parts.shared;
  const name = 'tidb_analyze_column_options';
  const standard = !globals.variables.has(name) || globals.get(name).toUpperCase() === 'ALL';
  const all = allColumns || standard;
  const keys = [...table.handle, ...table.indexes.flatMap(({ columns }) => columns)];
  return new Set(all ? table.columns.keys() : keys);
}

/** Counts rows, and the different values of columns exactly, which TiDB estimates. */
function* countRows(
  session: StatementSession,
  table: TableInfo,
  allColumns: boolean,
): Wait<Pick<Analyzed, 'rows' | 'distinct'>> {
  const { storage } = session.node.parts;
  const counted = countedColumns(session, table, allColumns);
  const { records, columns, position } = table;
  const readTs = yield* storage.currentTs();
  const scan = storage.snapshot(readTs).scan({
    ranges: [{ space: records, start: records.prefix, end: prefixEnd(records.prefix) }],
    ...{ readTs, columns: [...position], keepOrder: false, descending: false, limit: undefined },
  });
  // Values are counted as they are stored, whatever their collation.
  const values = columns.map(() => new GroupTable([TEXT]));
  let rows = 0;
  for (let chunk = yield* scan.next(); chunk !== undefined; chunk = yield* scan.next()) {
    const { length } = chunk;
    for (const [i, groupsOf] of values.entries()) {
      if (!counted.has(i)) continue;
      groupsOf.assign([chunk.columns[i] as Column], length);
    }
    rows += length;
  }
  return { rows, distinct: values.map(({ count }, i) => (counted.has(i) ? count : undefined)) };
}

export function statsMeta({ node }: StatementSession): Listing {
  const { schema, statistics } = node.parts.shared;
  const rows = schema
    .databaseNames()
    .flatMap((database) => schema.tablesOf(database))
    .flatMap(({ id, database, name }) => {
      const found = statistics.get(id);
      if (found === undefined) return [];
      const time = formatDatetime(VIRTUAL_EPOCH_US + found.atUs, 0);
      return [[database, name, '', time, 0, found.rows, time]];
    });
  const analyzed = node.parts.profile.shown.newColumns ? ['Last_analyze_time'] : [];
  return listing(
    [
      'Db_name',
      'Table_name',
      'Partition_name',
      'Update_time',
      '#Modify_count',
      '#Row_count',
      ...analyzed,
    ],
    rows,
  );
}
