import { cached } from '../../../base/cached.ts';
import { VIRTUAL_EPOCH_US } from '../../shared/calendar.ts';
import type { ProfileName } from '../../shared/profiles.ts';
import type { Value } from '../executor/expression/value.ts';
import type { TidbNode } from '../node.ts';
import type { Statement } from '../sql/index.ts';
import { digestOf, normalizedSql } from '../sql/sql-digest.ts';
import { namedTables } from '../statement/expensive-query.ts';
import type { Measure, StatementSummary, SummaryWindow } from '../statement/statement-history.ts';
import { dateOf, defined, namedRow, type SchemaTable } from './definition.ts';

const BIG = 'bigint(20) unsigned not null';
const INT = 'int(11) unsigned not null';
const REAL = 'double unsigned not null';

/** Defines an AVG_ and a MAX_ column for each name in a list. */
function avgAndMax(figures: string, avg = BIG, max = BIG): string {
  return figures.replace(/\w+/g, (name) => `AVG_${name} ${avg}, MAX_${name} ${max}`);
}

const COLUMNS = defined(`
    SUMMARY_BEGIN_TIME timestamp not null, SUMMARY_END_TIME timestamp not null,
    STMT_TYPE varchar(64) not null, SCHEMA_NAME varchar(64), DIGEST varchar(64),
    DIGEST_TEXT text not null, TABLE_NAMES text, INDEX_NAMES text, SAMPLE_USER varchar(64),
  EXEC_COUNT ${BIG}, SUM_ERRORS ${INT}, SUM_WARNINGS ${INT},
  SUM_LATENCY ${BIG}, MAX_LATENCY ${BIG}, MIN_LATENCY ${BIG}, AVG_LATENCY ${BIG},
  ${avgAndMax('PARSE_LATENCY, COMPILE_LATENCY')}, SUM_COP_TASK_NUM ${BIG},
  MAX_COP_PROCESS_TIME ${BIG}, MAX_COP_PROCESS_ADDRESS varchar(256),
  MAX_COP_WAIT_TIME ${BIG}, MAX_COP_WAIT_ADDRESS varchar(256),
  ${avgAndMax('PROCESS_TIME, WAIT_TIME, BACKOFF_TIME, TOTAL_KEYS, PROCESSED_KEYS')},
  ${avgAndMax('ROCKSDB_DELETE_SKIPPED_COUNT, ROCKSDB_KEY_SKIPPED_COUNT', REAL, INT)},
  ${avgAndMax('ROCKSDB_BLOCK_CACHE_HIT_COUNT, ROCKSDB_BLOCK_READ_COUNT', REAL, INT)},
  ${avgAndMax('ROCKSDB_BLOCK_READ_BYTE', REAL, INT)},
  ${avgAndMax('PREWRITE_TIME, COMMIT_TIME, GET_COMMIT_TS_TIME, COMMIT_BACKOFF_TIME')},
  ${avgAndMax('RESOLVE_LOCK_TIME, LOCAL_LATCH_WAIT_TIME')},
  ${avgAndMax('WRITE_KEYS, WRITE_SIZE', REAL)},
  ${avgAndMax('PREWRITE_REGIONS, TXN_RETRY', REAL, INT)},
  SUM_EXEC_RETRY ${BIG}, SUM_EXEC_RETRY_TIME ${BIG}, SUM_BACKOFF_TIMES ${BIG},
  BACKOFF_TYPES varchar(1024), ${avgAndMax('MEM, DISK')},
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
  MAX_REQUEST_UNIT_READ ${REAL}, AVG_REQUEST_UNIT_READ ${REAL}, MAX_REQUEST_UNIT_WRITE ${REAL},
  AVG_REQUEST_UNIT_WRITE ${REAL}, MAX_QUEUED_RC_TIME bigint unsigned not null,
    AVG_QUEUED_RC_TIME bigint unsigned not null, RESOURCE_GROUP varchar(64),
    PLAN_CACHE_UNQUALIFIED bigint not null, PLAN_CACHE_UNQUALIFIED_LAST_REASON text
  `);

const NS_PER_US = 1000;

/** Statements of the current half-hour window, grouped by digest. */
export const STATEMENTS_SUMMARY: SchemaTable = {
  name: 'STATEMENTS_SUMMARY',
  columns: COLUMNS,
  since: {
    'v6.5.0': ['BINARY_PLAN'],
    'v8.5.0': [
      'AVG_TIDB_CPU_TIME',
      'AVG_TIKV_CPU_TIME',
      'CHARSET',
      'COLLATION',
      'PLAN_HINT',
      'MAX_REQUEST_UNIT_READ',
      'AVG_REQUEST_UNIT_READ',
      'MAX_REQUEST_UNIT_WRITE',
      'AVG_REQUEST_UNIT_WRITE',
      'MAX_QUEUED_RC_TIME',
      'AVG_QUEUED_RC_TIME',
      'RESOURCE_GROUP',
      'PLAN_CACHE_UNQUALIFIED',
      'PLAN_CACHE_UNQUALIFIED_LAST_REASON',
    ],
  },
  rows: (node) => node.history.windows.slice(-1).flatMap((window) => rowsOf(window, node)),
};

/** The same for every half-hour window of the last twelve hours. */
export const STATEMENTS_SUMMARY_HISTORY: SchemaTable = {
  ...STATEMENTS_SUMMARY,
  name: 'STATEMENTS_SUMMARY_HISTORY',
  rows: (node) => node.history.windows.flatMap((window) => rowsOf(window, node)),
};

/** Without these, every read of the table would tokenize and walk all statements again. */
const DIGESTS = new WeakMap<
  StatementSummary,
  readonly [digest: string, text: string, tables: string]
>();
const ROWS = new WeakMap<StatementSummary, { readonly count: number; readonly row: Value[] }>();

function rowsOf(window: SummaryWindow, { parts }: TidbNode): Value[][] {
  return [...window.summaries.values()].map((summary) => {
    const known = ROWS.get(summary);
    if (known?.count === summary.count) return known.row;
    const row = rowOf(summary, window, parts.profile.name);
    ROWS.set(summary, { count: summary.count, row });
    return row;
  });
}

function rowOf(
  summary: StatementSummary,
  { fromUs, untilUs }: SummaryWindow,
  profile: ProfileName,
): Value[] {
  const { sample, statement, count, latencyUs, memory, disk, resultRows } = summary;
  const average = ({ sum }: Measure): number => Math.floor(sum / count);
  const [digest, text, tables] = cached(DIGESTS, summary, () => {
    const normalized = normalizedSql(sample.sql, profile);
    const names = namedTables(statement).map(({ schema, name }) =>
      `${schema ?? sample.database}.${name}`.toLowerCase(),
    );
    return [digestOf(normalized), normalized, [...new Set(names)].join()];
  });
  return namedRow(COLUMNS, {
    SUMMARY_BEGIN_TIME: VIRTUAL_EPOCH_US + fromUs,
    SUMMARY_END_TIME: VIRTUAL_EPOCH_US + untilUs,
    STMT_TYPE: labelOf(statement),
    SCHEMA_NAME: sample.database,
    DIGEST: digest,
    DIGEST_TEXT: text,
    TABLE_NAMES: tables,
    SAMPLE_USER: sample.peer.user,
    QUERY_SAMPLE_TEXT: sample.sql,
    FIRST_SEEN: dateOf(sample.endedUs),
    LAST_SEEN: dateOf(summary.lastUs),
    RESOURCE_GROUP: 'default',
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
  });
}

/** Converts `create-table` to CreateTable. Source: TiDB `ast.GetStmtLabel`. */
function labelOf({ kind }: Statement): string {
  if (kind === 'set-operation') return 'Select';
  if (kind === 'set-variables' || kind === 'set-names' || kind === 'set-transaction') return 'Set';
  return kind.replace(/(?:^|-)(\w)/g, (_, first: string) => first.toUpperCase());
}
