import { VIRTUAL_EPOCH_US } from '../executor/expression/dates/temporal.ts';
import type { Value } from '../executor/expression/value.ts';
import type { TidbNode } from '../node.ts';
import type { Statement } from '../sql/index.ts';
import { namedTables } from '../statement/expensive-query.ts';
import { normalizedSql, sqlDigest } from '../statement/sql-digest.ts';
import type { Measure, StatementSummary, SummaryWindow } from '../statement/statement-history.ts';
import { dateOf, defined, namedRow, type SchemaTable } from './definition.ts';

const COLUMNS = defined(`
    SUMMARY_BEGIN_TIME timestamp not null, SUMMARY_END_TIME timestamp not null,
    STMT_TYPE varchar(64) not null, SCHEMA_NAME varchar(64), DIGEST varchar(64),
    DIGEST_TEXT text not null, TABLE_NAMES text, INDEX_NAMES text, SAMPLE_USER varchar(64),
    EXEC_COUNT bigint(20) unsigned not null, SUM_ERRORS int(11) unsigned not null,
    SUM_WARNINGS int(11) unsigned not null, SUM_LATENCY bigint(20) unsigned not null,
    MAX_LATENCY bigint(20) unsigned not null, MIN_LATENCY bigint(20) unsigned not null,
    AVG_LATENCY bigint(20) unsigned not null, AVG_PARSE_LATENCY bigint(20) unsigned not null,
    MAX_PARSE_LATENCY bigint(20) unsigned not null,
    AVG_COMPILE_LATENCY bigint(20) unsigned not null,
    MAX_COMPILE_LATENCY bigint(20) unsigned not null, SUM_COP_TASK_NUM bigint(20) unsigned not null,
    MAX_COP_PROCESS_TIME bigint(20) unsigned not null, MAX_COP_PROCESS_ADDRESS varchar(256),
    MAX_COP_WAIT_TIME bigint(20) unsigned not null, MAX_COP_WAIT_ADDRESS varchar(256),
    AVG_PROCESS_TIME bigint(20) unsigned not null, MAX_PROCESS_TIME bigint(20) unsigned not null,
    AVG_WAIT_TIME bigint(20) unsigned not null, MAX_WAIT_TIME bigint(20) unsigned not null,
    AVG_BACKOFF_TIME bigint(20) unsigned not null, MAX_BACKOFF_TIME bigint(20) unsigned not null,
    AVG_TOTAL_KEYS bigint(20) unsigned not null, MAX_TOTAL_KEYS bigint(20) unsigned not null,
    AVG_PROCESSED_KEYS bigint(20) unsigned not null,
    MAX_PROCESSED_KEYS bigint(20) unsigned not null,
    AVG_ROCKSDB_DELETE_SKIPPED_COUNT double unsigned not null,
    MAX_ROCKSDB_DELETE_SKIPPED_COUNT int(11) unsigned not null,
    AVG_ROCKSDB_KEY_SKIPPED_COUNT double unsigned not null,
    MAX_ROCKSDB_KEY_SKIPPED_COUNT int(11) unsigned not null,
    AVG_ROCKSDB_BLOCK_CACHE_HIT_COUNT double unsigned not null,
    MAX_ROCKSDB_BLOCK_CACHE_HIT_COUNT int(11) unsigned not null,
    AVG_ROCKSDB_BLOCK_READ_COUNT double unsigned not null,
    MAX_ROCKSDB_BLOCK_READ_COUNT int(11) unsigned not null,
    AVG_ROCKSDB_BLOCK_READ_BYTE double unsigned not null,
    MAX_ROCKSDB_BLOCK_READ_BYTE int(11) unsigned not null,
    AVG_PREWRITE_TIME bigint(20) unsigned not null, MAX_PREWRITE_TIME bigint(20) unsigned not null,
    AVG_COMMIT_TIME bigint(20) unsigned not null, MAX_COMMIT_TIME bigint(20) unsigned not null,
    AVG_GET_COMMIT_TS_TIME bigint(20) unsigned not null,
    MAX_GET_COMMIT_TS_TIME bigint(20) unsigned not null,
    AVG_COMMIT_BACKOFF_TIME bigint(20) unsigned not null,
    MAX_COMMIT_BACKOFF_TIME bigint(20) unsigned not null,
    AVG_RESOLVE_LOCK_TIME bigint(20) unsigned not null,
    MAX_RESOLVE_LOCK_TIME bigint(20) unsigned not null,
    AVG_LOCAL_LATCH_WAIT_TIME bigint(20) unsigned not null,
    MAX_LOCAL_LATCH_WAIT_TIME bigint(20) unsigned not null, AVG_WRITE_KEYS double unsigned not null,
    MAX_WRITE_KEYS bigint(20) unsigned not null, AVG_WRITE_SIZE double unsigned not null,
    MAX_WRITE_SIZE bigint(20) unsigned not null, AVG_PREWRITE_REGIONS double unsigned not null,
    MAX_PREWRITE_REGIONS int(11) unsigned not null, AVG_TXN_RETRY double unsigned not null,
    MAX_TXN_RETRY int(11) unsigned not null, SUM_EXEC_RETRY bigint(20) unsigned not null,
    SUM_EXEC_RETRY_TIME bigint(20) unsigned not null,
    SUM_BACKOFF_TIMES bigint(20) unsigned not null, BACKOFF_TYPES varchar(1024),
    AVG_MEM bigint(20) unsigned not null, MAX_MEM bigint(20) unsigned not null,
    AVG_DISK bigint(20) unsigned not null, MAX_DISK bigint(20) unsigned not null,
    AVG_KV_TIME bigint(22) unsigned not null, AVG_PD_TIME bigint(22) unsigned not null,
    AVG_BACKOFF_TOTAL_TIME bigint(22) unsigned not null,
    AVG_WRITE_SQL_RESP_TIME bigint(22) unsigned not null,
    AVG_TIDB_CPU_TIME bigint unsigned not null, AVG_TIKV_CPU_TIME bigint unsigned not null,
    MAX_RESULT_ROWS bigint(22) not null, MIN_RESULT_ROWS bigint(22) not null,
    AVG_RESULT_ROWS bigint(22) not null, PREPARED tinyint(1) not null,
    AVG_AFFECTED_ROWS double unsigned not null, FIRST_SEEN timestamp not null,
    LAST_SEEN timestamp not null, PLAN_IN_CACHE tinyint(1) not null,
    PLAN_CACHE_HITS bigint(20) not null, PLAN_IN_BINDING tinyint(1) not null,
    QUERY_SAMPLE_TEXT text, PREV_SAMPLE_TEXT text, PLAN_DIGEST varchar(64), PLAN text,
    BINARY_PLAN text, CHARSET varchar(64), COLLATION varchar(64), PLAN_HINT varchar(64),
    MAX_REQUEST_UNIT_READ double unsigned not null, AVG_REQUEST_UNIT_READ double unsigned not null,
    MAX_REQUEST_UNIT_WRITE double unsigned not null,
    AVG_REQUEST_UNIT_WRITE double unsigned not null, MAX_QUEUED_RC_TIME bigint unsigned not null,
    AVG_QUEUED_RC_TIME bigint unsigned not null, RESOURCE_GROUP varchar(64),
    PLAN_CACHE_UNQUALIFIED bigint not null, PLAN_CACHE_UNQUALIFIED_LAST_REASON text
  `);

const NS_PER_US = 1000;

/** Statements of the last half hour, those that differ only in their values as one. */
export const STATEMENTS_SUMMARY: SchemaTable = {
  name: 'STATEMENTS_SUMMARY',
  columns: COLUMNS,
  since: {
    'v6.5.0': ['BINARY_PLAN'],
    'v8.5.0': [
      ...['AVG_TIDB_CPU_TIME', 'AVG_TIKV_CPU_TIME', 'CHARSET', 'COLLATION', 'PLAN_HINT'],
      ...['MAX_REQUEST_UNIT_READ', 'AVG_REQUEST_UNIT_READ', 'MAX_REQUEST_UNIT_WRITE'],
      ...['AVG_REQUEST_UNIT_WRITE', 'MAX_QUEUED_RC_TIME', 'AVG_QUEUED_RC_TIME', 'RESOURCE_GROUP'],
      ...['PLAN_CACHE_UNQUALIFIED', 'PLAN_CACHE_UNQUALIFIED_LAST_REASON'],
    ],
  },
  rows: (node) => node.history.windows.slice(-1).flatMap((window) => rowsOf(window, node)),
};

/** The same of each half hour of the last twelve hours. */
export const STATEMENTS_SUMMARY_HISTORY: SchemaTable = {
  ...STATEMENTS_SUMMARY,
  name: 'STATEMENTS_SUMMARY_HISTORY',
  rows: (node) => node.history.windows.flatMap((window) => rowsOf(window, node)),
};

function rowsOf({ fromUs, untilUs, summaries }: SummaryWindow, { parts }: TidbNode): Value[][] {
  const { name: profile } = parts.profile;
  return [...summaries.values()].map((summary) => {
    const { sample, statement } = summary;
    const tables = namedTables(statement).map(({ schema, name }) => {
      return `${schema ?? sample.database}.${name}`.toLowerCase();
    });
    return namedRow(COLUMNS, {
      SUMMARY_BEGIN_TIME: VIRTUAL_EPOCH_US + fromUs,
      SUMMARY_END_TIME: VIRTUAL_EPOCH_US + untilUs,
      STMT_TYPE: labelOf(statement),
      SCHEMA_NAME: sample.database,
      DIGEST: sqlDigest(sample.sql, profile),
      DIGEST_TEXT: normalizedSql(sample.sql, profile),
      TABLE_NAMES: [...new Set(tables)].join(),
      SAMPLE_USER: sample.peer.user,
      QUERY_SAMPLE_TEXT: sample.sql,
      FIRST_SEEN: dateOf(sample.endedUs),
      LAST_SEEN: dateOf(summary.lastUs),
      RESOURCE_GROUP: 'default',
      ...countsOf(summary),
    });
  });
}

function countsOf(summary: StatementSummary): Record<string, Value> {
  const { count, latencyUs, memory, disk, resultRows } = summary;
  const average = ({ sum }: Measure): number => Math.floor(sum / count);
  return {
    EXEC_COUNT: count,
    SUM_ERRORS: summary.errors,
    SUM_WARNINGS: summary.warnings,
    SUM_LATENCY: latencyUs.sum * NS_PER_US,
    MAX_LATENCY: latencyUs.max * NS_PER_US,
    MIN_LATENCY: latencyUs.min * NS_PER_US,
    AVG_LATENCY: average(latencyUs) * NS_PER_US,
    SUM_COP_TASK_NUM: summary.copTasks,
    AVG_MEM: average(memory),
    MAX_MEM: memory.max,
    AVG_DISK: average(disk),
    MAX_DISK: disk.max,
    AVG_AFFECTED_ROWS: summary.affectedRows / count,
    MAX_RESULT_ROWS: resultRows.max,
    MIN_RESULT_ROWS: resultRows.min,
    AVG_RESULT_ROWS: average(resultRows),
  };
}

/** A kind that TiDB calls otherwise. */
const LABELS: Partial<Record<Statement['kind'], string>> = {
  'set-operation': 'Select',
  'set-variables': 'Set',
  'set-names': 'Set',
  'set-transaction': 'Set',
  explain: 'Explain',
};

/** `create-table` is CreateTable. Source: TiDB `ast.GetStmtLabel`. */
function labelOf({ kind }: Statement): string {
  const capital = (word: string): string => word.slice(0, 1).toUpperCase() + word.slice(1);
  return LABELS[kind] ?? kind.split('-').map(capital).join('');
}
