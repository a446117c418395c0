/**
 * Two rules that a real TiDB shows only for statements whose memory is known in advance. For any
 * other statement, a reader may hold most of the quota, and the largest session changes all the
 * time. The simulation audits both rules at every breach.
 *
 * A third probe runs the operators with spilling turned off, which a short search seldom has.
 */
import { SECOND_US } from '../../base/time-units.ts';
import { type ExecutionRecord, hasDegraded } from '../../checker/contract/execution.ts';
import { judge } from '../../checker/contract/judge.ts';
import { type Scenario, SPILL_VARIABLE, SPILLS_OFF } from '../../checker/contract/scenario.ts';
import { Supervisor } from '../shared/pressure/supervisor.ts';
import { ignoreFailure } from '../shared/responses.ts';
import type { ScenarioRunner } from './execute/scenario-runner.ts';
import { type PressureSession, type ServerAccess, TMP_STORAGE_QUOTA } from './server-access.ts';

const SETUP = [
  'CREATE TABLE probe (id INT PRIMARY KEY)',
  `INSERT INTO probe VALUES ${Array.from({ length: 64 }, (_, id) => `(${id})`).join(', ')}`,
  'INSERT INTO probe SELECT 64 + 64 * a.id + b.id FROM probe a, probe b',
];

/** The reader holds only the ids, and the operator above it 16 MB of these values. */
const WIDE = "CONCAT(id, REPEAT('x', 4000))";
const SPILL_QUOTA_BYTES = 4 * 2 ** 20;
const REFERENCE_LIMIT_US = 10 * SECOND_US;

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

/** The largest statement is neither the oldest nor the newest. */
const HELD_ROWS = [512, 4096, 512];

/** A difference of this factor is beyond what the trackers' estimates can cause. */
const CLEARLY_LARGER = 2;

const POLLS = 50;
const PAUSE = 'SELECT SLEEP(0.1)';
const MIN_SIZE = 'SET GLOBAL tidb_server_memory_limit_sess_min_size';

/**
 * Runs the probes on a server of Wavetank's own, and resolves to a line that names those which it
 * could run. Only a violation is reported, so that a probe does not pass for work of the search.
 */
export async function runProbes(
  runner: ScenarioRunner,
  server: ServerAccess,
  offered: ReadonlySet<string>,
  report: (record: ExecutionRecord) => void,
): Promise<string> {
  const records = new Map<string, ExecutionRecord | undefined>();
  const isPinned = (name: string): boolean => server.fixed?.has(name) === true;
  const canSpill = !isPinned(SPILL_VARIABLE) && !isPinned(TMP_STORAGE_QUOTA);
  for (const probe of spillProbes(offered)) {
    const probing = canSpill ? probeSpill(runner, probe) : undefined;
    records.set(`the spill of ${probe.name}`, await probing?.catch(ignoreFailure));
  }
  const hasLimit = server.events.includes('server limit');
  const seen = hasLimit && (await probeServerLimit(runner, server).catch(ignoreFailure));
  const ofLimit = seen ? { ...seen, ...(await server.aftermath('', seen)) } : undefined;
  records.set('the victim of the server limit', ofLimit);
  const disabled = isPinned(SPILL_VARIABLE)
    ? []
    : await probeWithoutSpills(runner, settingsOf(SERIAL, offered)).catch(ignoreFailure);
  for (const record of [...records.values(), ...(disabled ?? [])])
    if (record && judge(record).length > 0) report(record);
  records.set('the operators without spilling', disabled?.[0]);
  const names = (hasRun: boolean): string =>
    [...records.keys()].filter((name) => (records.get(name) !== undefined) === hasRun).join(', ');
  const [probed, left] = [names(true), names(false)];
  return [probed && `probed ${probed}`, left && `not probed: ${left}`].filter(Boolean).join('; ');
}

async function probeSpill(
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

/** Resolves to the last execution of each statement, which is under pressure unless it fails. */
async function probeWithoutSpills(
  runner: ScenarioRunner,
  settings: readonly string[],
): Promise<ExecutionRecord[]> {
  const quotaBytes = SPILL_QUOTA_BYTES;
  const server = { globals: [SPILLS_OFF] };
  const records: ExecutionRecord[] = [];
  for (const sql of [...Object.values(SPILLING), ...OTHERS_THAT_SPILL]) {
    const scenario = { setup: SETUP, settings, past: [], sql, quotaBytes, server };
    const reference = await runner.reference(await runner.explain(scenario), REFERENCE_LIMIT_US);
    const hasFailed = reference.observed.result === undefined;
    records.push((hasFailed ? reference : await runner.execute(reference, { quotaBytes })).record);
  }
  return records;
}

/** Three statements sleep while they hold their memory, and then the server exceeds its limit. */
async function probeServerLimit(
  { tables }: ScenarioRunner,
  server: ServerAccess,
): Promise<ExecutionRecord | undefined> {
  await tables.prepare({ setup: SETUP });
  return tables.withSession(async (control) => {
    // TiDB considers a session only if it was above this size when it allocated.
    await control.execute(`${MIN_SIZE} = 128`);
    const held = new Map<string, number>();
    const running: [PressureSession, Promise<unknown>][] = [];
    let restore: (() => Promise<void>) | undefined;
    try {
      for (const rows of HELD_ROWS) {
        const session = await server.connect();
        running.push([session, session.execute(tables.named(holding(rows))).catch(ignoreFailure)]);
        const bytes = await settledMemory(control, session.observed.id);
        if (bytes === undefined) return undefined;
        held.set(session.observed.id, bytes);
      }
      restore = await server.tightenMemoryLimit?.(0);
      const victim = await firstVictim(control, [...held.keys()]);
      return victim === undefined ? undefined : recordOf(held, victim);
    } finally {
      await restore?.().catch(ignoreFailure);
      for (const [session, response] of running) {
        await new Supervisor(session.observed).awaitResponse(response, { limitUs: 1 });
        session.close();
      }
      await control.execute(`${MIN_SIZE} = DEFAULT`);
    }
  });
}

function holding(rows: number): string {
  const sorted = `SELECT id FROM probe WHERE id < ${rows} ORDER BY ${WIDE} LIMIT ${rows}`;
  return `SELECT SLEEP(60) FROM (${sorted}) q`;
}

/** Undefined unless it holds its rows, and has stopped allocating. */
async function settledMemory(control: PressureSession, id: string): Promise<number | undefined> {
  const sql = `SELECT mem FROM information_schema.processlist WHERE id = ${id}`;
  const samples: number[] = [];
  while (samples.length < POLLS) {
    await control.execute(PAUSE);
    const bytes = Number((await control.execute(sql)).rows[0]?.[0] ?? 0);
    if (bytes > 2 ** 20 && samples.at(-1) === bytes && samples.at(-2) === bytes) return bytes;
    samples.push(bytes);
  }
  return undefined;
}

/** The server goes on to cancel the others, so only the order of its history decides. */
async function firstVictim(
  control: PressureSession,
  ids: readonly string[],
): Promise<string | undefined> {
  const sql = 'SELECT processid FROM information_schema.memory_usage_ops_history';
  for (let polls = 0; polls < POLLS; polls++) {
    // The limit may cancel this query too, once the others are gone.
    const { rows = [] } = (await control.execute(sql).catch(ignoreFailure)) ?? {};
    const victim = rows.map(([id]) => String(id)).find((id) => ids.includes(id));
    if (victim !== undefined) return victim;
    await control.execute(PAUSE);
  }
  return undefined;
}

function recordOf(held: ReadonlyMap<string, number>, victim: string): ExecutionRecord {
  const memoryBytes = held.get(victim) ?? 0;
  const largest = Math.max(...held.values());
  const steps = [
    ...SETUP.map((sql) => `${sql};`),
    `${MIN_SIZE} = 128;`,
    '-- Start each of these in a session of its own, a second apart.',
    ...HELD_ROWS.map((rows) => `${holding(rows)};`),
    '-- Fill the heap beyond tidb_server_memory_limit, for example with user variables.',
    'SELECT * FROM information_schema.memory_usage_ops_history;',
  ];
  return {
    sql: steps.join('\n'),
    quotaBytes: 0,
    ending: 'cancelled',
    event: 'server limit',
    memoryBytes,
    ...(largest >= CLEARLY_LARGER * memoryBytes && { sparedBytes: largest }),
  };
}
