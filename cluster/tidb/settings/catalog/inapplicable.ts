/** Variables that control TiDB features that do not exist here, so no result depends on them. */
export const INAPPLICABLE = `
# Statistics are simple counts, which are complete and always loaded.
tidb_analyze_distsql_scan_concurrency (8.5)  | both     | uint 0..2147483647         | 4
tidb_analyze_partition_concurrency (6.5)     | both     | text                       | 1
tidb_analyze_partition_concurrency (8.5)     | both     | int 1..128                 | 2
tidb_analyze_skip_column_types (8.5)         | both     | text                       | json,blob,mediumblob,longblob,mediumtext,longtext
tidb_analyze_version                         | both     | int 1..2                   | 2
tidb_auto_analyze_concurrency (8.5)          | global   | int 0..2147483647          | 1
tidb_auto_analyze_end_time                   | global   | time                       | 23:59 +0000
tidb_auto_analyze_partition_batch_size (6.5) | global   | uint 1..1024               | 1
tidb_auto_analyze_partition_batch_size (8.5) | global   | uint 1..8192 instead nothing | 8192
tidb_auto_analyze_ratio                      | global   | float 0..18446744073709551615 | 0.5
tidb_auto_analyze_start_time                 | global   | time                       | 00:00 +0000
tidb_enable_analyze_snapshot (6.5-8.5)       | both     | bool                       | OFF
tidb_enable_async_merge_global_stats (8.5)   | both     | bool                       | ON
tidb_enable_auto_analyze (6.5-8.5)           | global   | bool                       | ON
tidb_enable_auto_analyze_priority_queue (8.5) | global   | bool                       | ON
tidb_enable_fast_analyze                     | both     | bool                       | OFF
tidb_enable_pseudo_for_outdated_stats (5.5)  | both     | bool                       | ON
tidb_enable_pseudo_for_outdated_stats (6.5-8.5) | both     | bool                       | OFF
tidb_enable_stats_owner (8.5)                | instance | bool                       | ON
tidb_max_auto_analyze_time (6.5-8.5)         | global   | int 0..2147483647          | 43200
tidb_persist_analyze_options                 | global   | bool                       | ON
tidb_stats_cache_mem_quota (6.5-8.5)         | global   | int 0..1099511627776       | 0
tidb_stats_load_pseudo_timeout (5.5)         | global   | text                       | false
tidb_stats_load_pseudo_timeout (6.5-8.5)     | global   | bool                       | ON
tidb_stats_load_sync_wait (5.5)              | both     | int 0..2147483647          | 0
tidb_stats_load_sync_wait (6.5-8.5)          | both     | int 0..2147483647          | 100

# There is no TiFlash.
tidb_allow_batch_cop                         | both    | int 0..2                   | 1
tidb_allow_fallback_to_tikv                  | both    | text                       |
tidb_allow_mpp                               | both    | bool                       | ON
tidb_allow_tiflash_cop (8.5)                 | both    | bool                       | OFF
tidb_batch_pending_tiflash_count (6.5-8.5)   | both    | uint 0..4294967295         | 4000
tidb_broadcast_join_threshold_count          | both    | int 0..9223372036854775807 | 10240
tidb_broadcast_join_threshold_size           | both    | int 0..9223372036854775807 | 104857600
tidb_enable_tiflash_pipeline_model (8.5)     | global  | bool instead nothing       | ON
tidb_enable_tiflash_read_for_write_stmt (6.5) | both    | bool                       | OFF
tidb_enable_tiflash_read_for_write_stmt (8.5) | both    | always-on                    | ON
tidb_enforce_mpp                             | session | bool                       | OFF
tidb_hash_exchange_with_new_collation        | both    | bool                       | ON
tidb_isolation_read_engines                  | session | engines                    | tikv,tiflash,tidb
tidb_max_bytes_before_tiflash_external_group_by (8.5) | both    | int -1..9223372036854775807 | -1
tidb_max_bytes_before_tiflash_external_join (8.5) | both    | int -1..9223372036854775807 | -1
tidb_max_bytes_before_tiflash_external_sort (8.5) | both    | int -1..9223372036854775807 | -1
tidb_max_tiflash_threads (6.5-8.5)           | both    | int -1..256                | -1
tidb_mpp_store_fail_ttl                      | both    | text                       | 60s
tidb_opt_broadcast_cartesian_join            | both    | int 0..2                   | 1
tidb_opt_broadcast_join (5.5)                | both    | bool                       | OFF
tidb_opt_enable_late_materialization (8.5)   | both    | bool                       | ON
tidb_opt_enable_mpp_shared_cte_execution (8.5) | both    | bool                       | OFF
tidb_opt_enable_three_stage_multi_distinct_agg (8.5) | both    | bool                       | OFF
tidb_opt_mpp_outer_join_fixed_build_side     | both    | bool                       | OFF
tidb_opt_skew_distinct_agg (6.5-8.5)         | both    | bool                       | OFF
tidb_opt_three_stage_distinct_agg (6.5-8.5)  | both    | bool                       | ON
tidb_opt_tiflash_concurrency_factor          | both    | float 1..18446744073709551615 | 24
tidb_prefer_broadcast_join_by_exchange_data_size (8.5) | both    | bool                       | OFF
tiflash_compute_dispatch_policy (8.5)        | both    | text                       | consistent_hash
tiflash_fastscan (6.5-8.5)                   | both    | bool                       | OFF
tiflash_fine_grained_shuffle_batch_size (6.5-8.5) | both    | uint 1..18446744073709551615 | 8192
tiflash_fine_grained_shuffle_stream_count (6.5-8.5) | both    | int -1..1024               | 0
tiflash_hashagg_preaggregation_mode (8.5)    | both    | text                       | force_preagg
tiflash_mem_quota_query_per_node (8.5)       | both    | int -1..9223372036854775807 | 0
tiflash_query_spill_ratio (8.5)              | both    | float 0..1                 | 0.7
tiflash_replica_read (8.5)                   | both    | enum all_replicas,closest_adaptive,closest_replicas | all_replicas

# The plan cache saves real CPU time and does not change results.
tidb_enable_general_plan_cache (6.5)         | both   | bool                       | OFF
tidb_enable_instance_plan_cache (8.5)        | global | bool                       | OFF
tidb_enable_non_prepared_plan_cache (8.5)    | both   | bool                       | OFF
tidb_enable_non_prepared_plan_cache_for_dml (8.5) | both   | bool                       | OFF
tidb_enable_plan_cache_for_param_limit (8.5) | both   | bool                       | ON
tidb_enable_plan_cache_for_subquery (8.5)    | both   | bool                       | ON
tidb_enable_prepared_plan_cache (6.5-8.5)    | both   | bool                       | ON
tidb_enable_prepared_plan_cache_memory_monitor (6.5-8.5) | both   | bool                       | ON
tidb_general_plan_cache_size (6.5)           | both   | uint 1..100000             | 100
tidb_ignore_prepared_cache_close_stmt (6.5-8.5) | both   | bool                       | OFF
tidb_instance_plan_cache_max_size (8.5)      | global | text                       | 104857600
tidb_instance_plan_cache_reserved_percentage (8.5) | global | float 0..1                 | 0.1
tidb_non_prepared_plan_cache_size (8.5)      | both   | uint 1..100000             | 100
tidb_plan_cache_invalidation_on_fresh_stats (8.5) | both   | bool                       | ON
tidb_plan_cache_max_plan_size (8.5)          | both   | uint 0..18446744073709551615 | 2097152
tidb_prepared_plan_cache_memory_guard_ratio (6.5-8.5) | global | float 0..1                 | 0.1
tidb_prepared_plan_cache_size (6.5-8.5)      | both   | uint 1..100000             | 100
tidb_session_plan_cache_size (8.5)           | both   | uint 1..100000             | 100

# There are no partitions, placement rules, tables with a TTL or cached tables, and foreign keys are
# checked from v6.6 on.
foreign_key_checks (5.5-6.5)                 | both   | bool                       | OFF
tidb_enable_exchange_partition (5.5)         | both   | bool                       | OFF
tidb_enable_exchange_partition (6.5)         | both   | bool                       | ON
tidb_enable_exchange_partition (8.5)         | both   | always-on                  | ON
tidb_enable_foreign_key (6.5)                | global | bool                       | OFF
tidb_enable_foreign_key (8.5)                | global | bool                       | ON
tidb_enable_list_partition (5.5)             | both   | bool                       | OFF
tidb_enable_list_partition (6.5)             | both   | bool                       | ON
tidb_enable_table_partition (5.5-6.5)        | both   | enum OFF,ON,AUTO           | ON
tidb_enable_table_partition (8.5)            | both   | always-on                  | ON
tidb_merge_partition_stats_concurrency (6.5-8.5) | both   | int 1..256                 | 1
tidb_partition_prune_mode (5.5)              | both   | text                       | static
tidb_partition_prune_mode (6.5-8.5)          | both   | enum static,dynamic,static-only,dynamic-only | dynamic
tidb_placement_mode                          | both   | enum STRICT,IGNORE         | STRICT
tidb_skip_missing_partition_stats (8.5)      | both   | bool                       | ON
tidb_table_cache_lease                       | global | uint 1..10                 | 3
tidb_tmp_table_max_size                      | both   | uint 1048576..137438953472 | 67108864
tidb_ttl_delete_batch_size (6.5-8.5)         | global | int 1..10240               | 100
tidb_ttl_delete_rate_limit (6.5-8.5)         | global | int 0..9223372036854775807 | 0
tidb_ttl_delete_worker_count (6.5-8.5)       | global | uint 1..256                | 4
tidb_ttl_job_enable (6.5-8.5)                | global | bool                       | ON
tidb_ttl_job_run_interval (6.5)              | global | duration 10m0s..8760h0m0s  | 1h0m0s
tidb_ttl_job_schedule_window_end_time (6.5-8.5) | global | time                       | 23:59 +0000
tidb_ttl_job_schedule_window_start_time (6.5-8.5) | global | time                       | 00:00 +0000
tidb_ttl_running_tasks (8.5)                 | global | int 1..256 or -1           | -1
tidb_ttl_scan_batch_size (6.5-8.5)           | global | int 1..10240               | 500
tidb_ttl_scan_worker_count (6.5-8.5)         | global | uint 1..256                | 4

# There is one account, whose password is set at startup.
authentication_ldap_sasl_auth_method_name (8.5) | global           | enum SCRAM-SHA-1,SCRAM-SHA-256,GSSAPI | SCRAM-SHA-1
authentication_ldap_sasl_bind_base_dn (8.5)  | global           | text                       |
authentication_ldap_sasl_bind_root_dn (8.5)  | global           | text                       |
authentication_ldap_sasl_ca_path (8.5)       | global           | text                       |
authentication_ldap_sasl_init_pool_size (8.5) | global           | int 1..32767               | 10
authentication_ldap_sasl_max_pool_size (8.5) | global           | int 1..32767               | 1000
authentication_ldap_sasl_server_host (8.5)   | global           | text                       |
authentication_ldap_sasl_server_port (8.5)   | global           | int 1..65535               | 389
authentication_ldap_sasl_tls (8.5)           | global           | bool                       | OFF
authentication_ldap_sasl_user_search_attr (8.5) | global           | text                       | uid
authentication_ldap_simple_auth_method_name (8.5) | global           | text                       | SIMPLE
authentication_ldap_simple_bind_base_dn (8.5) | global           | text                       |
authentication_ldap_simple_bind_root_dn (8.5) | global           | text                       |
authentication_ldap_simple_ca_path (8.5)     | global           | text                       |
authentication_ldap_simple_init_pool_size (8.5) | global           | int 1..32767               | 10
authentication_ldap_simple_max_pool_size (8.5) | global           | int 1..32767               | 1000
authentication_ldap_simple_server_host (8.5) | global           | text                       |
authentication_ldap_simple_server_port (8.5) | global           | int 1..65535               | 389
authentication_ldap_simple_tls (8.5)         | global           | bool                       | OFF
authentication_ldap_simple_user_search_attr (8.5) | global           | text                       | uid
default_authentication_plugin (5.5)          | global           | enum mysql_native_password,caching_sha2_password | mysql_native_password
default_authentication_plugin (6.5)          | global           | enum mysql_native_password,caching_sha2_password,tidb_sm3_password | mysql_native_password
default_authentication_plugin (8.5)          | global           | enum mysql_native_password,caching_sha2_password,tidb_sm3_password,authentication_ldap_sasl,authentication_ldap_simple | mysql_native_password
default_password_lifetime (5.5)              | global           | text                       |
default_password_lifetime (6.5-8.5)          | global           | int 0..65535               | 0
disconnect_on_expired_password (5.5)         | none             | text                       | 1
disconnect_on_expired_password (6.5-8.5)     | global read-only | bool                       | ON
password_history (6.5-8.5)                   | global           | uint 0..4294967295         | 0
password_reuse_interval (6.5-8.5)            | global           | uint 0..4294967295         | 0
require_secure_transport (6.5-8.5)           | global           | bool                       | OFF
skip_name_resolve                            | global           | bool                       | OFF
validate_password.check_user_name (6.5-8.5)  | global           | bool                       | ON
validate_password.dictionary (6.5-8.5)       | global           | text                       |
validate_password.enable (6.5-8.5)           | global           | bool                       | OFF
validate_password.length (6.5-8.5)           | global           | int 0..2147483647          | 8
validate_password.mixed_case_count (6.5-8.5) | global           | int 0..2147483647          | 1
validate_password.number_count (6.5-8.5)     | global           | int 0..2147483647          | 1
validate_password.policy (6.5-8.5)           | global           | enum LOW,MEDIUM,STRONG     | MEDIUM
validate_password.special_char_count (6.5-8.5) | global           | int 0..2147483647          | 1

# There is no monitoring or telemetry.
tidb_enable_historical_stats                 | global            | bool                       | OFF
tidb_enable_historical_stats_for_capture (8.5) | global            | bool                       | OFF
tidb_enable_plan_replayer_capture (6.5)      | both              | bool                       | OFF
tidb_enable_plan_replayer_capture (8.5)      | both              | bool                       | ON
tidb_enable_plan_replayer_continuous_capture (8.5) | both              | bool                       | OFF
tidb_enable_telemetry (5.5-6.5)              | global            | bool                       | ON
tidb_enable_telemetry (8.5)                  | global            | bool                       | OFF
tidb_enable_top_sql                          | global            | bool or empty              | OFF
tidb_historical_stats_duration (8.5)         | global            | duration 1s..8760h0m0s     | 168h0m0s
tidb_last_plan_replayer_token (6.5-8.5)      | session read-only | text                       |
tidb_memory_debug_mode_alarm_ratio (6.5-8.5) | session           | int 0..9223372036854775807 | 0
tidb_memory_debug_mode_min_heap_inuse (6.5-8.5) | session           | int -9223372036854775808..9223372036854775807 | 0
tidb_metric_query_range_duration             | session           | uint 10..216000            | 60
tidb_metric_query_step                       | session           | uint 10..216000            | 60
tidb_pprof_sql_cpu (5.5)                     | session           | int 0..1                   | 0
tidb_pprof_sql_cpu (6.5-8.5)                 | instance          | int 0..1                   | 0
tidb_simplified_metrics (6.5-8.5)            | global            | bool                       | OFF
tidb_top_sql_max_meta_count                  | global            | int 1..10000               | 5000
tidb_top_sql_max_time_series_count           | global            | int 1..5000                | 100

# A schema change takes effect immediately on all nodes.
ddl_slow_threshold (5.5)                 | session  | text                       | 300
ddl_slow_threshold (6.5-8.5)             | instance | int 0..2147483647          | 300
tidb_cloud_storage_uri (8.5)             | global   | text                       |
tidb_ddl_disk_quota (6.5-8.5)            | global   | int 107374182400..1125899906842624 | 107374182400
tidb_ddl_enable_fast_reorg (6.5-8.5)     | global   | bool                       | ON
tidb_ddl_error_count_limit               | global   | uint 0..9223372036854775807 | 512
tidb_ddl_flashback_concurrency (6.5-8.5) | global   | uint 1..256                | 64
tidb_ddl_reorg_batch_size (5.5-6.5)      | global   | uint 32..10240             | 256
tidb_ddl_reorg_batch_size (8.5)          | both     | uint 32..10240             | 256
tidb_ddl_reorg_max_write_speed (8.5)     | global   | text                       | 0
tidb_ddl_reorg_priority (5.5)            | session  | text                       | PRIORITY_LOW
tidb_ddl_reorg_priority (6.5-8.5)        | session  | enum PRIORITY_LOW,PRIORITY_NORMAL,PRIORITY_HIGH | PRIORITY_LOW
tidb_ddl_reorg_worker_cnt (5.5-6.5)      | global   | uint 1..256                | 4
tidb_ddl_reorg_worker_cnt (8.5)          | both     | uint 1..256                | 4
tidb_enable_concurrent_ddl (6.5)         | global   | bool                       | ON
tidb_enable_ddl (6.5-8.5)                | instance | bool                       | ON
tidb_enable_dist_task (8.5)              | global   | bool                       | ON
tidb_enable_fast_create_table (8.5)      | global   | bool                       | ON
tidb_enable_metadata_lock (6.5-8.5)      | global   | bool                       | ON
tidb_max_delta_schema_count              | global   | uint 100..16384            | 1024
tidb_schema_cache_size (8.5)             | global   | text                       | 536870912
tidb_schema_version_cache_limit (8.5)    | global   | int 2..255 or empty        | 16
tidb_wait_split_region_finish            | session  | bool                       | ON
tidb_wait_split_region_timeout           | session  | uint 1..2147483647         | 300

# Rows are not encoded, so there is no row format, checksum or index assertion to check.
tidb_enable_mutation_checker (5.5)     | both     | bool                 | OFF
tidb_enable_mutation_checker (6.5-8.5) | both     | bool                 | ON
tidb_enable_row_level_checksum (8.5)   | global   | bool                 | OFF
tidb_row_format_version (5.5)          | global   | uint 1..2            | 2
tidb_row_format_version (6.5-8.5)      | both     | uint 1..2            | 2
tidb_txn_assertion_level (5.5)         | both     | enum OFF,FAST,STRICT | OFF
tidb_txn_assertion_level (6.5-8.5)     | both     | enum OFF,FAST,STRICT | FAST

# These only change how real CPU time is spent.
tidb_auto_build_stats_concurrency (6.5-8.5)  | global   | int 1..256        | 1
tidb_build_sampling_stats_concurrency (8.5)  | both     | int 1..256        | 2
tidb_build_stats_concurrency (5.5)           | both     | text              | 4
tidb_build_stats_concurrency (6.5)           | both     | int 1..256        | 4
tidb_build_stats_concurrency (8.5)           | both     | int 1..256        | 2
tidb_checksum_table_concurrency (5.5)        | session  | text              | 4
tidb_checksum_table_concurrency (6.5-8.5)    | session  | int 1..256        | 4
tidb_committer_concurrency (6.5-8.5)         | global   | int 1..10000      | 128
tidb_enable_chunk_rpc (5.5)                  | session  | text              | 1
tidb_enable_chunk_rpc (6.5-8.5)              | session  | bool              | ON
tidb_enable_collect_execution_info (5.5)     | session  | bool              | ON
tidb_enable_collect_execution_info (6.5-8.5) | instance | bool              | ON
tidb_enable_fast_table_check (8.5)           | both     | bool              | ON
tidb_enable_gc_aware_memory_track (6.5-8.5)  | global   | bool              | OFF
tidb_enable_gogc_tuner (6.5-8.5)             | global   | bool              | ON
tidb_enable_reuse_chunk (6.5-8.5)            | both     | bool              | ON
tidb_enable_vectorized_expression            | both     | bool              | ON
tidb_generate_binary_plan (6.5-8.5)          | global   | bool              | ON
tidb_gogc_tuner_max_value (8.5)              | global   | go-gc             | 500
tidb_gogc_tuner_min_value (8.5)              | global   | go-gc             | 100
tidb_sysproc_scan_concurrency (6.5)          | global   | int 1..256        | 1
tidb_sysproc_scan_concurrency (8.5)          | global   | int 0..2147483647 | 1
windowing_use_high_precision                 | both     | bool              | ON

# There is no binary log and no change feed.
log_bin (5.5-6.5)               | none    | bool      | OFF
sql_log_bin (5.5-6.5)           | both    | bool      | ON
tidb_cdc_write_source (6.5-8.5) | session | int 0..15 | 0
tidb_source_id (6.5-8.5)        | global  | int 1..15 | 1

# There are no plan bindings.
tidb_capture_plan_baselines            | global | bool or empty              | OFF
tidb_evolve_plan_task_end_time         | global | time                       | 23:59 +0000
tidb_evolve_plan_task_max_time         | global | int -1..9223372036854775807 | 600
tidb_evolve_plan_task_start_time       | global | time                       | 00:00 +0000
tidb_load_binding_timeout (8.5)        | global | uint 0..2147483647         | 200
tidb_mem_quota_binding_cache (6.5-8.5) | global | uint 0..2147483647         | 67108864
tidb_opt_enable_fuzzy_binding (8.5)    | both   | bool                       | OFF
tidb_use_plan_baselines                | both   | bool                       | ON

# TiDB accepts these for backward compatibility and ignores their values.
tidb_enable_cascades_planner                | both    | bool        | OFF
tidb_enable_change_multi_schema (5.5)       | global  | bool        | OFF
tidb_enable_column_tracking (5.5-6.5)       | global  | bool        | OFF
tidb_enable_column_tracking (8.5)           | global  | bool        | ON
tidb_enable_extended_stats                  | both    | bool        | OFF
tidb_enable_legacy_instance_scope (6.5-8.5) | both    | bool        | ON
tidb_enable_local_txn                       | global  | bool        | OFF
tidb_disable_txn_auto_retry (8.5)           | both    | on-instead  | ON
tidb_enable_new_cost_interface (6.5-8.5)    | both    | on-instead  | ON
tidb_enable_point_get_cache (5.5)           | global  | bool        | OFF
tidb_enable_streaming (5.5)                 | session | bool        | OFF
`;
