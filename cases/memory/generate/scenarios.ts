import {
  type Scenario,
  type ServerSettings,
  SPILL_VARIABLE,
  SPILLS_OFF,
} from '../../../checker/contract/scenario.ts';
import { ANALYZE_QUOTA } from '../../../checker/contract/scenario-sql.ts';
import type { Choices } from '../../shared/choices.ts';
import { AMPLE_QUOTA_BYTES } from '../execute/ample-quota.ts';
import { TMP_STORAGE_QUOTA } from '../server-access.ts';
import { CHILD, generateForeignKeyWrite } from './foreign-keys.ts';
import { generateQuery } from './nesting.ts';
import { holdingParameter, withParameters } from './parameters.ts';
import { type Generator, unlessBasic } from './query.ts';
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

const RARE_SIMULATED_VARIABLES: typeof VARIABLES = [
  ['tidb_window_concurrency', 6, [1, 3]],
  ['tidb_cost_model_version', 8, [1]],
  ['tidb_lock_unchanged_keys', 8, ['OFF']],
  ['tidb_constraint_check_in_place_pessimistic', 8, ['OFF']],
];

/** Those that a basic search leaves out. */
const RARE_VARIABLES: typeof VARIABLES = [
  ['tidb_init_chunk_size', 12, [1]],
  ['tidb_partition_prune_mode', 10, ["'static'"]],
  ['tidb_enable_chunk_rpc', 16, ['OFF']],
  ['tidb_enable_vectorized_expression', 16, ['OFF']],
  ['tidb_mem_quota_apply_cache', 8, [0, 1000]],
  ['tidb_opt_range_max_size', 12, [1000]],
  ['tidb_opt_agg_push_down', 10, ['ON']],
  ['tidb_opt_distinct_agg_push_down', 10, ['ON']],
  ['tidb_opt_derive_topn', 6, ['ON']],
  ['tidb_hashagg_partial_concurrency', 12, [1, 8]],
  ['tidb_hashagg_final_concurrency', 12, [1, 8]],
  ['tidb_projection_concurrency', 12, [0]],
  ['tidb_enable_non_prepared_plan_cache', 10, ['ON']],
];

/** Those of a round with the memory arbitrator. Two reservations exceed the tight server limit. */
const ARBITRATOR_VARIABLES: typeof VARIABLES = [
  ['tidb_mem_arbitrator_wait_averse', 2, ["'1'"]],
  ['tidb_mem_arbitrator_query_reserved', 3, [2 ** 20, 2 ** 28]],
];

/** Between operators, wide rows pass in chunks that no tracker counts. These keep them few. */
const WIDE_ROW_VARIABLES: typeof VARIABLES = [
  ['tidb_executor_concurrency', 1, [1, 2]],
  ['tidb_max_chunk_size', 1, [32]],
  ['tidb_max_paging_size', 1, [128]],
  ['tidb_hash_join_version', 2, ["'optimized'", "'legacy'"]],
  ['tidb_enable_pipelined_window_function', 4, ['OFF']],
];

export const ARBITRATOR_MODE = 'tidb_mem_arbitrator_mode';

/** A truncated list would depend on the order of its values. */
export const WHOLE_LISTS = 'SET group_concat_max_len = 1073741824';

type Statement = Pick<Scenario, 'sql' | 'past' | 'isOrdered' | 'contents' | 'protocol'>;

/**
 * A statement with its session, under an ample quota.
 *
 * @param known the variables that the server has, and that may be set
 */
export function generateScenario(
  generator: Generator,
  known: ReadonlySet<string>,
  server: ServerSettings = {},
): Scenario {
  const { choices, tables, isBasic } = generator;
  const statement = generateStatement(generator, known);
  const varied = variablesFor(generator, server).filter(
    ([name, oneIn]) => choices.oneIn(oneIn) && known.has(name),
  );
  const settings = varied.map(([name, , values]) => `SET ${name} = ${choices.pick(values)}`);
  if (tables.isBorrowed && choices.oneIn(6)) settings.push("SET tidb_replica_read = 'follower'");
  const scenario: Scenario = {
    setup: tables.setup,
    ...(tables.isBorrowed && { lacksRows: true }),
    ...(tables.savedRows && { savedRows: tables.savedRows }),
    settings: statement.sql.includes('GROUP_CONCAT') ? [WHOLE_LISTS, ...settings] : settings,
    ...(choices.oneIn(isBasic ? 8 : 4) && { protocol: 'prepared' }),
    ...statement,
    quotaBytes: AMPLE_QUOTA_BYTES,
    server,
  };
  return scenario.protocol !== undefined && !isBasic
    ? { ...scenario, sql: withParameters(choices, scenario.sql) }
    : scenario;
}

function generateStatement(generator: Generator, known: ReadonlySet<string>): Statement {
  const { choices, tables, hasFullSql, isSmall } = generator;
  const { hasWideRows } = tables.large;
  // Only writes of the wide rows are large enough for a profile.
  const writer = hasWideRows
    ? { ...generator, tables: { ...tables, small: tables.large } }
    : generator;
  const inTransaction = () => ({ past: generatePast(writer), contents: contentsQuery(writer) });
  const query = () => {
    const { sql, isOrdered = false } = generateQuery(generator);
    return {
      sql,
      isOrdered,
      ...(hasFullSql && choices.oneIn(8) && { protocol: 'cursor' as const }),
    };
  };
  const other = unlessBasic(generator, 1);
  const limitsAnalyze = hasFullSql && known.has(ANALYZE_QUOTA);
  return choices.weighted<Statement>([
    [isSmall ? 10 : 18, () => ({ ...query(), past: [] })],
    [2, () => ({ ...query(), ...inTransaction() })],
    [3, () => ({ sql: generateWrite(writer), ...inTransaction() })],
    [2, () => ({ sql: generateLockingRead(writer), ...inTransaction() })],
    [tables.hasForeignKey ? 2 : 0, () => generateForeignKeyWrite(generator)],
    [
      unlessBasic(generator, hasWideRows ? 2 : 0),
      () => ({ sql: holdingParameter(), past: [], protocol: 'prepared' }),
    ],
    [other, () => ({ sql: generateShow(generator), past: [] })],
    [limitsAnalyze ? other : 0, () => ({ sql: generateAnalyze(generator), past: [] })],
  ]);
}

function variablesFor(
  { tables, hasFullSql, isBasic }: Generator,
  { globals = [] }: ServerSettings,
): typeof VARIABLES {
  if (tables.large.hasWideRows) return WIDE_ROW_VARIABLES;
  if (!hasFullSql) return [...SIMULATED_VARIABLES, ...(isBasic ? [] : RARE_SIMULATED_VARIABLES)];
  return [
    ...VARIABLES,
    ...(isBasic ? [] : RARE_VARIABLES),
    ...(globals.some((one) => one.startsWith(ARBITRATOR_MODE)) ? ARBITRATOR_VARIABLES : []),
  ];
}

/**
 * The configuration of a server in one round. The first has the defaults, under which a finding
 * matters most, and every third a temporary storage that fills up during a spill.
 *
 * @param hasArbitrator whether every sixth may have the memory arbitrator
 */
export function generateServerSettings(
  choices: Choices,
  round: number,
  rows: number,
  fixed: ReadonlySet<string> = new Set(),
  hasArbitrator = false,
): ServerSettings {
  if (round % 6 === 3 && hasArbitrator)
    return { globals: [`${ARBITRATOR_MODE} = '${choices.pick(['standard', 'priority'])}'`] };
  if (round % 3 === 2 && !fixed.has(TMP_STORAGE_QUOTA))
    return { tmpStorageQuotaBytes: rows * choices.between(2, 60) };
  return round > 2 && choices.oneIn(8) && !fixed.has(SPILL_VARIABLE)
    ? { globals: [SPILLS_OFF] }
    : {};
}

/**
 * A statement that reads the schema or the statistics. Where rows would vary, as estimates do, a
 * condition drops them after they were all read.
 */
function generateShow({ choices, tables, hasFullSql }: Generator): string {
  const table = tables.small.sql;
  return choices.pick([
    `SHOW FULL COLUMNS FROM ${table}`,
    `SHOW CREATE TABLE ${table}`,
    `SHOW INDEX FROM ${table} WHERE Key_name = ''`,
    "SHOW TABLE STATUS FROM mysql WHERE Name = ''",
    'SHOW FULL TABLES FROM information_schema',
    ...(hasFullSql ? ["SHOW STATS_BUCKETS WHERE Table_name = ''"] : []),
    "SHOW VARIABLES WHERE Variable_name LIKE 'character%'",
    'SHOW COLLATION',
    "SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = 'mysql' ORDER BY 2, 1",
    "SELECT COUNT(table_rows) FROM information_schema.tables WHERE table_schema = 'mysql'",
  ]);
}

/**
 * It has no options, because other statistics would change the plans of later statements. Saving
 * those of each column takes most of its time, so a table with few is preferred.
 */
function generateAnalyze({ tables: { large, small, hasForeignKey } }: Generator): string {
  if (large.hasWideRows) return `ANALYZE TABLE ${large.sql}`;
  return `ANALYZE TABLE ${hasForeignKey ? CHILD : small.sql}`;
}
