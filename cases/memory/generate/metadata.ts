/** Statements that read the schema or the statistics, or that compute those. */
import { CHILD } from './foreign-keys.ts';
import type { Generator } from './query.ts';

/** Where rows would vary, as estimates do, a condition drops them after they were all read. */
export function generateShow({ choices, tables, hasFullSql }: Generator): string {
  const table = tables.small.sql;
  return choices.pick([
    `SHOW FULL COLUMNS FROM ${table}`,
    `SHOW CREATE TABLE ${table}`,
    `SHOW INDEX FROM ${table} WHERE Key_name = ''`,
    "SHOW TABLE STATUS FROM mysql WHERE Name = ''",
    'SHOW FULL TABLES FROM information_schema',
    ...(hasFullSql ? ["SHOW STATS_BUCKETS WHERE Table_name = ''"] : []),
    "SHOW VARIABLES WHERE Variable_name LIKE 'character%'",
    'SHOW COLLATION',
    "SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = 'mysql' ORDER BY 2, 1",
    "SELECT COUNT(table_rows) FROM information_schema.tables WHERE table_schema = 'mysql'",
  ]);
}

/**
 * It has no options, because other statistics would change the plans of later statements. Saving
 * those of each column takes most of its time, so a table with few is preferred.
 */
export function generateAnalyze({ tables: { large, small, hasForeignKey } }: Generator): string {
  if (large.hasWideRows) return `ANALYZE TABLE ${large.sql}`;
  return `ANALYZE TABLE ${hasForeignKey ? CHILD : small.sql}`;
}
