import type { Profile } from '../../shared/profiles.ts';
import type { SchemaStore } from '../schema/catalog.ts';
import { buildTable } from '../schema/catalog-build.ts';
import type { CreateTable } from '../sql/index.ts';
import { parse } from '../sql/parser/parser.ts';

/** Far above the ids that PD allocates in a run, so its rows are in the last region. */
const TABLE_ID = 2 ** 21;
/** A script may list or drop the tables of any database but the system's. */
const DATABASE = 'mysql';

/**
 * Adds a probe's table at once, and returns its qualified name. A DDL job would need PD, and wait
 * for the jobs of the case.
 */
export function defineProbeTable(schema: SchemaStore, profile: Profile, sql: string): string {
  const table = buildTable(TABLE_ID, parse(sql).statements[0] as CreateTable, {
    database: DATABASE,
    profile,
    collation: schema.collationOf(DATABASE),
    clusteredIndex: 'ON',
    defaultOf() {
      throw new Error('the table of a probe cannot have default values');
    },
  });
  schema.put(table);
  return `${DATABASE}.${table.name}`;
}
