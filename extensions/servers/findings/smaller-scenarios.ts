import { assignmentsIn } from '../../../base/sql-text/assignments.ts';
import { beginsWith, kindOf } from '../../../base/sql-text/kind.ts';
import { WHOLE_LISTS } from '../../../cases/memory/generate/scenarios.ts';
import type { Scenario, SecondEvent } from '../../../checker/contract/scenario.ts';
import { usesCursor, withoutParameters } from '../../../checker/contract/scenario-sql.ts';
import { smallerStatements } from './smaller-statements.ts';
import {
  plainerTables,
  withoutIndexes,
  withoutUnusedColumns,
  withoutUnusedTables,
} from './smaller-tables.ts';

/** Variables that only one operator reads, and its name in a plan. */
const READERS: Readonly<Record<string, RegExp>> = {
  tidb_enable_parallel_hashagg_spill: /HashAgg/,
  tidb_hash_join_version: /HashJoin/,
  tidb_enable_parallel_apply: /Apply/,
  tidb_mem_quota_apply_cache: /Apply/,
  tidb_enable_pipelined_window_function: /Window/,
  tidb_merge_join_concurrency: /MergeJoin/,
  tidb_streamagg_concurrency: /StreamAgg/,
  tidb_index_join_batch_size: /Index\w*Join/,
  tidb_index_lookup_size: /IndexLookUp|IndexMerge/,
};

/** The least `tmp-storage-quota` that is a limit. */
export const NO_STORAGE_BYTES = 1;

/** What the scenario that is being reduced has shown. */
interface Known {
  readonly plan: string;
  /** The second event that reached its statement. */
  readonly reached?: SecondEvent | undefined;
}

type Reduction = (scenario: Scenario, known: Known) => Scenario[];

/** The ways to make a scenario smaller. The first saves time, and the next help a reader most. */
export const REDUCTIONS: readonly Reduction[] = [
  fewerDigits,
  plainerEvent,
  plainerProtocol,
  ({ quotaSource, ...rest }) => (quotaSource === undefined ? [] : [rest]),
  ({ executions, ...rest }) => (executions === undefined ? [] : [rest]),
  shorterPast,
  fewerSettings,
  shorterStatement,
  ({ server = {}, ...rest }, { reached }) =>
    Object.keys(server).length === 0 || reached === 'full storage' ? [] : [rest],
  ({ contents, ...rest }) => (contents === undefined ? [] : [rest]),
  (scenario, { plan }) => withBareTables(scenario, plan),
  plainerTables,
  fewerRows,
];

/** Candidates that drop much at once, the smallest first. */
export function firstCandidates(given: Scenario, plan: string): Scenario[] {
  const scenario = withoutUnread(given, plan);
  const [bare, indexed] = withBareTables(scenario, plan);
  const settings = scenario.settings.filter((sql) => !isOptionalSetting(scenario, sql));
  // The other setting of a server takes a restart, so it is tried later.
  const { server: { globals: _, ...server } = {}, ...rest } = bare;
  const plainest = { ...rest, settings, ...(Object.keys(server).length > 0 && { server }) };
  return [...[plainest, bare].flatMap(withoutStorage), plainest, bare, indexed, scenario];
}

/**
 * Earlier hangs and leaks may have filled a small temporary storage before the statement began. A
 * script that fails at its first write also needs the fewest rows.
 */
function withoutStorage(scenario: Scenario): Scenario[] {
  const { server } = scenario;
  if (server?.tmpStorageQuotaBytes === undefined) return [];
  return [{ ...scenario, server: { ...server, tmpStorageQuotaBytes: NO_STORAGE_BYTES } }];
}

/** Without the tables and settings that its statements never read. */
export function withoutUnread(scenario: Scenario, plan: string): Scenario {
  return withoutUnusedSettings(withoutUnusedTables(scenario), plan);
}

/** Without unused tables and columns; the first also without unused indexes and partitions. */
export function withBareTables(scenario: Scenario, plan: string): [Scenario, Scenario] {
  return [withoutUnusedColumns(withoutIndexes(scenario, plan)), withoutUnusedColumns(scenario)];
}

/** A time limit stops a statement like KILL, and needs only SQL. */
function plainerEvent(scenario: Scenario): Scenario[] {
  const { event, eventAt: _, ...rest } = scenario;
  if (event === undefined) return [];
  const isStopped = event === 'KILL' || event === 'disconnect';
  return isStopped ? [rest, { ...scenario, event: 'time limit' }] : [rest];
}

function plainerProtocol({ protocol, ...rest }: Scenario): Scenario[] {
  if (protocol === undefined) return [];
  const sql = withoutParameters(rest.sql);
  return [
    { ...rest, sql },
    ...(usesCursor(protocol) ? [{ ...rest, protocol: 'prepared' } as const] : []),
    ...(protocol === 'reopened cursor' ? [{ ...rest, protocol: 'cursor' } as const] : []),
    ...(sql === rest.sql ? [] : [{ ...rest, protocol, sql }]),
  ];
}

/** A list without all its optional items, and then without each. */
function sublists<T>(items: readonly T[], isOptional: (item: T) => boolean): T[][] {
  const each = items.flatMap((item, at) => (isOptional(item) ? [items.toSpliced(at, 1)] : []));
  return each.length > 1 ? [items.filter((item) => !isOptional(item)), ...each] : each;
}

function fewerSettings(scenario: Scenario): Scenario[] {
  const lists = sublists(scenario.settings, (sql) => isOptionalSetting(scenario, sql));
  return lists.map((settings) => ({ ...scenario, settings }));
}

function isOptionalSetting({ sql }: Scenario, setting: string): boolean {
  if (beginsWith(setting, 'use')) return false;
  return setting !== WHOLE_LISTS || !sql.includes('GROUP_CONCAT');
}

/** A write needs its transaction, so that it can be rolled back. */
function shorterPast(scenario: Scenario): Scenario[] {
  const { past, sql } = scenario;
  const none = past.length > 0 && kindOf(sql) === 'read' ? [[]] : [];
  return [...none, ...sublists(past, (each) => each !== past[0])].map((rest) => ({
    ...scenario,
    past: rest,
  }));
}

function shorterStatement(scenario: Scenario): Scenario[] {
  // After a cut, the two queries would no longer be equivalent.
  if (scenario.referenceSql !== undefined) return [];
  // A subquery has no order of its own.
  const order = scenario.sql.slice(scenario.sql.lastIndexOf('ORDER BY'));
  return smallerStatements(scenario.sql).map((sql) => ({
    ...scenario,
    sql,
    isOrdered: scenario.isOrdered === true && sql.endsWith(order),
  }));
}

/** The last place of generated row numbers that have more than three, and their bound. */
const LAST_PLACE = / \+ (1000+) \* (d\d)\.d( AS i FROM .*), \w+ \2\) s(?: WHERE i < (\d+))?$/;

/** A tenth of the generated row numbers, which are most of the time that a setup takes. */
function fewerDigits(scenario: Scenario): Scenario[] {
  const setup = scenario.setup.map((sql) =>
    sql.replace(LAST_PLACE, (_, place: string, _alias, rest: string, bound = place) =>
      Number(bound) < Number(place) ? `${rest}) s WHERE i < ${bound}` : `${rest}) s`,
    ),
  );
  return [{ ...scenario, setup }];
}

/** Leaves out a write, or halves the bound that ends an INSERT … SELECT. */
function fewerRows(scenario: Scenario): Scenario[] {
  const { setup } = scenario;
  const halved = setup.flatMap((sql, at) => {
    const [, head, bound] = (beginsWith(sql, 'insert') && /^(.*<=?\s*)(\d{2,})$/s.exec(sql)) || [];
    return head === undefined ? [] : [setup.with(at, `${head}${Math.ceil(Number(bound) / 2)}`)];
  });
  const fewer = [
    ...sublists(setup, (sql) => beginsWith(sql, 'alter', 'analyze', 'split')),
    ...sublists(setup, (sql) => kindOf(sql) === 'write'),
  ];
  const ofScript = scenario.isScript
    ? [
        ...sublists(setup, (sql) => beginsWith(sql, 'set')).reverse(),
        ...sublists(setup, (sql) => !beginsWith(sql, 'use', 'create database')).reverse(),
      ]
    : [];
  return [...fewer, ...ofScript, ...halved].map((smaller) => ({ ...scenario, setup: smaller }));
}

/**
 * Without the settings that its statement does not read. That takes no experiment, which a rare
 * race would not pass.
 */
function withoutUnusedSettings(scenario: Scenario, plan: string): Scenario {
  const isUsed = (setting: string): boolean => {
    const name = assignmentsIn(setting)[0]?.name ?? '';
    if (name === 'tidb_enable_lazy_cursor_fetch') return usesCursor(scenario.protocol);
    if (name === 'tidb_partition_prune_mode') return /\bPARTITION\b/i.test(scenario.setup.join());
    return plan === '' || (READERS[name]?.test(plan) ?? true);
  };
  return { ...scenario, settings: scenario.settings.filter(isUsed) };
}
