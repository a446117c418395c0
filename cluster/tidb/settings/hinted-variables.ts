import { ER } from '../../../base/error-codes.ts';
import { notSimulated, refusedClause, SqlError } from '../../shared/errors.ts';
import { namesIn } from '../../shared/names-in.ts';
import type { Profile } from '../../shared/profiles.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { Statement } from '../sql/index.ts';
import type { Variable } from './catalog.ts';
import { globalOnly } from './session-variables.ts';

const SET_VAR = /^(SET_VAR)\s*\(\s*(\w+)\s*=\s*(?:'([^']*)'|"([^"]*)"|([^\s'"]+))\s*\)$/i;

/** Variables that SET_VAR supports in every version; before v8.5 it supports no others. */
const HINTABLE: ReadonlySet<string> = namesIn(`
  bulk_insert_buffer_size default_tmp_storage_engine div_precision_increment end_markers_in_json
  eq_range_index_dive_limit group_concat_max_len join_buffer_size max_error_count
  max_execution_time max_heap_table_size max_join_size max_length_for_sort_data
  max_points_in_geometry max_seeks_for_key max_sort_length optimizer_prune_level
  optimizer_search_depth optimizer_switch range_alloc_block_size read_buffer_size
  read_rnd_buffer_size sort_buffer_size sql_auto_is_null sql_big_selects sql_buffer_result sql_mode
  sql_safe_updates tidb_opt_prefer_range_scan time_zone tmp_table_size unique_checks
  updatable_views_with_limit windowing_use_high_precision`);

/** Settable variables that SET_VAR also supports in v8.5, besides `tidb_opt_…`. */
const HINTABLE_SINCE: ReadonlySet<string> = namesIn(`
  cte_max_recursion_depth tidb_allow_batch_cop tidb_allow_fallback_to_tikv tidb_allow_mpp
  tidb_broadcast_join_threshold_count tidb_broadcast_join_threshold_size tidb_cost_model_version
  tidb_distsql_scan_concurrency tidb_enable_cascades_planner tidb_enable_extended_stats
  tidb_enable_non_prepared_plan_cache tidb_enable_paging tidb_enable_prepared_plan_cache
  tidb_enable_pseudo_for_outdated_stats tidb_enable_vectorized_expression tidb_enforce_mpp
  tidb_executor_concurrency tidb_isolation_read_engines
  tidb_max_bytes_before_tiflash_external_group_by tidb_max_bytes_before_tiflash_external_join
  tidb_max_bytes_before_tiflash_external_sort tidb_partition_prune_mode
  tidb_plan_cache_max_plan_size tidb_prefer_broadcast_join_by_exchange_data_size tidb_replica_read
  tidb_stats_load_sync_wait tiflash_fastscan tiflash_fine_grained_shuffle_batch_size
  tiflash_fine_grained_shuffle_stream_count`);

/**
 * Applies a statement's `SET_VAR(name = value)` hints, and returns a function that undoes them. A
 * hint that TiDB ignores gives a warning. Throws 1235 for a value that is not simulated, and for a
 * hint that cannot be parsed.
 */
export function setHinted(session: StatementSession, statement: Statement) {
  const hints = hintsOf(statement, session.profile);
  if (hints.length === 0) return undefined;
  const hinted = hints.filter((hint) => /^SET_VAR\b/i.test(hint));
  const undo = session.variables.mark();
  const done = new Set<string>();
  try {
    for (const hint of hinted) setOne(session, hint, done);
  } catch (error) {
    undo();
    throw error;
  }
  return undo;
}

function setOne(session: StatementSession, hint: string, done: Set<string>): void {
  const [, word, rawName, quoted, other, bare] = SET_VAR.exec(hint) ?? [];
  if (rawName === undefined) throw notSimulated(hint);
  const warn = (code: number, message: string): void => {
    session.warnings.push({ level: 'Warning', code, message });
  };
  const name = rawName.toLowerCase();
  const value = quoted ?? other ?? bare ?? '';
  const variable = session.node.parts.shared.globals.variables.get(name);
  if (variable === undefined) {
    warn(ER.UNRESOLVED_HINT_NAME, `Unresolved name '${rawName}' for ${word} hint`);
    return;
  }
  if (!isHintable(variable, session.profile)) {
    const newest = session.profile.sql.hintsSetAll;
    const fate = newest ? 'might not be affected by' : 'cannot be set using';
    warn(ER.NOT_HINT_UPDATABLE_VARIABLE, `Variable '${rawName}' ${fate} SET_VAR hint.`);
    if (!newest) return;
  }
  if (done.has(name)) {
    warn(
      ER.WARN_CONFLICTING_HINT,
      `Hint ${word}(${rawName}=${value}) is ignored as conflicting/duplicated.`,
    );
    return;
  }
  done.add(name);
  try {
    if (variable.scope === 'instance') throw globalOnly(name);
    const warning = session.variables.set(name, value);
    if (warning !== undefined) session.warnings.push(warning);
  } catch (error) {
    if (!(error instanceof SqlError) || refusedClause(error) !== undefined) throw error;
    warn(error.code, error.message);
  }
}

function isHintable({ name, effect }: Variable, profile: Profile): boolean {
  if (HINTABLE.has(name)) return true;
  if (!profile.sql.hintsSetAll) return false;
  return effect === 'constant' || name.startsWith('tidb_opt_') || HINTABLE_SINCE.has(name);
}

/** The hints that apply to the whole statement, as in TiDB's `ExtractTableHintsFromStmtNode`. */
function hintsOf(statement: Statement, profile: Profile): readonly string[] {
  if (statement.kind === 'explain') return hintsOf(statement.statement, profile);
  if (statement.kind === 'set-operation' && profile.sql.hintsOfEverySelect) {
    return [...hintsOf(statement.left, profile), ...hintsOf(statement.right, profile)];
  }
  const own = (statement as { readonly hints?: readonly string[] }).hints ?? [];
  const source = statement.kind === 'insert' ? statement.source : undefined;
  if (source?.kind !== 'query' || !profile.sql.hintsOfEverySelect) return own;
  return [...own, ...hintsOf(source.query, profile)];
}
