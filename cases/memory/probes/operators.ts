/** Probes of the operators that can spill. */
import { type ExecutionRecord, hasDegraded } from '../../../checker/contract/execution.ts';
import { judge } from '../../../checker/contract/judge.ts';
import { type Scenario, SPILLS_OFF } from '../../../checker/contract/scenario.ts';
import type { ScenarioRunner } from '../execute/scenario-runner.ts';
import { WHOLE_LISTS } from '../generate/scenarios.ts';
import { REFERENCE_LIMIT_US, SETUP, WIDE } from './probe-table.ts';

const SPILL_QUOTA_BYTES = 4 * 2 ** 20;

type Variables = Readonly<Record<string, string | number>>;

const JOIN_VERSION = 'tidb_hash_join_version';

/** Every variable on which a probe depends is set, because the defaults differ between releases. */
const SERIAL: Variables = {
  tidb_max_chunk_size: 32,
  tidb_executor_concurrency: 1,
  tidb_projection_concurrency: -1,
  tidb_hashagg_partial_concurrency: 1,
  tidb_hashagg_final_concurrency: 1,
  tidb_track_aggregate_memory_usage: 'ON',
  [JOIN_VERSION]: "'legacy'",
  tidb_hash_join_concurrency: 1,
};

/**
 * The newer join has a partition for each worker, and spills only if it has several
 * (`hash_join_v2.go`). It tracks rows in large batches, so wider ones would far exceed their quota.
 */
const NEWER_JOIN = {
  variables: { [JOIN_VERSION]: "'optimized'", tidb_hash_join_concurrency: 4 },
  value: "CONCAT(id, REPEAT('x', 500))",
  quotaBytes: 2 ** 20,
};

/**
 * TiDB spills an operator that holds a fifth of the quota, or less (`hasEnoughDataToSpill`). These
 * can spill in every release that has a memory quota for sessions.
 */
const SPILLING: Readonly<Record<string, string>> = {
  Sort: `SELECT id FROM probe ORDER BY ${WIDE}`,
  HashAgg: `SELECT /*+ HASH_AGG() */ MAX(${WIDE}) > '' FROM probe GROUP BY id DIV 1`,
  HashJoin: `SELECT /*+ HASH_JOIN(a, b) */ a.id FROM (SELECT id, ${WIDE} AS s FROM probe) a JOIN (SELECT ${WIDE} AS s FROM probe) b ON a.s = b.s`,
};

/** These spill only in some releases, or hold too little of the quota to be certain to. */
const OTHERS_THAT_SPILL = [
  `SELECT id FROM probe ORDER BY ${WIDE} LIMIT 4000`,
  `SELECT /*+ MERGE_JOIN(a, b) */ MAX(b.s) > '' FROM (SELECT id DIV 9999 AS g FROM probe LIMIT 1) a JOIN (SELECT id DIV 9999 AS g, ${WIDE} AS s FROM probe) b ON a.g = b.g`,
  `WITH w AS (SELECT id, ${WIDE} AS s FROM probe) SELECT MAX(s) > '' FROM w UNION ALL SELECT MIN(s) > '' FROM w`,
];

/** A merge join reads these in the order of their key, so that no Sort holds their values. */
const PAIRED = [
  'CREATE TABLE paired (g INT, id INT, PRIMARY KEY (g, id) CLUSTERED)',
  'INSERT INTO paired SELECT a.id, b.id FROM probe a, probe b WHERE a.id < 2',
];

/** It has one row for the first row of its outer query, and all rows for the second. */
const GROWING = 'FROM probe WHERE id <= 9999 * o.g';
const OUTER = 'FROM paired o WHERE o.id = 0';

/** Each holds 16 MB in an operator that has been used before, and must spill or be cancelled. */
const REUSING = [
  `SELECT /*+ MERGE_JOIN(a, b) */ MAX(b.s) > '' FROM paired a JOIN (SELECT g, ${WIDE} AS s FROM paired) b ON a.g = b.g WHERE a.id = 0`,
  `WITH RECURSIVE r AS (SELECT id, ${WIDE} AS s FROM probe WHERE id < 64 UNION ALL SELECT id + 64, s FROM r WHERE id < 4096) SELECT MAX(s) > '' FROM r`,
  `SELECT (SELECT MAX(n) FROM (SELECT ROW_NUMBER() OVER (ORDER BY ${WIDE}) AS n ${GROWING}) q) ${OUTER}`,
  `SELECT (SELECT MIN(s) > '' FROM (SELECT /*+ HASH_AGG() */ MAX(${WIDE}) AS s ${GROWING} GROUP BY id DIV 1) q) ${OUTER}`,
];

/** A stream aggregation cannot spill. This one holds 16 MB, and the union has two rows. */
const UNSPILLABLE = `(SELECT /*+ STREAM_AGG() */ COUNT(DISTINCT ${WIDE}) AS n FROM probe UNION ALL SELECT 0) q`;

/** In each, an operator that can spill is open, and holds nothing yet. */
const EMPTY_OPERATORS = [
  `SELECT n FROM ${UNSPILLABLE} ORDER BY n`,
  `SELECT n FROM ${UNSPILLABLE} ORDER BY n LIMIT 1`,
  `SELECT /*+ HASH_AGG() */ COUNT(*) FROM ${UNSPILLABLE} GROUP BY n`,
  `SELECT /*+ HASH_JOIN_BUILD(q) */ id FROM probe JOIN ${UNSPILLABLE} ON id = n`,
  `WITH w AS (SELECT n FROM ${UNSPILLABLE}) SELECT n FROM w UNION ALL SELECT n + 1 FROM w`,
];

/** The parallel operators have spill actions of their own. */
const PARALLEL: Variables = {
  ...SERIAL,
  ...NEWER_JOIN.variables,
  tidb_hashagg_partial_concurrency: 2,
  tidb_hashagg_final_concurrency: 2,
};

interface SpillProbe {
  readonly name: string;
  readonly operator: string;
  readonly sql: string;
  readonly settings: readonly string[];
  readonly quotaBytes: number;
}

/** @param offered the variables that the server has, and that the user has not set */
export function spillProbes(offered: ReadonlySet<string>): SpillProbe[] {
  return Object.entries(SPILLING).flatMap(([operator, sql]) => {
    const probe = {
      name: operator,
      operator,
      sql,
      settings: settingsOf(SERIAL, offered),
      quotaBytes: SPILL_QUOTA_BYTES,
    };
    if (operator !== 'HashJoin' || !offered.has(JOIN_VERSION)) return probe;
    const settings = settingsOf({ ...SERIAL, ...NEWER_JOIN.variables }, offered);
    const { value, quotaBytes } = NEWER_JOIN;
    const name = 'the optimized HashJoin';
    return [probe, { name, operator, sql: sql.replaceAll(WIDE, value), settings, quotaBytes }];
  });
}

function settingsOf(variables: Variables, offered: ReadonlySet<string>): string[] {
  return Object.entries(variables)
    .filter(([name]) => offered.has(name))
    .map(([name, value]) => `SET ${name} = ${value}`);
}

export async function probeSpill(
  runner: ScenarioRunner,
  { operator, sql, settings, quotaBytes }: SpillProbe,
): Promise<ExecutionRecord | undefined> {
  const scenario: Scenario = { setup: SETUP, settings, past: [], sql, quotaBytes };
  const explained = await runner.explain({ ...scenario, mustSpill: operator });
  if (!explained.operators.includes(operator)) return undefined;
  const reference = await runner.reference(explained, REFERENCE_LIMIT_US);
  const { record } = await runner.execute(reference, { quotaBytes });
  return hasDegraded(record) || judge(record).length > 0 ? record : undefined;
}

/** Operators that are opened or reset again must still obey the quota. */
export function probeReuse(
  runner: ScenarioRunner,
  offered: ReadonlySet<string>,
): Promise<ExecutionRecord[]> {
  const settings = settingsOf(SERIAL, offered);
  return probeQuota(runner, REUSING, { setup: [...SETUP, ...PAIRED], settings });
}

/**
 * The search compares only the length of an unordered GROUP_CONCAT. Here the values of a group are
 * equal, so that their order does not matter.
 */
export async function probeLists(
  runner: ScenarioRunner,
  offered: ReadonlySet<string>,
): Promise<ExecutionRecord[]> {
  const list = 'GROUP_CONCAT(REPEAT(MD5(id % 1040), 100))';
  const sql = `SELECT /*+ HASH_AGG() */ CRC32(${list}) FROM probe GROUP BY id % 1040`;
  const settings = [WHOLE_LISTS, ...settingsOf(PARALLEL, offered)];
  // TiDB cancels some executions instead of spilling, and those show no values.
  const records = await probeQuota(runner, [sql, sql, sql], { setup: SETUP, settings });
  return records.filter((record) => record.ending !== 'cancelled' || judge(record).length > 0);
}

/** The execution that reopens a cursor must release the memory and the files of the former one. */
export function probeCursor(
  runner: ScenarioRunner,
  offered: ReadonlySet<string>,
): Promise<ExecutionRecord[]> {
  return probeQuota(runner, [`SELECT ${WIDE} FROM probe`], {
    setup: SETUP,
    settings: settingsOf(SERIAL, offered),
    protocol: 'reopened cursor',
  });
}

/** An operator that has nothing to spill must let the statement be cancelled. */
export async function probeFallback(
  runner: ScenarioRunner,
  offered: ReadonlySet<string>,
): Promise<ExecutionRecord[]> {
  const under = (variables: Variables): Promise<ExecutionRecord[]> =>
    probeQuota(runner, EMPTY_OPERATORS, { setup: SETUP, settings: settingsOf(variables, offered) });
  return [...(await under(SERIAL)), ...(await under(PARALLEL))];
}

export function probeWithoutSpills(
  runner: ScenarioRunner,
  offered: ReadonlySet<string>,
): Promise<ExecutionRecord[]> {
  const statements = [...Object.values(SPILLING), ...OTHERS_THAT_SPILL];
  const settings = settingsOf(SERIAL, offered);
  return probeQuota(runner, statements, {
    setup: SETUP,
    settings,
    server: { globals: [SPILLS_OFF] },
  });
}

/** Resolves to the last execution of each statement, which is under pressure unless it fails. */
async function probeQuota(
  runner: ScenarioRunner,
  statements: readonly string[],
  given: Pick<Scenario, 'setup' | 'settings' | 'server' | 'protocol'>,
): Promise<ExecutionRecord[]> {
  const quotaBytes = SPILL_QUOTA_BYTES;
  const records: ExecutionRecord[] = [];
  for (const sql of statements) {
    const scenario = { ...given, past: [], sql, quotaBytes };
    const reference = await runner.reference(await runner.explain(scenario), REFERENCE_LIMIT_US);
    const hasFailed = reference.observed.result === undefined;
    records.push((hasFailed ? reference : await runner.execute(reference, { quotaBytes })).record);
  }
  return records;
}
