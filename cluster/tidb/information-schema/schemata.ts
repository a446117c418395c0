import { CHARSETS, charsetName, collationsOf } from '../../shared/charsets.ts';
import type { Value } from '../executor/expression/value.ts';
import type { TidbNode } from '../node.ts';
import { configurationItems } from '../settings/configuration.ts';
import { CATALOG, defined, type SchemaTable } from './definition.ts';

const PORT = 4000;

/** The simulated items of the TiDB nodes' configuration files. */
export const CLUSTER_CONFIG: SchemaTable = {
  name: 'CLUSTER_CONFIG',
  columns: defined('TYPE varchar(64), INSTANCE varchar(64), KEY varchar(256), VALUE varchar(128)'),
  rows: ({ parts }) => [...parts.shared.instances.values()].flatMap(itemsOf),
};

function itemsOf({ parts }: TidbNode): Value[][] {
  const { process, profile, configuration } = parts;
  if (!process.alive) return [];
  const items = [...configurationItems(profile, configuration), ['port', `${PORT}`] as const];
  const sorted = items.sort(([a], [b]) => (a < b ? -1 : 1));
  return sorted.map(([name, value]) => ['tidb', `${process.name}:${PORT}`, name, value]);
}

export const CHARACTER_SETS: SchemaTable = {
  name: 'CHARACTER_SETS',
  columns: defined(`
    CHARACTER_SET_NAME varchar(32), DEFAULT_COLLATE_NAME varchar(32), DESCRIPTION varchar(60),
    MAXLEN bigint(3)
  `),
  rows: () => CHARSETS.map((set) => [set.name, set.collation, set.description, set.width]),
};

export const COLLATIONS: SchemaTable = {
  name: 'COLLATIONS',
  columns: defined(`
    COLLATION_NAME varchar(32), CHARACTER_SET_NAME varchar(32), ID bigint(11),
    IS_DEFAULT varchar(3), IS_COMPILED varchar(3), SORTLEN bigint(3),
    PAD_ATTRIBUTE varchar(9)
  `),
  since: { 'v8.5.0': ['PAD_ATTRIBUTE'] },
  rows: ({ parts }) =>
    collationsOf(parts.profile.name).map(({ name, charset, id, standard, sortLength, pads }) => [
      name,
      charset,
      id,
      standard ? 'Yes' : '',
      'Yes',
      sortLength,
      pads ? 'PAD SPACE' : 'NO PAD',
    ]),
};

export const COLLATION_CHARACTER_SET_APPLICABILITY: SchemaTable = {
  name: 'COLLATION_CHARACTER_SET_APPLICABILITY',
  columns: defined('COLLATION_NAME varchar(32), CHARACTER_SET_NAME varchar(32)'),
  rows: ({ parts }) => collationsOf(parts.profile.name).map(({ name, charset }) => [name, charset]),
};

const COMMENT = 'Supports transactions, row-level locking, and foreign keys';

export const ENGINES: SchemaTable = {
  name: 'ENGINES',
  columns: defined(`
    ENGINE varchar(64), SUPPORT varchar(8), COMMENT varchar(80), TRANSACTIONS varchar(3),
    XA varchar(3), SAVEPOINTS varchar(3)
  `),
  rows: () => [['InnoDB', 'DEFAULT', COMMENT, 'YES', 'YES', 'YES']],
};

export const SCHEMATA: SchemaTable = {
  name: 'SCHEMATA',
  columns: defined(`
    CATALOG_NAME varchar(512), SCHEMA_NAME varchar(64), DEFAULT_CHARACTER_SET_NAME varchar(64),
    DEFAULT_COLLATION_NAME varchar(32), SQL_PATH varchar(512),
    TIDB_PLACEMENT_POLICY_NAME varchar(64)
  `),
  rows: ({ parts }) =>
    parts.shared.schema.databaseNames().map((name) => {
      const collation = parts.shared.schema.collationOf(name);
      return [CATALOG, name, charsetName(collation), collation, null, null];
    }),
};
