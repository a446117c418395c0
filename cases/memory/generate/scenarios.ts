import type { Scenario, ServerSettings } from '../../../checker/contract/scenario.ts';
import type { Choices } from '../../choices.ts';
import { AMPLE_QUOTA_BYTES } from '../execute/ample-quota.ts';
import { TMP_STORAGE_QUOTA } from '../server-access.ts';
import { generateQuery } from './queries.ts';
import type { Generator } from './query.ts';
import { contentsQuery, generateLockingRead, generatePast, generateWrite } from './transactions.ts';

/** Session variables, how rarely each is set, and its values. */
const VARIABLES: readonly (readonly [
  name: string,
  oneIn: number,
  values: readonly (string | number)[],
])[] = [
  ['tidb_executor_concurrency', 2, [1, 2, 2, 3, 16]],
  ['tidb_max_chunk_size', 2, [32, 128, 128, 4096]],
  ['tidb_distsql_scan_concurrency', 5, [1, 2]],
  // With small pages an operator sees its input arrive, as it does with a large table.
  ['tidb_max_paging_size', 1, [128, 128, 1024, 50000]],
  ['tidb_enable_paging', 16, ['OFF']],
  ['tidb_enable_rate_limit_action', 8, ['ON']],
  ['tidb_enable_parallel_hashagg_spill', 16, ['OFF']],
  ['tidb_hash_join_version', 2, ["'optimized'", "'legacy'"]],
  ['tidb_enable_parallel_apply', 3, ['ON']],
  ['tidb_enable_pipelined_window_function', 4, ['OFF']],
  ['tidb_merge_join_concurrency', 6, [3]],
  ['tidb_streamagg_concurrency', 6, [3]],
  ['tidb_index_join_batch_size', 6, [64, 1024]],
  ['tidb_index_lookup_size', 6, [64, 1024]],
  ['tidb_enable_lazy_cursor_fetch', 6, ['ON']],
];

/** Those that the simulation models. It refuses other values of the rest. */
const SIMULATED_VARIABLES: typeof VARIABLES = [
  ['tidb_executor_concurrency', 1, [1, 1, 2, 2, 5]],
  ['tidb_distsql_scan_concurrency', 2, [1, 2, 3]],
  ['tidb_enable_paging', 8, ['OFF']],
  ['tidb_enable_rate_limit_action', 2, ['ON', 'OFF']],
];

export const VARIED_VARIABLES: readonly string[] = VARIABLES.map(([name]) => name);

/** A truncated list would depend on the order of its values. */
export const WHOLE_LISTS = 'SET group_concat_max_len = 1073741824';

/**
 * A statement with its session, under an ample quota.
 *
 * @param known the variables that the server has
 */
export function generateScenario(generator: Generator, known: ReadonlySet<string>): Scenario {
  const { choices, tables, hasFullSql, isSmall } = generator;
  const inTransaction = () => ({
    past: generatePast(generator),
    contents: contentsQuery(generator),
  });
  const query = () => {
    const { sql, isOrdered = false } = generateQuery(generator);
    return {
      sql,
      isOrdered,
      ...(hasFullSql && choices.oneIn(8) && { protocol: 'cursor' as const }),
    };
  };
  const statement = choices.weighted<Pick<Scenario, 'sql' | 'past'>>([
    [isSmall ? 10 : 18, () => ({ ...query(), past: [] })],
    [2, () => ({ ...query(), ...inTransaction() })],
    [3, () => ({ sql: generateWrite(generator), ...inTransaction() })],
    [2, () => ({ sql: generateLockingRead(generator), ...inTransaction() })],
  ]);
  const varied = (hasFullSql ? VARIABLES : SIMULATED_VARIABLES).filter(
    ([name, oneIn]) => choices.oneIn(oneIn) && known.has(name),
  );
  const settings = varied.map(([name, , values]) => `SET ${name} = ${choices.pick(values)}`);
  if (tables.isBorrowed && choices.oneIn(6)) settings.push("SET tidb_replica_read = 'follower'");
  return {
    setup: tables.setup,
    ...(tables.isBorrowed && { lacksRows: true }),
    settings: statement.sql.includes('GROUP_CONCAT') ? [WHOLE_LISTS, ...settings] : settings,
    ...(choices.oneIn(8) && { protocol: 'prepared' }),
    ...statement,
    quotaBytes: AMPLE_QUOTA_BYTES,
  };
}

/**
 * The configuration of a server in one round. The first has the defaults, under which a finding
 * matters most, and every third a temporary storage that fills up during a spill.
 */
export function generateServerSettings(
  choices: Choices,
  round: number,
  rows: number,
  fixed: ReadonlySet<string> = new Set(),
): ServerSettings {
  if (round % 3 === 2 && !fixed.has(TMP_STORAGE_QUOTA))
    return { tmpStorageQuotaBytes: rows * choices.between(2, 60) };
  const spills = 'tidb_enable_tmp_storage_on_oom';
  return round > 2 && choices.oneIn(8) && !fixed.has(spills)
    ? { globals: [`${spills} = OFF`] }
    : {};
}
