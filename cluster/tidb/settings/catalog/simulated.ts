/** Variables that work here as in TiDB; the last column names the file that reads them. */
export const SIMULATED = `
allow_auto_random_explicit_insert            | both              | bool                       | OFF | executor/write/insert.ts
auto_increment_increment                     | both              | uint 1..65535              | 1 | executor/write/insert.ts
auto_increment_offset                        | both              | uint 1..65535              | 1 | executor/write/insert.ts
autocommit                                   | both              | bool                       | ON | settings/statement-settings.ts
character_set_client                         | both              | charset                    | utf8mb4 | settings/set-statement.ts
character_set_connection                     | both              | charset                    | utf8mb4 | settings/set-statement.ts
character_set_results                        | both              | charset or empty           | utf8mb4 | settings/set-statement.ts
collation_connection                         | both              | collation                  | utf8mb4_bin | settings/statement-settings.ts
cte_max_recursion_depth                      | both              | int 0..4294967295          | 1000 | executor/cte/cte.ts
error_count                                  | session read-only | text                       | 0 | session/state-variables.ts
foreign_key_checks (8.5)                     | both              | bool                       | ON | planner/dml.ts
group_concat_max_len                         | both              | uint 4..18446744073709551615 | 1024 | executor/aggregate/states/group-concat.ts
identity (5.5)                               | session           | text                       | 0 | session/state-variables.ts
identity (6.5)                               | session           | int 0..9223372036854775807 or empty | 0 | session/state-variables.ts
identity (8.5)                               | session           | uint 0..18446744073709551615 or empty | 0 | session/state-variables.ts
innodb_lock_wait_timeout (5.5)               | both              | uint 1..1073741824         | 50 | settings/statement-settings.ts
innodb_lock_wait_timeout (6.5-8.5)           | both              | uint 1..3600               | 50 | settings/statement-settings.ts
last_insert_id (5.5)                         | session           | text                       | 0 | session/state-variables.ts
last_insert_id (6.5)                         | session           | int 0..9223372036854775807 or empty | 0 | session/state-variables.ts
last_insert_id (8.5)                         | session           | uint 0..18446744073709551615 or empty | 0 | session/state-variables.ts
max_execution_time                           | both              | uint 0..2147483647         | 0 | session/session.ts
sql_mode                                     | both              | sql-mode                   | ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO,NO_AUTO_CREATE_USER,NO_ENGINE_SUBSTITUTION | settings/sql-mode.ts
sql_select_limit                             | both              | uint 0..18446744073709551615 | 18446744073709551615 | settings/statement-settings.ts
tidb_analyze_column_options (8.5)            | global            | text                       | PREDICATE | statement/unplanned-statement.ts
tidb_backoff_weight (5.5)                    | both               | uint 1..2147483647         | 2 | settings/statement-settings.ts
tidb_backoff_weight (6.5-8.5)                | both               | uint 0..2147483647         | 2 | settings/statement-settings.ts
tidb_constraint_check_in_place_pessimistic (6.5-8.5) | session            | bool                       | ON | settings/statement-settings.ts
tidb_cost_model_version (6.5-8.5)            | both              | int 1..2                   | 2 | planner/scope.ts
tidb_distsql_scan_concurrency                | both              | uint 1..256                | 15 | settings/statement-settings.ts
tidb_enable_1pc                              | both              | bool                       | ON | settings/statement-settings.ts
tidb_enable_async_commit                     | both              | bool                       | ON | settings/statement-settings.ts
tidb_enable_clustered_index (5.5)            | both              | enum OFF,ON,INT_ONLY       | INT_ONLY | ddl/table-context.ts
tidb_enable_clustered_index (6.5-8.5)        | both              | clustering                 | ON | ddl/table-context.ts
tidb_enable_noop_functions                   | both              | enum OFF,ON,WARN           | OFF | settings/domain.ts
tidb_enable_paging (5.5)                     | both              | bool                       | OFF | settings/statement-settings.ts
tidb_enable_paging (6.5-8.5)                 | both              | bool                       | ON | settings/statement-settings.ts
tidb_enable_rate_limit_action (5.5)          | both              | bool                       | ON | settings/statement-settings.ts
tidb_enable_rate_limit_action (6.5-8.5)      | both              | bool                       | OFF | settings/statement-settings.ts
tidb_enable_tmp_storage_on_oom (6.5-8.5)     | global            | bool                       | ON | settings/statement-settings.ts
tidb_executor_concurrency                    | both              | uint 1..256                | 5 | executor/join/hash-join.ts
tidb_expensive_query_time_threshold (5.5)    | process           | uint 10..2147483647        | 60 | statement/expensive-query.ts
tidb_expensive_query_time_threshold (6.5-8.5) | instance          | uint 10..2147483647        | 60 | statement/expensive-query.ts
tidb_gc_enable                               | global            | bool                       | ON | boot.ts
tidb_gc_life_time                            | global            | duration 10m0s..8760h0m0s  | 10m0s | boot.ts
tidb_gc_run_interval                         | global            | duration 10m0s..8760h0m0s  | 10m0s | boot.ts
tidb_gogc_tuner_threshold (6.5-8.5)          | global            | float 0..18446744073709551615 | 0.6 | settings/memory-variables.ts
tidb_lock_unchanged_keys (8.5)               | both              | bool                       | ON | settings/statement-settings.ts
tidb_mem_oom_action (6.5-8.5)                | global            | enum CANCEL,LOG            | CANCEL | settings/statement-settings.ts
tidb_mem_quota_query (5.5)                   | session           | int -1..9223372036854775807 | 1073741824 | settings/statement-settings.ts
tidb_mem_quota_query (6.5-8.5)               | both              | int -1..9223372036854775807 | 1073741824 | settings/statement-settings.ts
tidb_memory_usage_alarm_keep_record_num (6.5-8.5) | global            | int 1..10000               | 5 | session/memory-host.ts
tidb_memory_usage_alarm_ratio (5.5)          | process           | float 0..1                 | 0.8 | session/memory-host.ts
tidb_memory_usage_alarm_ratio (6.5-8.5)      | global            | float 0..1                 | 0.7 | session/memory-host.ts
tidb_read_staleness (5.5)                    | session           | past                       |  | session/stale-read.ts
tidb_read_staleness (6.5-8.5)                | session           | int -2147483648..0 or empty | 0 | session/stale-read.ts
tidb_replica_read (5.5)                      | both              | enum leader,follower,leader-and-follower,[closest-replicas] | leader | settings/statement-settings.ts
tidb_replica_read (6.5)                      | both              | enum leader,follower,leader-and-follower,[closest-replicas],[closest-adaptive] | leader | settings/statement-settings.ts
tidb_replica_read (8.5)                      | both              | enum leader,[prefer-leader],follower,leader-and-follower,[closest-replicas],[closest-adaptive],[learner] | leader | settings/statement-settings.ts
tidb_retry_limit                             | both              | int -1..9223372036854775807 | 10 | session/session-transaction.ts
tidb_server_memory_limit (6.5-8.5)           | global            | text                       | 80% | session/memory-host.ts
tidb_server_memory_limit_gc_trigger (6.5-8.5) | global            | text                       | 0.7 | session/memory-host.ts
tidb_server_memory_limit_sess_min_size (6.5-8.5) | global            | text                       | 134217728 | session/memory-host.ts
tidb_skip_isolation_level_check              | both              | bool                       | OFF | settings/domain.ts
tidb_slow_log_threshold (5.5)                | session            | int -1..9223372036854775807 | 300 | settings/statement-settings.ts
tidb_slow_log_threshold (6.5-8.5)            | instance           | int -1..9223372036854775807 | 300 | settings/statement-settings.ts
tidb_txn_entry_size_limit (8.5)              | both              | uint 0..125829120          | 0 | settings/statement-settings.ts
tidb_txn_mode                                | both              | enum pessimistic,optimistic or empty | pessimistic | settings/statement-settings.ts
tidb_window_concurrency                      | both              | int 1..256 or -1 instead tidb_executor_concurrency | -1 | planner/window/window.ts
time_zone                                    | both              | time-zone                  | SYSTEM | settings/statement-settings.ts
timestamp                                    | session           | float 0..2147483647        | 0 | settings/statement-settings.ts
transaction_isolation                        | both              | isolation                  | REPEATABLE-READ | settings/set-statement.ts
tx_isolation                                 | both              | isolation                  | REPEATABLE-READ | settings/global-variables.ts
tx_isolation_one_shot                        | session           | isolation or empty         |  | session/session-transaction.ts
version                                      | none              | text                       |  | executor/expression/expression-function.ts
wait_timeout                                 | both              | uint 0..31536000           | 28800 | session/session.ts
warning_count                                | session read-only | text                       | 0 | session/state-variables.ts
`;
