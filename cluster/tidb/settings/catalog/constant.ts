/** Variables that affect TiDB but are not simulated: readable, but changing them is an error. */
export const CONSTANT = `
authentication_ldap_sasl_bind_root_pwd (8.5) | global             | text                       |
authentication_ldap_simple_bind_root_pwd (8.5) | global             | text                       |
block_encryption_mode (5.5)                  | both               | text                       | aes-128-ecb
block_encryption_mode (6.5-8.5)              | both               | enum aes-128-ecb,aes-192-ecb,aes-256-ecb,aes-128-cbc,aes-192-cbc,aes-256-cbc,aes-128-ofb,aes-192-ofb,aes-256-ofb,aes-128-cfb,aes-192-cfb,aes-256-cfb | aes-128-ecb
character_set_database                       | both               | charset                    | utf8mb4
character_set_server                         | both               | charset                    | utf8mb4
collation_database                           | both               | collation                  | utf8mb4_bin
collation_server                             | both               | collation                  | utf8mb4_bin
datadir                                      | none               | text                       |
default_collation_for_utf8mb4 (8.5)          | both               | collation                  | utf8mb4_bin
default_week_format                          | both               | uint 0..7                  | 0
div_precision_increment (5.5-6.5)            | both               | text                       | 4
div_precision_increment (8.5)                | both               | uint 0..30                 | 4
have_openssl (5.5)                           | none               | text                       | DISABLED
have_openssl (6.5-8.5)                       | none               | bool                       | DISABLED
have_ssl (5.5)                               | none               | text                       | DISABLED
have_ssl (6.5-8.5)                           | none               | bool                       | DISABLED
hostname                                     | none               | text                       | tidb
init_connect                                 | global             | text                       |
interactive_timeout                          | both               | uint 1..31536000           | 28800
last_plan_from_binding                       | session read-only  | bool                       | OFF
last_plan_from_cache                         | session read-only  | bool                       | OFF
last_sql_use_alloc (6.5-8.5)                 | session read-only  | bool                       | ON
license                                      | none               | text                       | Apache License 2.0
lower_case_table_names                       | none               | text                       | 2
max_allowed_packet                           | both               | packet                     | 67108864
max_connections (5.5)                        | global             | uint 1..100000             | 151
max_connections (6.5-8.5)                    | instance           | uint 0..100000             | 0
max_prepared_stmt_count                      | global             | int -1..1048576            | -1
mpp_exchange_compression_mode (8.5)          | both               | text                       | UNSPECIFIED
mpp_version (8.5)                            | both               | text                       | UNSPECIFIED
pd_enable_follower_handle_region (8.5)       | global             | bool                       | OFF
plugin_dir (5.5)                             | session            | text                       | /data/deploy/plugin
plugin_dir (6.5-8.5)                         | instance read-only | text                       | /data/deploy/plugin
plugin_load (5.5)                            | session            | text                       |
plugin_load (6.5-8.5)                        | instance read-only | text                       |
port                                         | none               | uint 0..65535              | 4000
rand_seed1                                   | session            | int 0..2147483647          | 0
rand_seed2                                   | session            | int 0..2147483647          | 0
socket                                       | none               | text                       |
sql_require_primary_key (6.5-8.5)            | both               | bool                       | OFF
ssl_ca                                       | none               | text                       |
ssl_cert                                     | none               | text                       |
ssl_key                                      | none               | text                       |
sysdate_is_now (5.5)                         | both               | text                       | OFF
system_time_zone                             | none               | text                       | UTC
tidb_adaptive_closest_read_threshold (6.5-8.5) | both               | uint 0..9223372036854775807 | 4096
tidb_allow_function_for_expression_index (5.5) | none               | text                       | lower, md5, reverse, tidb_shard, upper, vitess_hash
tidb_allow_function_for_expression_index (6.5) | none               | text                       | json_array, json_array_append, json_array_insert, json_contains, json_contains_path, json_depth, json_extract, json_insert, json_keys, json_length, json_merge_patch, json_merge_preserve, json_object, json_pretty, json_quote, json_remove, json_replace, json_search, json_set, json_storage_size, json_type, json_unquote, json_valid, lower, md5, reverse, tidb_shard, upper, vitess_hash
tidb_allow_function_for_expression_index (8.5) | none               | text                       | json_array, json_array_append, json_array_insert, json_contains, json_contains_path, json_depth, json_extract, json_insert, json_keys, json_length, json_merge_patch, json_merge_preserve, json_object, json_pretty, json_quote, json_remove, json_replace, json_schema_valid, json_search, json_set, json_storage_size, json_type, json_unquote, json_valid, lower, md5, reverse, tidb_shard, upper, vitess_hash
tidb_allow_remove_auto_inc                   | session            | bool                       | OFF
tidb_backoff_lock_fast                       | both               | uint 1..2147483647         | 10
tidb_batch_commit                            | session            | bool                       | OFF
tidb_batch_delete                            | session            | bool                       | OFF
tidb_batch_insert                            | session            | bool                       | OFF
tidb_check_mb4_value_in_utf8 (5.5)           | session            | bool                       | ON
tidb_check_mb4_value_in_utf8 (6.5-8.5)       | instance           | bool                       | ON
tidb_config (5.5)                            | session read-only  | text                       |
tidb_config (6.5-8.5)                        | instance read-only | text                       |
tidb_constraint_check_in_place               | both               | bool                       | OFF
tidb_current_ts (5.5)                        | session read-only  | text                       | 0
tidb_current_ts (6.5-8.5)                    | session read-only  | int 0..9223372036854775807 or empty | 0
tidb_default_string_match_selectivity (6.5-8.5) | both               | float 0..1                 | 0.8
tidb_disable_txn_auto_retry (5.5-6.5)        | both               | bool                       | ON
tidb_dml_batch_size                          | both               | uint 0..2147483647         | 0
tidb_dml_type (8.5)                          | session            | text                       | STANDARD
tidb_enable_amend_pessimistic_txn (5.5-6.5)  | both               | bool                       | OFF
tidb_enable_auto_increment_in_generated      | both               | bool                       | OFF
tidb_enable_batch_dml (6.5-8.5)              | global             | bool                       | OFF
tidb_enable_check_constraint (8.5)           | global             | bool                       | OFF
tidb_enable_enhanced_security                | none               | bool                       | OFF
tidb_enable_external_ts_read (6.5-8.5)       | both               | bool                       | OFF
tidb_enable_global_index (8.5)               | both               | bool                       | ON
tidb_enable_index_merge_join                 | both               | bool                       | OFF
tidb_enable_index_merge                      | both               | bool                       | ON
tidb_enable_inl_join_inner_multi_pattern (8.5) | both               | bool                       | ON
tidb_enable_lazy_cursor_fetch (8.5)          | both               | bool                       | OFF
tidb_enable_list_partition (8.5)             | both               | bool instead nothing       | ON
tidb_enable_new_only_full_group_by_check (6.5-8.5) | both               | bool                       | OFF
tidb_enable_noop_variables (6.5-8.5)         | global             | enum OFF,ON                | ON
tidb_enable_null_aware_anti_join (6.5)       | both               | bool                       | OFF
tidb_enable_null_aware_anti_join (8.5)       | both               | bool                       | ON
tidb_enable_ordered_result_mode              | both               | bool                       | OFF
tidb_enable_outer_join_reorder (6.5-8.5)     | both               | bool                       | ON
tidb_enable_parallel_apply                   | both               | bool                       | OFF
tidb_enable_parallel_hashagg_spill (8.5)     | both               | bool                       | ON
tidb_enable_pipelined_window_function        | both               | bool                       | ON
tidb_enable_resource_control (8.5)           | global             | bool                       | ON
tidb_enable_shared_lock_promotion (8.5)      | both               | bool                       | OFF
tidb_enable_slow_log (5.5)                   | session            | bool                       | ON
tidb_enable_slow_log (6.5-8.5)               | instance           | bool                       | ON
tidb_enable_stmt_summary                     | global             | bool or empty              | ON
tidb_enable_strict_double_type_check         | both               | bool                       | ON
tidb_enable_tso_follower_proxy               | global             | bool                       | OFF
tidb_enable_unsafe_substitute (6.5-8.5)      | both               | bool                       | OFF
tidb_enable_window_function                  | both               | bool                       | ON
tidb_evolve_plan_baselines                   | both               | bool                       | OFF
tidb_expensive_txn_time_threshold (8.5)      | instance           | uint 60..2147483647        | 600
tidb_external_ts (6.5-8.5)                   | global             | text                       | 0
tidb_force_priority (5.5)                    | session            | text                       | NO_PRIORITY
tidb_force_priority (6.5-8.5)                | instance           | enum NO_PRIORITY,LOW_PRIORITY,HIGH_PRIORITY,DELAYED | NO_PRIORITY
tidb_gc_concurrency                          | global             | int 1..256 or -1           | -1
tidb_gc_max_wait_time (6.5-8.5)              | global             | int 600..31536000          | 86400
tidb_gc_scan_lock_mode                       | global             | enum PHYSICAL,LEGACY       | LEGACY
tidb_general_log (5.5)                       | session            | bool                       | OFF
tidb_general_log (6.5-8.5)                   | instance           | bool                       | OFF
tidb_guarantee_linearizability               | both               | bool                       | ON
tidb_hash_join_concurrency                   | both               | int 1..256 or -1 instead tidb_executor_concurrency | -1
tidb_hash_join_version (8.5)                 | both               | text                       | legacy
tidb_hashagg_final_concurrency               | both               | int 1..256 or -1 instead tidb_executor_concurrency | -1
tidb_hashagg_partial_concurrency             | both               | int 1..256 or -1 instead tidb_executor_concurrency | -1
tidb_idle_transaction_timeout (8.5)          | both               | uint 0..31536000           | 0
tidb_ignore_inlist_plan_digest (8.5)         | global             | bool                       | OFF
tidb_index_join_batch_size                   | both               | uint 1..2147483647         | 25000
tidb_index_join_double_read_penalty_cost_rate (8.5) | both               | float 0..18446744073709551615 | 0
tidb_index_lookup_concurrency                | both               | int 1..256 or -1 instead tidb_executor_concurrency | -1
tidb_index_lookup_join_concurrency           | both               | int 1..256 or -1 instead tidb_executor_concurrency | -1
tidb_index_lookup_size                       | both               | uint 1..2147483647         | 20000
tidb_index_merge_intersection_concurrency (6.5-8.5) | both               | int 1..256 or -1 instead tidb_executor_concurrency | -1
tidb_index_serial_scan_concurrency           | both               | uint 1..256                | 1
tidb_init_chunk_size                         | both               | uint 1..32                 | 32
tidb_last_ddl_info                           | session read-only  | text                       |
tidb_last_query_info                         | session read-only  | text                       |
tidb_last_txn_info                           | session read-only  | text                       |
tidb_load_based_replica_read_threshold (8.5) | both               | duration 0s..1h0m0s        | 1s
tidb_log_file_max_days (5.5)                 | session            | int 0..2147483647          | 0
tidb_log_file_max_days (6.5-8.5)             | instance           | int 0..2147483647          | 0
tidb_low_resolution_tso_update_interval (8.5) | global             | int 10..60000              | 2000
tidb_low_resolution_tso (5.5-6.5)            | session            | bool                       | OFF
tidb_low_resolution_tso (8.5)                | both               | bool                       | OFF
tidb_max_chunk_size                          | both               | uint 32..2147483647        | 1024
tidb_max_paging_size (6.5-8.5)               | both               | uint 1..9223372036854775807 | 50000
tidb_mem_quota_analyze (6.5-8.5)             | global             | int -1..9223372036854775807 | -1
tidb_mem_quota_apply_cache                   | both               | uint 0..9223372036854775807 | 33554432
tidb_mem_quota_hashjoin (5.5)                | session            | int -1..9223372036854775807 | 34359738368
tidb_mem_quota_indexlookupjoin (5.5)         | session            | int -1..9223372036854775807 | 34359738368
tidb_mem_quota_indexlookupreader (5.5)       | session            | int -1..9223372036854775807 | 34359738368
tidb_mem_quota_mergejoin (5.5)               | session            | int -1..9223372036854775807 | 34359738368
tidb_mem_quota_sort (5.5)                    | session            | int -1..9223372036854775807 | 34359738368
tidb_mem_quota_topn (5.5)                    | session            | int -1..9223372036854775807 | 34359738368
tidb_merge_join_concurrency                  | both               | int 1..256 or -1 instead tidb_executor_concurrency | 1
tidb_min_paging_size (6.5-8.5)               | both               | uint 1..9223372036854775807 | 128
tidb_multi_statement_mode                    | both               | enum OFF,ON,WARN           | OFF
tidb_nontransactional_ignore_error (6.5-8.5) | both               | bool                       | OFF
tidb_opt_advanced_join_hint (8.5)            | both               | bool                       | ON
tidb_opt_agg_push_down (5.5)                 | session            | bool                       | OFF
tidb_opt_agg_push_down (6.5-8.5)             | both               | bool                       | OFF
tidb_opt_concurrency_factor                  | both               | float 0..18446744073709551615 | 3
tidb_opt_copcpu_factor                       | both               | float 0..18446744073709551615 | 3
tidb_opt_correlation_exp_factor              | both               | uint 0..2147483647         | 1
tidb_opt_correlation_threshold               | both               | float 0..1                 | 0.9
tidb_opt_cpu_factor                          | both               | float 0..18446744073709551615 | 3
tidb_opt_derive_topn (8.5)                   | both               | bool                       | OFF
tidb_opt_desc_factor                         | both               | float 0..18446744073709551615 | 3
tidb_opt_disk_factor                         | both               | float 0..18446744073709551615 | 1.5
tidb_opt_distinct_agg_push_down              | session            | bool                       | OFF
tidb_opt_enable_correlation_adjustment       | both               | bool                       | ON
tidb_opt_enable_hash_join (8.5)              | both               | bool                       | ON
tidb_opt_enable_non_eval_scalar_subquery (8.5) | both               | bool                       | OFF
tidb_opt_fix_control (8.5)                   | both               | text                       |
tidb_opt_force_inline_cte (6.5-8.5)          | both               | bool                       | OFF
tidb_opt_insubq_to_join_and_agg              | both               | bool                       | ON
tidb_opt_join_reorder_threshold              | both               | uint 0..63                 | 0
tidb_opt_limit_push_down_threshold           | both               | uint 0..2147483647         | 100
tidb_opt_memory_factor                       | both               | float 0..18446744073709551615 | 0.001
tidb_opt_network_factor                      | both               | float 0..18446744073709551615 | 1
tidb_opt_objective (8.5)                     | both               | enum moderate,determinate  | moderate
tidb_opt_ordering_index_selectivity_ratio (8.5) | both               | float -1..1                | -1
tidb_opt_ordering_index_selectivity_threshold (8.5) | both               | float 0..1                 | 0
tidb_opt_prefer_range_scan (5.5-6.5)         | both               | bool                       | OFF
tidb_opt_prefer_range_scan (8.5)             | both               | bool                       | ON
tidb_opt_prefix_index_single_scan (6.5-8.5)  | both               | bool                       | ON
tidb_opt_projection_push_down (6.5)          | session            | bool                       | OFF
tidb_opt_projection_push_down (8.5)          | both               | bool                       | ON
tidb_opt_range_max_size (6.5-8.5)            | both               | int 0..9223372036854775807 | 67108864
tidb_opt_scan_factor                         | both               | float 0..18446744073709551615 | 1.5
tidb_opt_seek_factor                         | both               | float 0..18446744073709551615 | 20
tidb_opt_use_invisible_indexes (8.5)         | session            | bool                       | OFF
tidb_opt_write_row_id (5.5)                  | session            | text                       | OFF
tidb_opt_write_row_id (6.5-8.5)              | session            | bool                       | OFF
tidb_optimizer_selectivity_level             | session            | uint 0..2147483647         | 0
tidb_pessimistic_txn_fair_locking (8.5)      | both               | bool                       | ON
tidb_pre_split_regions (8.5)                 | both               | int 0..15                  | 0
tidb_projection_concurrency                  | both               | int -1..256 instead tidb_executor_concurrency | -1
tidb_query_log_max_len (5.5)                 | session            | int -1..9223372036854775807 | 4096
tidb_query_log_max_len (6.5-8.5)             | global             | int 0..1073741824          | 4096
tidb_rc_read_check_ts (6.5-8.5)              | instance           | bool                       | OFF
tidb_rc_write_check_ts (6.5-8.5)             | both               | bool                       | OFF
tidb_read_consistency                        | session            | text                       | strict
tidb_record_plan_in_slow_log (5.5)           | session            | bool                       | ON
tidb_record_plan_in_slow_log (6.5-8.5)       | instance           | bool                       | ON
tidb_redact_log (5.5-6.5)                    | both               | bool                       | OFF
tidb_redact_log (8.5)                        | both               | enum OFF,ON,MARKER         | OFF
tidb_regard_null_as_point                    | both               | bool                       | ON
tidb_remove_orderby_in_subquery (6.5)        | both               | bool                       | OFF
tidb_remove_orderby_in_subquery (8.5)        | both               | bool                       | ON
tidb_request_source_type (8.5)               | session            | enum '',[lightning],[br],[dumpling],[background],[ddl],[stats],[import] |
tidb_resource_control_strict_mode (8.5)      | global             | bool                       | ON
tidb_restricted_read_only                    | global             | bool                       | OFF
tidb_runtime_filter_mode (8.5)               | both               | text                       | OFF
tidb_runtime_filter_type (8.5)               | both               | text                       | IN
tidb_scatter_region (5.5-6.5)                | global             | bool                       | OFF
tidb_scatter_region (8.5)                    | both               | text                       |
tidb_service_scope (8.5)                     | instance           | text                       |
tidb_session_alias (8.5)                     | session            | text                       |
tidb_shard_allocate_step                     | both               | int 1..9223372036854775807 | 9223372036854775807
tidb_shard_row_id_bits (8.5)                 | both               | int 0..15                  | 0
tidb_skip_ascii_check                        | both               | bool                       | OFF
tidb_skip_utf8_check                         | both               | bool                       | OFF
tidb_slow_query_file                         | session            | text                       | tidb-slow.log
tidb_slow_txn_log_threshold (8.5)            | session            | uint 0..9223372036854775807 | 0
tidb_snapshot                                | session            | text                       |
tidb_stmt_summary_enable_persistent (8.5)    | instance read-only | text                       | OFF
tidb_stmt_summary_file_max_backups (8.5)     | instance read-only | text                       | 0
tidb_stmt_summary_file_max_days (8.5)        | instance read-only | text                       | 3
tidb_stmt_summary_file_max_size (8.5)        | instance read-only | text                       | 64
tidb_stmt_summary_filename (8.5)             | instance read-only | text                       | tidb-statements.log
tidb_stmt_summary_history_size               | global             | int 0..255 or empty        | 24
tidb_stmt_summary_internal_query             | global             | bool or empty              | OFF
tidb_stmt_summary_max_sql_length             | global             | int 0..2147483647 or empty | 4096
tidb_stmt_summary_max_stmt_count             | global             | int 1..32767 or empty      | 3000
tidb_stmt_summary_refresh_interval           | global             | int 1..2147483647 or empty | 1800
tidb_store_batch_size (6.5)                  | both               | int 0..25000               | 0
tidb_store_batch_size (8.5)                  | both               | int 0..25000               | 4
tidb_store_limit                             | global             | int 0..9223372036854775807 | 0
tidb_streamagg_concurrency                   | both               | int 1..256 or -1 instead tidb_executor_concurrency | 1
tidb_super_read_only                         | global             | bool                       | OFF
tidb_sysdate_is_now (6.5-8.5)                | both               | bool                       | OFF
tidb_track_aggregate_memory_usage            | both               | bool                       | ON
tidb_tso_client_batch_max_wait_time          | global             | float 0..10                | 0
tidb_tso_client_rpc_mode (8.5)               | global             | enum DEFAULT,PARALLEL,PARALLEL-FAST | DEFAULT
tidb_txn_commit_batch_size (6.5-8.5)         | global             | uint 1..1073741824         | 16384
tikv_client_read_timeout (8.5)               | both               | uint 0..2147483647         | 0
tx_read_ts                                   | session            | text                       |
txn_scope                                    | session            | text                       | global
version_comment                              | none               | text                       |
version_compile_machine                      | none               | text                       | amd64
version_compile_os                           | none               | text                       | linux
`;
