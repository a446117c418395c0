/** Variables that TiDB accepts for MySQL compatibility and ignores. */
export const IGNORED = `
automatic_sp_privileges                    | global         | text                       | 1
avoid_temporal_upgrade                     | global         | bool                       | OFF
big_tables                                 | both           | bool                       | OFF
binlog_cache_size                          | global         | text                       | 32768
binlog_checksum                            | global         | text                       | CRC32
binlog_direct_non_transactional_updates    | both           | bool                       | OFF
binlog_error_action                        | both           | text                       | IGNORE_ERROR
binlog_format                              | both           | text                       | STATEMENT
binlog_group_commit_sync_delay             | global         | text                       |
binlog_group_commit_sync_no_delay_count    | global         | text                       |
binlog_max_flush_queue_time                | global         | text                       | 0
binlog_order_commits                       | global         | bool                       | ON
binlog_row_image                           | both           | text                       | FULL
binlog_rows_query_log_events               | both           | bool                       | OFF
binlog_stmt_cache_size                     | global         | text                       | 32768
binlogging_impossible_mode                 | both           | text                       | IGNORE_ERROR
bulk_insert_buffer_size                    | both           | text                       | 8388608
character_set_filesystem                   | both           | charset                    | binary
check_proxy_users                          | global         | bool                       | OFF
completion_type                            | both           | text                       | NO_CHAIN
concurrent_insert                          | global         | text                       | AUTO
connect_timeout                            | global         | uint 2..31536000           | 10
debug                                      | both           | text                       |
debug_sync                                 | session        | text                       |
default_storage_engine                     | both           | text                       | InnoDB
default_tmp_storage_engine                 | both           | text                       | InnoDB
delay_key_write                            | global         | enum OFF,ON,ALL            | ON
delayed_insert_limit                       | global         | text                       | 100
delayed_insert_timeout                     | global         | text                       | 300
delayed_queue_size                         | global         | text                       | 1000
end_markers_in_json                        | both           | bool                       | OFF
enforce_gtid_consistency                   | global         | enum OFF,ON,WARN           | OFF
eq_range_index_dive_limit                  | both           | text                       | 200
event_scheduler                            | global         | text                       | OFF
executed_gtids_compression_period          | global         | text                       |
expire_logs_days                           | global         | text                       | 0
flush                                      | global         | bool                       | OFF
flush_time                                 | global         | uint 0..31536000           | 0
ft_boolean_syntax (5.5)                    | global         | text                       | + -><()~*:"&|
ft_boolean_syntax (6.5-8.5)                | global         | text                       | + -><()~*:""&|
general_log                                | global         | bool                       | OFF
general_log_file                           | global         | text                       | /usr/local/mysql/data/localhost.log
gtid_executed_compression_period           | global         | text                       |
gtid_mode                                  | global         | bool                       | OFF
gtid_next                                  | session        | text                       |
gtid_purged                                | global         | text                       |
host_cache_size                            | global         | text                       | 279
information_schema_stats_expiry            | both           | text                       | 86400
init_slave                                 | global         | text                       |
innodb_adaptive_flushing                   | global         | bool or negative           | ON
innodb_adaptive_flushing_lwm               | global         | text                       | 10
innodb_adaptive_hash_index                 | global         | bool or negative           | ON
innodb_adaptive_max_sleep_delay            | global         | text                       | 150000
innodb_api_bk_commit_interval              | global         | text                       | 5
innodb_api_trx_level                       | global         | text                       | 0
innodb_autoextend_increment                | global         | text                       | 64
innodb_buffer_pool_dump_at_shutdown        | global         | text                       | 0
innodb_buffer_pool_dump_now                | global         | bool or negative           | OFF
innodb_buffer_pool_dump_pct                | global         | text                       |
innodb_buffer_pool_filename                | global         | text                       | ib_buffer_pool
innodb_buffer_pool_load_abort              | global         | bool or negative           | OFF
innodb_buffer_pool_load_now                | global         | bool or negative           | OFF
innodb_buffer_pool_size                    | global         | text                       | 134217728
innodb_change_buffer_max_size              | global         | text                       | 25
innodb_change_buffering                    | global         | text                       | all
innodb_checksum_algorithm                  | global         | text                       | innodb
innodb_cmp_per_index_enabled               | global         | bool or negative           | OFF
innodb_commit_concurrency                  | global         | uint 0..1000               | 0
innodb_compression_failure_threshold_pct   | global         | text                       | 5
innodb_compression_level                   | global         | text                       | 6
innodb_compression_pad_pct_max             | global         | text                       | 50
innodb_concurrency_tickets                 | global         | text                       | 5000
innodb_create_intrinsic                    | session        | text                       |
innodb_default_row_format                  | global         | enum redundant,compact,dynamic | dynamic
innodb_disable_sort_file_cache             | global         | text                       | 0
innodb_fast_shutdown                       | global         | uint 0..2                  | 1
innodb_file_format                         | global         | enum Antelope,Barracuda    | Barracuda
innodb_file_format_max                     | global         | text                       | Antelope
innodb_file_per_table                      | global         | bool or negative           | ON
innodb_fill_factor                         | global         | text                       |
innodb_flush_log_at_timeout                | global         | text                       | 1
innodb_flush_log_at_trx_commit             | global         | text                       | 1
innodb_flush_neighbors                     | global         | text                       | 1
innodb_flush_sync                          | global         | text                       |
innodb_flushing_avg_loops                  | global         | text                       | 30
innodb_ft_aux_table                        | global         | text                       |
innodb_ft_enable_diag_print                | global         | bool                       | OFF
innodb_ft_enable_stopword                  | global         | bool or negative           | ON
innodb_ft_num_word_optimize                | global         | text                       | 2000
innodb_ft_result_cache_limit               | global         | text                       | 2000000000
innodb_ft_server_stopword_table            | global         | text                       |
innodb_ft_user_stopword_table              | both           | text                       |
innodb_io_capacity                         | global         | text                       | 200
innodb_io_capacity_max                     | global         | text                       | 2000
innodb_large_prefix                        | global         | bool                       | ON
innodb_log_checksum_algorithm              | global         | text                       |
innodb_log_compressed_pages                | global         | text                       | 1
innodb_log_write_ahead_size                | global         | text                       |
innodb_lru_scan_depth                      | global         | text                       | 1024
innodb_max_dirty_pages_pct                 | global         | text                       | 75
innodb_max_dirty_pages_pct_lwm             | global         | text                       | 0
innodb_max_purge_lag                       | global         | text                       | 0
innodb_max_purge_lag_delay                 | global         | text                       | 0
innodb_max_undo_log_size                   | global         | text                       |
innodb_monitor_disable                     | global         | text                       |
innodb_monitor_enable                      | global         | text                       |
innodb_monitor_reset                       | global         | text                       |
innodb_monitor_reset_all                   | global         | text                       |
innodb_old_blocks_pct                      | global         | text                       | 37
innodb_old_blocks_time                     | global         | text                       | 1000
innodb_online_alter_log_max_size           | global         | text                       | 134217728
innodb_optimize_fulltext_only              | global         | text                       | 0
innodb_optimize_point_storage              | session        | text                       |
innodb_print_all_deadlocks                 | global         | bool or negative           | OFF
innodb_purge_batch_size                    | global         | text                       | 300
innodb_purge_rseg_truncate_frequency       | global         | text                       |
innodb_random_read_ahead                   | global         | bool or negative           | OFF
innodb_read_ahead_threshold                | global         | text                       | 56
innodb_replication_delay                   | global         | text                       | 0
innodb_rollback_segments                   | global         | text                       | 128
innodb_spin_wait_delay                     | global         | text                       | 6
innodb_stats_auto_recalc                   | global         | text                       | 1
innodb_stats_method                        | global         | text                       | nulls_equal
innodb_stats_on_metadata                   | global         | text                       | 0
innodb_stats_persistent                    | global         | bool or negative           | ON
innodb_stats_persistent_sample_pages       | global         | text                       | 20
innodb_stats_sample_pages                  | global         | text                       | 8
innodb_stats_transient_sample_pages        | global         | text                       | 8
innodb_status_output                       | global         | bool or negative           | OFF
innodb_status_output_locks                 | global         | bool or negative           | OFF
innodb_strict_mode                         | both           | bool or negative           | ON
innodb_support_xa                          | both           | text                       | 1
innodb_sync_spin_loops                     | global         | text                       | 30
innodb_table_locks                         | both           | bool or negative           | ON
innodb_thread_concurrency                  | global         | text                       | 0
innodb_thread_sleep_delay                  | global         | text                       | 10000
innodb_undo_log_truncate                   | global         | text                       |
innodb_undo_logs                           | global         | text                       | 128
insert_id                                  | session        | text                       |
internal_tmp_disk_storage_engine           | global         | text                       |
join_buffer_size                           | both           | text                       | 262144
keep_files_on_create                       | both           | bool                       | OFF
key_buffer_size                            | global         | text                       | 8388608
key_cache_age_threshold                    | global         | text                       | 300
key_cache_block_size                       | global         | text                       | 1024
key_cache_division_limit                   | global         | text                       | 100
lc_messages                                | both           | text                       | en_US
lc_time_names                              | both read-only | text                       | en_US
local_infile                               | global         | bool                       | ON
lock_wait_timeout                          | both           | text                       | 31536000
log_backward_compatible_user_definitions   | global         | text                       |
log_bin_trust_function_creators            | global         | bool                       | OFF
log_error_verbosity                        | global         | text                       |
log_queries_not_using_indexes              | global         | bool                       | OFF
log_slow_admin_statements                  | global         | bool                       | OFF
log_slow_slave_statements                  | global         | bool                       | OFF
log_syslog                                 | global         | text                       |
log_syslog_facility                        | global         | text                       |
log_syslog_include_pid                     | global         | text                       |
log_syslog_tag                             | global         | text                       |
log_throttle_queries_not_using_indexes     | global         | text                       | 0
log_timestamps                             | global         | text                       |
log_warnings                               | global         | text                       | 1
long_query_time                            | both           | text                       | 10.000000
low_priority_updates                       | both           | bool                       | OFF
master_info_repository                     | global         | text                       | FILE
master_verify_checksum                     | global         | bool                       | OFF
max_binlog_cache_size                      | global         | text                       | 18446744073709547520
max_binlog_size                            | global         | text                       | 1073741824
max_binlog_stmt_cache_size                 | global         | text                       | 18446744073709547520
max_connect_errors                         | global         | uint 1..18446744073709551615 | 100
max_delayed_threads                        | both           | text                       | 20
max_error_count                            | both           | text                       | 64
max_heap_table_size                        | both           | text                       | 16777216
max_insert_delayed_threads                 | both           | text                       | 20
max_join_size                              | both           | text                       | 18446744073709551615
max_length_for_sort_data                   | both           | text                       | 1024
max_points_in_geometry                     | both           | text                       | 65536
max_relay_log_size                         | global         | text                       | 0
max_seeks_for_key                          | both           | text                       | 18446744073709551615
max_sort_length                            | both           | uint 4..8388608            | 1024
max_sp_recursion_depth                     | both           | uint 0..255                | 0
max_statement_time                         | both           | text                       |
max_user_connections                       | both           | uint 0..4294967295         | 0
max_write_lock_count                       | global         | text                       | 18446744073709551615
min_examined_row_limit                     | both           | text                       | 0
myisam_data_pointer_size                   | global         | text                       | 6
myisam_max_sort_file_size                  | global         | text                       | 9223372036853727232
myisam_repair_threads                      | both           | text                       | 1
myisam_sort_buffer_size                    | both           | text                       | 8388608
myisam_stats_method                        | both           | text                       | nulls_unequal
myisam_use_mmap                            | global         | bool or negative           | OFF
mysql_native_password_proxy_users          | global         | text                       |
ndb_blob_write_batch_bytes                 | both           | text                       |
ndb_deferred_constraints                   | both           | text                       |
ndb_distribution                           | global         | text                       |
ndb_eventbuffer_free_percent               | global         | text                       |
ndb_eventbuffer_max_alloc                  | global         | text                       |
ndb_force_send                             | both           | text                       |
ndb_index_stat_enable                      | both           | text                       |
ndb_index_stat_option                      | both           | text                       |
ndb_join_pushdown                          | both           | text                       |
ndb_log_binlog_index                       | global         | text                       |
ndb_log_empty_epochs                       | global         | text                       |
ndb_log_updated_only                       | global         | text                       |
ndb_optimization_delay                     | global         | text                       |
ndb_show_foreign_key_mock_tables           | global         | text                       |
ndb_table_no_logging                       | session        | text                       |
ndb_use_transactions                       | both           | text                       |
ndbinfo_max_rows                           | both           | text                       |
ndbinfo_show_hidden                        | both           | text                       |
net_buffer_length                          | both           | uint 1024..1048576         | 16384
net_read_timeout                           | both           | text                       | 30
net_retry_count                            | both           | text                       | 10
net_write_timeout                          | both           | text                       | 60
new                                        | both           | text                       | OFF
offline_mode                               | global         | offline                    | OFF
old_alter_table                            | both           | bool                       | OFF
old_passwords                              | both           | uint 0..2                  | 0
optimizer_prune_level                      | both           | text                       | 1
optimizer_search_depth                     | both           | text                       | 62
optimizer_trace                            | both           | text                       | enabled=off,one_line=off
optimizer_trace_features                   | both           | text                       | greedy_search=on,range_optimizer=on,dynamic_range=on,repeated_subselect=on
optimizer_trace_limit                      | both           | text                       | 1
optimizer_trace_max_mem_size               | both           | text                       | 16384
optimizer_trace_offset                     | both           | text                       | -1
preload_buffer_size                        | both           | text                       | 32768
profiling                                  | both           | bool                       | OFF
profiling_history_size                     | both           | text                       | 15
pseudo_slave_mode                          | session        | bool                       | OFF
pseudo_thread_id                           | session        | text                       |
query_alloc_block_size                     | both           | text                       | 8192
query_cache_limit                          | global         | text                       | 1048576
query_cache_min_res_unit                   | global         | text                       | 4096
query_cache_size                           | both           | text                       | 1048576
query_cache_type                           | both           | enum OFF,ON,DEMAND         | OFF
query_cache_wlock_invalidate               | both           | bool                       | OFF
query_prealloc_size                        | both           | text                       | 8192
range_alloc_block_size                     | both           | text                       | 4096
rbr_exec_mode                              | session        | text                       |
read_buffer_size                           | both           | text                       | 131072
read_only                                  | global         | read-only                  | OFF
read_rnd_buffer_size                       | both           | text                       | 262144
relay_log_info_repository                  | global         | text                       | FILE
relay_log_purge                            | global         | bool                       | ON
rewriter_enabled                           | global         | text                       |
rewriter_verbose                           | global         | text                       |
rpl_semi_sync_master_enabled               | global         | bool                       | OFF
rpl_semi_sync_master_timeout               | global         | int 0..9223372036854775807 | 10000
rpl_semi_sync_master_trace_level           | global         | text                       |
rpl_semi_sync_master_wait_for_slave_count  | global         | int 1..65535               | 1
rpl_semi_sync_master_wait_no_slave         | global         | bool                       | ON
rpl_semi_sync_master_wait_point            | global         | enum AFTER_SYNC,AFTER_COMMIT | AFTER_SYNC
rpl_semi_sync_slave_enabled                | global         | bool                       | OFF
rpl_semi_sync_slave_trace_level            | global         | text                       |
rpl_stop_slave_timeout                     | global         | text                       | 31536000
secure_auth                                | global         | bool                       | ON
server_id                                  | global         | text                       | 0
session_track_gtids                        | both           | enum OFF,OWN_GTID,ALL_GTIDS | OFF
session_track_schema                       | both           | text                       |
session_track_state_change                 | both           | text                       |
session_track_system_variables             | both           | text                       |
sha256_password_proxy_users                | global         | text                       |
show_compatibility_56                      | global         | text                       |
show_old_temporals                         | both           | bool                       | OFF
slave_allow_batching                       | global         | bool                       | OFF
slave_checkpoint_group                     | global         | text                       | 512
slave_checkpoint_period                    | global         | text                       | 300
slave_compressed_protocol                  | global         | bool                       | OFF
slave_exec_mode                            | global         | text                       | STRICT
slave_max_allowed_packet                   | global         | text                       | 1073741824
slave_net_timeout                          | global         | text                       | 3600
slave_parallel_type                        | global         | text                       |
slave_parallel_workers                     | global         | text                       | 0
slave_pending_jobs_size_max                | global         | text                       | 16777216
slave_preserve_commit_order                | global         | bool                       | OFF
slave_rows_search_algorithms               | global         | text                       | TABLE_SCAN,INDEX_SCAN
slave_sql_verify_checksum                  | global         | bool                       | ON
slave_transaction_retries                  | global         | text                       | 10
slow_launch_time                           | global         | text                       | 2
slow_query_log                             | global         | text                       | 0
slow_query_log_file                        | global         | text                       | /usr/local/mysql/data/localhost-slow.log
sort_buffer_size                           | both           | text                       | 262144
sql_auto_is_null                           | both           | auto-is-null               | OFF
sql_big_selects                            | both           | bool                       | ON
sql_buffer_result                          | both           | text                       | OFF
sql_log_off                                | both           | text                       | 0
sql_notes                                  | both           | text                       | 1
sql_quote_show_create                      | both           | bool                       | ON
sql_safe_updates                           | both           | bool                       | OFF
sql_slave_skip_counter                     | global         | text                       | 0
sql_warnings                               | both           | bool                       | OFF
storage_engine                             | both           | text                       | InnoDB
stored_program_cache                       | global         | text                       | 256
super_read_only                            | global         | read-only                  | OFF
sync_binlog                                | global         | uint 0..4294967295         | 0
sync_frm                                   | global         | bool                       | ON
sync_master_info                           | global         | text                       | 10000
sync_relay_log                             | global         | text                       | 10000
sync_relay_log_info                        | global         | text                       | 10000
table_definition_cache                     | global         | uint 400..524288           | 2000
table_open_cache                           | global         | text                       | 2000
thread_cache_size                          | global         | text                       | 9
thread_pool_size                           | global         | uint 1..64                 | 16
tmp_table_size                             | both           | uint 1024..18446744073709551615 | 16777216
transaction_alloc_block_size               | both           | text                       | 8192
transaction_allow_batching                 | session        | text                       |
transaction_prealloc_size                  | both           | text                       | 4096
transaction_read_only                      | both           | read-only                  | OFF
transaction_write_set_extraction           | both           | text                       |
tx_read_only                               | both           | read-only                  | OFF
unique_checks                              | both           | bool                       | ON
updatable_views_with_limit                 | both           | text                       | YES
validate_password_check_user_name (5.5)    | global         | bool                       | OFF
validate_password_dictionary_file (5.5)    | global         | text                       |
validate_password_length (5.5)             | global         | uint 0..18446744073709551615 | 8
validate_password_number_count (5.5)       | global         | uint 0..18446744073709551615 | 1
validate_password_special_char_count (5.5) | global         | text                       | 1
`;
