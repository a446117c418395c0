/** Decides which assignments of a SET statement act on nothing but the session. */
import type { SetAssignment } from '../../../base/sql-text/assignments.ts';
import { RefusedSql } from './tokens.ts';

/**
 * Variables that shape a plan, its execution or the data. Each is confined to the session in TiDB
 * v5.4 to v8.5 (`sessionctx/variable/sysvar.go`). Others, such as `tidb_general_log`, change the
 * whole instance even without GLOBAL.
 */
const SESSION_VARIABLE = new RegExp(
  `^(?:${[
    'sql_mode|time_zone|foreign_key_checks|cte_max_recursion_depth|group_concat_max_len',
    'div_precision_increment|default_week_format|windowing_use_high_precision',
    String.raw`tidb_opt_\w+|tidb_cost_model_version|tidb_partition_prune_mode|tidb_analyze_version`,
    'tidb_(?:executor|distsql_scan|hash_join|hashagg_(?:partial|final)|projection)_concurrency',
    'tidb_(?:index_(?:lookup|lookup_join|serial_scan)|window|streamagg|merge_join)_concurrency',
    'tidb_(?:init|max)_chunk_size|tidb_(?:min|max)_paging_size|tidb_hash_join_version',
    'tidb_index_join_batch_size|tidb_index_lookup_size|tidb_mem_quota_apply_cache',
    'tidb_enable_(?:paging|index_merge|rate_limit_action|clustered_index|vectorized_expression)',
    'tidb_enable_(?:parallel_(?:apply|hashagg_spill)|pipelined_window_function|list_partition)',
    'tidb_isolation_read_engines|tidb_(?:allow|enforce)_mpp|tidb_replica_read',
  ].join('|')})$`,
);

/** A mode may be a number or an expression too, which could hide NO_BACKSLASH_ESCAPES. */
const PLAIN_SQL_MODE = /^(?!.*no_backslash_escapes)['"]?(?:[a-z][a-z_\d]*(?:, ?|\b))*['"]?$/;

export function isConfined({ scope, name }: SetAssignment): boolean {
  return scope === 'user' || (scope === 'session' && SESSION_VARIABLE.test(name));
}

/** Throws a `Refusal` for an assignment that could reach beyond the session, or fool the guards. */
export function assertConfined(assignment: SetAssignment): void {
  const { scope, name, value, tokens } = assignment;
  const start = tokens[0]?.start ?? 0;
  if (!isConfined(assignment)) {
    const effect = scope === 'global' ? 'changes the server' : 'may change more than the session';
    throw new RefusedSql(start, `SET of ${name} ${effect}: run it yourself, and remove it here`);
  }
  if (name !== 'sql_mode' || scope === 'user') return;
  const [mode] = value;
  if (value.length === 1 && PLAIN_SQL_MODE.test(mode?.text ?? '?')) return;
  const rule =
    'must be a list of names without NO_BACKSLASH_ESCAPES, which moves the end of strings';
  throw new RefusedSql(start, `sql_mode ${rule}: change it, or remove the assignment`);
}
