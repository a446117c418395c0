import { defined, type SchemaTable } from './definition.ts';

/** Tables about features that do not exist here: clients ask for them and find no row. */
export const EMPTY_TABLES: readonly SchemaTable[] = [
  empty(
    'VIEWS',
    `TABLE_CATALOG varchar(512) not null, TABLE_SCHEMA varchar(64) not null,
    TABLE_NAME varchar(64) not null, VIEW_DEFINITION longtext not null,
    CHECK_OPTION varchar(8) not null, IS_UPDATABLE varchar(3) not null,
    DEFINER varchar(77) not null, SECURITY_TYPE varchar(7) not null,
    CHARACTER_SET_CLIENT varchar(32) not null, COLLATION_CONNECTION varchar(32) not null`,
  ),
  empty(
    'TRIGGERS',
    `TRIGGER_CATALOG varchar(512), TRIGGER_SCHEMA varchar(64), TRIGGER_NAME varchar(64),
    EVENT_MANIPULATION varchar(6), EVENT_OBJECT_CATALOG varchar(512),
    EVENT_OBJECT_SCHEMA varchar(64), EVENT_OBJECT_TABLE varchar(64), ACTION_ORDER bigint(4),
    ACTION_CONDITION text, ACTION_STATEMENT text, ACTION_ORIENTATION varchar(9),
    ACTION_TIMING varchar(6), ACTION_REFERENCE_OLD_TABLE varchar(64),
    ACTION_REFERENCE_NEW_TABLE varchar(64), ACTION_REFERENCE_OLD_ROW varchar(3),
    ACTION_REFERENCE_NEW_ROW varchar(3), CREATED datetime, SQL_MODE varchar(8192),
    DEFINER varchar(77), CHARACTER_SET_CLIENT varchar(32), COLLATION_CONNECTION varchar(32),
    DATABASE_COLLATION varchar(32)`,
  ),
  empty(
    'EVENTS',
    `EVENT_CATALOG varchar(64) not null, EVENT_SCHEMA varchar(64) not null,
    EVENT_NAME varchar(64) not null, DEFINER varchar(77) not null, TIME_ZONE varchar(64) not null,
    EVENT_BODY varchar(8) not null, EVENT_DEFINITION longtext, EVENT_TYPE varchar(9) not null,
    EXECUTE_AT datetime, INTERVAL_VALUE varchar(256), INTERVAL_FIELD varchar(18),
    SQL_MODE varchar(8192) not null, STARTS datetime, ENDS datetime, STATUS varchar(18) not null,
    ON_COMPLETION varchar(12) not null, CREATED datetime not null, LAST_ALTERED datetime not null,
    LAST_EXECUTED datetime, EVENT_COMMENT varchar(64) not null, ORIGINATOR int(10) not null,
    CHARACTER_SET_CLIENT varchar(32) not null, COLLATION_CONNECTION varchar(32) not null,
    DATABASE_COLLATION varchar(32) not null`,
  ),
  empty(
    'ROUTINES',
    `SPECIFIC_NAME varchar(64) not null, ROUTINE_CATALOG varchar(512) not null,
    ROUTINE_SCHEMA varchar(64) not null, ROUTINE_NAME varchar(64) not null,
    ROUTINE_TYPE varchar(9) not null, DATA_TYPE varchar(64) not null,
    CHARACTER_MAXIMUM_LENGTH int(21), CHARACTER_OCTET_LENGTH int(21),
    NUMERIC_PRECISION bigint(21), NUMERIC_SCALE int(21), DATETIME_PRECISION bigint(21),
    CHARACTER_SET_NAME varchar(64), COLLATION_NAME varchar(64), DTD_IDENTIFIER longtext,
    ROUTINE_BODY varchar(8) not null, ROUTINE_DEFINITION longtext, EXTERNAL_NAME varchar(64),
    EXTERNAL_LANGUAGE varchar(64), PARAMETER_STYLE varchar(8) not null,
    IS_DETERMINISTIC varchar(3) not null, SQL_DATA_ACCESS varchar(64) not null,
    SQL_PATH varchar(64), SECURITY_TYPE varchar(7) not null, CREATED datetime not null,
    LAST_ALTERED datetime not null, SQL_MODE varchar(8192) not null, ROUTINE_COMMENT longtext,
    DEFINER varchar(77) not null, CHARACTER_SET_CLIENT varchar(32) not null,
    COLLATION_CONNECTION varchar(32) not null, DATABASE_COLLATION varchar(32) not null`,
  ),
  empty(
    'FILES',
    `FILE_ID bigint(4), FILE_NAME varchar(4000), FILE_TYPE varchar(20),
    TABLESPACE_NAME varchar(64), TABLE_CATALOG varchar(64), TABLE_SCHEMA varchar(64),
    TABLE_NAME varchar(64), LOGFILE_GROUP_NAME varchar(64), LOGFILE_GROUP_NUMBER bigint(32),
    ENGINE varchar(64), FULLTEXT_KEYS varchar(64), DELETED_ROWS bigint(4), UPDATE_COUNT bigint(4),
    FREE_EXTENTS bigint(4), TOTAL_EXTENTS bigint(4), EXTENT_SIZE bigint(4),
    INITIAL_SIZE bigint(21), MAXIMUM_SIZE bigint(21), AUTOEXTEND_SIZE bigint(21),
    CREATION_TIME datetime, LAST_UPDATE_TIME datetime, LAST_ACCESS_TIME datetime,
    RECOVER_TIME bigint(4), TRANSACTION_COUNTER bigint(4), VERSION bigint(21),
    ROW_FORMAT varchar(21), TABLE_ROWS bigint(21), AVG_ROW_LENGTH bigint(21),
    DATA_LENGTH bigint(21), MAX_DATA_LENGTH bigint(21), INDEX_LENGTH bigint(21),
    DATA_FREE bigint(21), CREATE_TIME datetime, UPDATE_TIME datetime, CHECK_TIME datetime,
    CHECKSUM bigint(21), STATUS varchar(20), EXTRA varchar(255)`,
  ),
  empty(
    'SEQUENCES',
    `TABLE_CATALOG varchar(512) not null, SEQUENCE_SCHEMA varchar(64) not null,
    SEQUENCE_NAME varchar(64) not null, CACHE tinyint not null, CACHE_VALUE bigint(21),
    CYCLE tinyint not null, INCREMENT bigint(21) not null, MAX_VALUE bigint(21),
    MIN_VALUE bigint(21), START bigint(21), COMMENT varchar(64)`,
  ),
];

function empty(name: string, columns: string): SchemaTable {
  return { name, columns: defined(columns), rows: () => [] };
}
