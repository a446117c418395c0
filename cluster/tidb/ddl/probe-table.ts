import type { Profile } from '../../shared/profiles.ts';
import type { SchemaStore } from '../schema/catalog.ts';
import { buildTable } from '../schema/catalog-build.ts';
import type { CreateTable } from '../sql/index.ts';
import { parse } from '../sql/parser/parser.ts';

/** Far above the ids that PD allocates in a run, so its rows are in the last region. */
const TABLE_ID = 2 ** 21;
const DATABASE = 'test';

/** Adds a probe's table at once. A DDL job would need PD, and wait for the jobs of the case. */
export function defineProbeTable(schema: SchemaStore, profile: Profile, sql: string): void {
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
}
