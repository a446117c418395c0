import { VIRTUAL_EPOCH_US } from '../../shared/calendar.ts';
import type { ProfileName } from '../../shared/profiles.ts';
import type { Value } from '../executor/expression/value.ts';
import type { ExecDetails } from '../memory/exec-details.ts';
import { sqlDigest } from '../sql/sql-digest.ts';
import type { EndedStatement } from '../statement/statement-history.ts';
import { defined, namedRow, type SchemaTable } from './definition.ts';

const COLUMNS = defined(`
    Time timestamp(6) not null primary key, Txn_start_ts bigint(20) unsigned, User varchar(64),
    Host varchar(64), Conn_ID bigint(20) unsigned, Session_alias varchar(64),
    Exec_retry_count bigint(20) unsigned, Exec_retry_time double, Query_time double,
    Parse_time double, Compile_time double, Rewrite_time double,
    Preproc_subqueries bigint(20) unsigned, Preproc_subqueries_time double, Optimize_time double,
    Wait_TS double, Prewrite_time double, Wait_prewrite_binlog_time double, Commit_time double,
    Get_commit_ts_time double, Commit_backoff_time double, Backoff_types varchar(64),
    Resolve_lock_time double, Local_latch_wait_time double, Write_keys bigint(22),
    Write_size bigint(22), Prewrite_region bigint(22), Txn_retry bigint(22), Cop_time double,
    Process_time double, Wait_time double, Backoff_time double, LockKeys_time double,
    Request_count bigint(20) unsigned, Total_keys bigint(20) unsigned,
    Process_keys bigint(20) unsigned, Rocksdb_delete_skipped_count bigint(20) unsigned,
    Rocksdb_key_skipped_count bigint(20) unsigned,
    Rocksdb_block_cache_hit_count bigint(20) unsigned, Rocksdb_block_read_count bigint(20) unsigned,
    Rocksdb_block_read_byte bigint(20) unsigned, DB varchar(64), Index_names varchar(100),
    Is_internal tinyint(1), Digest varchar(64), Stats varchar(512), Cop_proc_avg double,
    Cop_proc_p90 double, Cop_proc_max double, Cop_proc_addr varchar(64), Cop_wait_avg double,
    Cop_wait_p90 double, Cop_wait_max double, Cop_wait_addr varchar(64), Mem_max bigint(20),
    Disk_max bigint(20), KV_total double, PD_total double, Backoff_total double,
    Write_sql_response_total double, Result_rows bigint(22), Warnings longtext,
    Backoff_Detail varchar(4096), Prepared tinyint(1), Succ tinyint(1), IsExplicitTxn tinyint(1),
    IsWriteCacheTable tinyint(1), Plan_from_cache tinyint(1), Plan_from_binding tinyint(1),
    Has_more_results tinyint(1), Resource_group varchar(64), Request_unit_read double,
    Request_unit_write double, Time_queued_by_rc double, Tidb_cpu_time double, Tikv_cpu_time double,
    Plan longtext, Plan_digest varchar(128), Binary_plan longtext, Prev_stmt longtext,
    Query longtext
  `);

/** Statements that took at least `tidb_slow_log_threshold`. */
export const SLOW_QUERY: SchemaTable = {
  name: 'SLOW_QUERY',
  columns: COLUMNS,
  since: {
    'v6.5.0': ['Has_more_results', 'Binary_plan'],
    'v8.5.0': [
      'Session_alias',
      'Warnings',
      'Resource_group',
      'Request_unit_read',
      'Request_unit_write',
      'Time_queued_by_rc',
      'Tidb_cpu_time',
      'Tikv_cpu_time',
    ],
  },
  rows: ({ history, parts }) =>
    history.slow.map((statement) => namedRow(COLUMNS, valuesOf(statement, parts.profile.name))),
};

function valuesOf(statement: EndedStatement, version: ProfileName): Record<string, Value> {
  const { peer, endedUs, latencyUs, succeeded, inTransaction } = statement;
  return {
    ...readValues(statement.reads),
    Digest: sqlDigest(statement.sql, version),
    Time: VIRTUAL_EPOCH_US + endedUs,
    Txn_start_ts: statement.txnStartTs,
    User: peer.user,
    Host: peer.address.slice(0, peer.address.lastIndexOf(':')),
    Conn_ID: statement.connectionId,
    Query_time: seconds(latencyUs),
    DB: statement.database,
    Mem_max: statement.memory,
    Disk_max: statement.disk,
    Result_rows: statement.resultRows,
    Succ: succeeded ? 1 : 0,
    IsExplicitTxn: inTransaction ? 1 : 0,
    Resource_group: 'default',
    Query: `${statement.sql.replace(/;\s*$/, '')};`,
  };
}

function readValues(reads: ExecDetails | undefined): Record<string, Value> {
  if (reads === undefined || reads.tasks.length === 0) return {};
  const processing = reads.spread('processUs');
  const waiting = reads.spread('waitUs');
  return {
    Cop_time: seconds(reads.copUs),
    Process_time: seconds(reads.total('processUs')),
    Wait_time: seconds(reads.total('waitUs')),
    Backoff_time: seconds(reads.total('backoffUs')),
    Request_count: reads.tasks.length,
    Total_keys: reads.total('totalKeys'),
    Process_keys: reads.total('processKeys'),
    Cop_proc_avg: seconds(processing.avgUs),
    Cop_proc_p90: seconds(processing.p90Us),
    Cop_proc_max: seconds(processing.maxUs),
    Cop_proc_addr: processing.maxAddress,
    Cop_wait_avg: seconds(waiting.avgUs),
    Cop_wait_p90: seconds(waiting.p90Us),
    Cop_wait_max: seconds(waiting.maxUs),
    Cop_wait_addr: waiting.maxAddress,
  };
}

function seconds(us: number): number {
  return us / 1_000_000;
}
