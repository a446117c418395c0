/**
 * Tables that would exist in TiDB but not in Wavetank. A statement that uses one fails with error
 * 1235 and the reason, instead of "table doesn't exist".
 */
import { notSimulated, refusedClause, type SqlError } from '../../shared/errors.ts';
import { namesIn } from '../../shared/names-in.ts';

/** System tables of any simulated version that are not simulated. */
const SYSTEM_TABLES: Readonly<Record<string, ReadonlySet<string>>> = {
  information_schema: namesIn(`
    analyze_status attributes check_constraints client_errors_summary_by_host
    client_errors_summary_by_user client_errors_summary_global cluster_hardware
    cluster_info cluster_load cluster_log cluster_systeminfo cluster_tidb_index_usage
    column_privileges column_statistics
    ddl_jobs global_status global_variables inspection_result inspection_rules
    inspection_summary keywords metrics_summary metrics_summary_by_label metrics_tables
    optimizer_trace placement_policies plugins profiling resource_groups runaway_watches
    schema_privileges session_status session_variables table_privileges table_storage_stats
    tablespaces tidb_check_constraints tidb_hot_regions tidb_hot_regions_history tidb_indexes
    tidb_index_usage tidb_servers_info tiflash_indexes tiflash_replica tiflash_segments
    tiflash_tables tikv_region_peers tikv_region_status tikv_store_status user_attributes
    user_privileges`),
  mysql: namesIn(`
    advisory_locks analyze_jobs analyze_options bind_info capture_plan_baselines_blacklist
    column_stats_usage columns_priv db default_roles expr_pushdown_blacklist gc_delete_range
    gc_delete_range_done global_grants global_priv global_variables help_topic opt_rule_blacklist
    password_history plan_replayer_status plan_replayer_task role_edges stats_buckets
    stats_extended stats_feedback stats_fm_sketch stats_histograms stats_history stats_meta
    stats_meta_history stats_table_locked stats_top_n table_cache_meta tables_priv tidb
    tidb_background_subtask tidb_ddl_history tidb_ddl_job tidb_ddl_reorg tidb_global_task
    tidb_import_jobs tidb_mdl_info tidb_mdl_view tidb_runaway_queries tidb_runaway_watch
    tidb_timers tidb_ttl_job_history tidb_ttl_table_status tidb_ttl_task user`),
};

const CREATE =
  /^\s*create\s+(?:or\s+replace\s+)?(?:\w+\s*=\s*\S+\s+|sql\s+security\s+\w+\s+)*(?:(?:global\s+)?temporary\s+table|table|view|sequence)\s+(?:if\s+not\s+exists\s+)?(`[^`]+`|[\w$]+)(?:\s*\.\s*(`[^`]+`|[\w$]+))?/i;

/** The objects whose CREATE was rejected as not simulated, by name. */
export class UnsupportedTables {
  private readonly reasons = new Map<string, string>();

  /** Records the object of a CREATE statement that failed as not simulated. */
  remember(text: string, database: string, error: SqlError): void {
    const clause = refusedClause(error);
    const [, first, second] = CREATE.exec(text) ?? [];
    if (clause === undefined || first === undefined) return;
    const [owner, name] = second === undefined ? [database, first] : [first, second];
    this.reasons.set(keyOf(bare(owner), bare(name)), clause);
  }

  /** Removes a name after a successful CREATE or a DROP; returns false if it was not recorded. */
  forget(database: string, name: string): boolean {
    return this.reasons.delete(keyOf(database, name));
  }

  forgetAll(database: string): void {
    const prefix = keyOf(database, '');
    for (const key of [...this.reasons.keys()])
      if (key.startsWith(prefix)) this.reasons.delete(key);
  }

  /**
   * The 1235 error for a table that TiDB would have; undefined if TiDB would not have it either.
   */
  errorFor(database: string, name: string): SqlError | undefined {
    if (SYSTEM_TABLES[database.toLowerCase()]?.has(name.toLowerCase()) === true) {
      return notSimulated(`the table ${database}.${name}`);
    }
    const reason = this.reasons.get(keyOf(database, name));
    if (reason === undefined) return undefined;
    return notSimulated(`'${database}.${name}', whose CREATE was refused for ${reason}`);
  }
}

function bare(name: string): string {
  return name.replaceAll('`', '');
}

function keyOf(database: string, name: string): string {
  return `${database}.${name}`.toLowerCase();
}
