/** Probes of `tidb_server_memory_limit`. */
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { Supervisor } from '../../shared/pressure/supervisor.ts';
import { ignoreFailure } from '../../shared/responses.ts';
import { AMPLE_QUOTA_BYTES } from '../execute/ample-quota.ts';
import type { ScenarioRunner } from '../execute/scenario-runner.ts';
import type { PressureSession, ServerAccess } from '../server-access.ts';
import { REFERENCE_LIMIT_US, SETUP, WIDE } from './probe-table.ts';

/**
 * The largest statement is neither the oldest nor the newest, and each of its operators is smaller
 * than that of the others.
 */
const HOLDERS = [holding(1, 1024), holding(10, 512), holding(1, 1024)];

/** A difference of this factor is beyond what the trackers' estimates can cause. */
const CLEARLY_LARGER = 2;

const POLLS = 50;
const PAUSE = 'SELECT SLEEP(0.1)';
const MIN_SIZE = 'SET GLOBAL tidb_server_memory_limit_sess_min_size';

/** Only a server under a tight limit has this setting, so the reference does not sleep. */
const STEP_SECONDS = 'IF(@@global.tidb_server_memory_limit_sess_min_size = 128, 0.1, 0)';

/**
 * It allocates ten times a second for 20 s, and is therefore the largest once others have retried.
 * Its seed is a range, because SLEEP clears the kill of a statement that has only point gets.
 */
const GROWING: Scenario = {
  setup: SETUP,
  settings: [],
  past: [],
  sql: `WITH RECURSIVE r AS (SELECT id AS n, ${WIDE} AS s FROM probe WHERE id < 1 UNION ALL SELECT n + 1 + SLEEP(${STEP_SECONDS}), s FROM r WHERE n < 200) SELECT MAX(s) > '' FROM r`,
  quotaBytes: AMPLE_QUOTA_BYTES,
  mustCancel: true,
};

/** The limit must go on to the next statement, even if the clients of its victims retry at once. */
export async function probeRetries(runner: ScenarioRunner): Promise<ExecutionRecord | undefined> {
  const reference = await runner.reference(await runner.explain(GROWING), REFERENCE_LIMIT_US);
  if (reference.observed.result === undefined) return undefined;
  const { quotaBytes } = GROWING;
  return (await runner.execute(reference, { quotaBytes, event: 'server limit' })).record;
}

/** Three statements sleep while they hold their memory, and then the server exceeds its limit. */
export async function probeVictim(
  runner: ScenarioRunner,
  server: ServerAccess,
): Promise<ExecutionRecord | undefined> {
  const seen = await observeVictim(runner, server);
  return seen && { ...seen, ...(await server.aftermath('', seen)) };
}

async function observeVictim(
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
      for (const sql of HOLDERS) {
        const session = await server.connect();
        running.push([session, session.execute(tables.named(sql)).catch(ignoreFailure)]);
        const bytes = await settledMemory(control, session.observed.id);
        if (bytes === undefined) return undefined;
        held.set(session.observed.id, bytes);
      }
      restore = await server.exceedMemoryLimit?.();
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

function holding(sorts: number, rows: number): string {
  let source = `probe WHERE id < ${rows}`;
  for (let sort = 0; sort < sorts; sort++)
    source = `(SELECT id FROM ${source} ORDER BY ${WIDE} LIMIT ${rows}) q`;
  return `SELECT SLEEP(60) FROM ${source}`;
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
    ...HOLDERS.map((sql) => `${sql};`),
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
