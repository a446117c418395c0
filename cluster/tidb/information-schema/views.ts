import { CATALOG, defined, type SchemaTable } from './definition.ts';

/** The columns from CHECK_OPTION on. */
const OPTIONS = ['NONE', 'NO', 'root@%', 'DEFINER', 'utf8mb4', 'utf8mb4_0900_ai_ci'];

/** Empty, except with MySQL's behaviour. */
export const VIEWS: SchemaTable = {
  name: 'VIEWS',
  columns: defined(`
    TABLE_CATALOG varchar(512) not null, TABLE_SCHEMA varchar(64) not null,
    TABLE_NAME varchar(64) not null, VIEW_DEFINITION longtext not null,
    CHECK_OPTION varchar(8) not null, IS_UPDATABLE varchar(3) not null,
    DEFINER varchar(77) not null, SECURITY_TYPE varchar(7) not null,
    CHARACTER_SET_CLIENT varchar(32) not null, COLLATION_CONNECTION varchar(32) not null`),
  rows: ({ parts }) =>
    [...parts.shared.schema.views.all].map(({ database, name, query }) => [
      CATALOG,
      database,
      name,
      query,
      ...OPTIONS,
    ]),
};
