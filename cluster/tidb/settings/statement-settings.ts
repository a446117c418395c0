import { sqlModesOf } from './sql-mode.ts';
import { zoneOf } from './time-zone.ts';

/** Settings that every statement needs, parsed once from the session's variables. */
export type StatementSettings = Readonly<ReturnType<typeof statementSettings>>;

const NO_LIMIT = '18446744073709551615';

/** Parses the settings; `text` returns a variable's value. */
export function statementSettings(text: (name: string) => string) {
  const isOn = (name: string): boolean => text(name) === 'ON';
  const limit = text('sql_select_limit');
  const seconds = Number(text('timestamp'));
  const collation = text('collation_connection');
  return {
    zone: zoneOf(text('time_zone')),
    /** Maximum rows of a SELECT without LIMIT; undefined means no limit. */
    selectLimit: limit === NO_LIMIT ? undefined : BigInt(limit),
    /** Fixed value of NOW(), in µs since the Unix epoch; undefined means the current time. */
    timestampUs: seconds > 0 ? Math.round(seconds * 1_000_000) : undefined,
    modes: sqlModesOf(text('sql_mode')),
    collation: collation === 'utf8mb4_bin' ? undefined : collation,
    autocommits: isOn('autocommit'),
    lockWaitUs: Number(text('innodb_lock_wait_timeout')) * 1_000_000,
    slowUs: Number(text('tidb_slow_log_threshold')) * 1000,
    quota: Number(text('tidb_mem_quota_query')),
    /** These two are empty in versions that lack the variable. */
    oomAction: text('tidb_mem_oom_action'),
    tmpStorage: text('tidb_enable_tmp_storage_on_oom'),
    scans: {
      concurrency: Number(text('tidb_distsql_scan_concurrency')),
      rateLimitAction: isOn('tidb_enable_rate_limit_action'),
      paging: isOn('tidb_enable_paging'),
    },
    pessimistic: text('tidb_txn_mode') === 'pessimistic',
    replicaRead: text('tidb_replica_read'),
    isolation: text('transaction_isolation'),
    nextIsolation: text('tx_isolation_one_shot'),
    checksInPlace: text('tidb_constraint_check_in_place_pessimistic') !== 'OFF',
    locksUnchanged: isOn('tidb_lock_unchanged_keys'),
    entryLimit: Number(text('tidb_txn_entry_size_limit')),
    backoffWeight: Number(text('tidb_backoff_weight')),
    asyncCommit: isOn('tidb_enable_async_commit'),
    onePc: isOn('tidb_enable_1pc'),
  };
}
