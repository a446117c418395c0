/** Two limits or kills meet in one statement: the second occurs before the first has ended it. */
import { describe, expect, test } from 'vitest';
import { ER } from '../../base/error-codes.ts';
import type { FailedRequest } from '../../cluster/shared/failed-request.ts';
import type { ProfileName } from '../../cluster/shared/profiles.ts';
import { SimulatedSql } from '../../testing/sql/simulated-sql.ts';
import { QuotaChecker } from './quota-checker.ts';

/**
 * The join reads both tables at once, and ends only when both reads have. The small table arrives
 * after 0.4 s, and the large one after 2 s, which is before its reader polls for a kill. The
 * aggregation holds some memory in between, so that the server limit finds a victim.
 */
const JOIN = `SELECT /*+ HASH_JOIN(small, large) */ *
  FROM (SELECT MAX(v) v, MAX(REPEAT(pad, 100)) FROM small) small LEFT JOIN large USING (v)`;
/** Only the build side can spill. */
const JOIN_WITH_SMALL_BUILD =
  'SELECT /*+ HASH_JOIN(small, large) */ * FROM large LEFT JOIN small USING (v)';
const ROWS = { small: 100, large: 600 };

interface Stage {
  readonly sql: SimulatedSql;
  set(assignment: string): Promise<unknown>;
  kill(target: string, afterMs: number): void;
  after(ms: number, action: () => void): void;
}

interface Limit {
  /** From v7.6. */
  readonly code: number;
  /** It raises the kill signal, whose first value stays. */
  readonly isSignal: boolean;
  arm(stage: Stage, isFirst: boolean): unknown;
}

const dueMs = (isFirst: boolean): number => (isFirst ? 700 : 1400);

const LIMITS: Readonly<Record<string, Limit>> = {
  'KILL QUERY': {
    code: ER.QUERY_INTERRUPTED,
    isSignal: true,
    arm: ({ kill }, isFirst) => kill('QUERY', dueMs(isFirst)),
  },
  'KILL CONNECTION': {
    code: ER.SERVER_LOST,
    isSignal: false,
    arm: ({ kill }, isFirst) => kill('CONNECTION', dueMs(isFirst)),
  },
  'the time limit': {
    code: ER.QUERY_TIMEOUT,
    isSignal: true,
    arm: ({ set }, isFirst) => set(`max_execution_time = ${dueMs(isFirst)}`),
  },
  'the quota': {
    code: ER.MEMORY_EXCEED_FOR_QUERY,
    isSignal: true,
    arm: ({ set }, isFirst) => set(`tidb_mem_quota_query = ${isFirst ? 5000 : 50_000}`),
  },
  'the server limit': {
    code: ER.MEMORY_EXCEED_FOR_INSTANCE,
    isSignal: true,
    arm({ sql: { cluster }, after }, isFirst) {
      cluster.memoryControl.fillHeaps(2 ** 20, 1);
      after(dueMs(isFirst), () => cluster.memoryControl.fillHeaps(-1, 1));
    },
  },
};

/** The quota makes the join spill. That fails without a signal, and the quota stays exceeded. */
const FULL_STORAGE: Limit = {
  code: ER.UNKNOWN_ERROR,
  isSignal: false,
  async arm(stage, isFirst) {
    stage.sql.cluster.memoryControl.limitTmpStorage(1);
    await stage.set('GLOBAL tidb_enable_tmp_storage_on_oom = ON');
    await stage.set(`tidb_mem_quota_query = ${isFirst ? 20_000 : 110_000}`);
  },
};

async function ended(version: ProfileName, first: Limit | undefined, second: Limit | undefined) {
  const sql = new SimulatedSql(version, 1024);
  const { cluster } = sql;
  const [session, control] = [await sql.connect(), await sql.connect()];
  for (const [table, length] of Object.entries(ROWS)) {
    const rows = Array.from({ length }, (_, id) => `(${id}, ${id}, REPEAT('x', 100))`);
    await sql.execute(session, `CREATE TABLE ${table} (id INT PRIMARY KEY, v INT, pad TEXT)`);
    await sql.execute(session, `INSERT INTO ${table} VALUES ${rows.join()}`);
  }
  const set: Stage['set'] = (assignment) => sql.execute(session, `SET ${assignment}`);
  const after: Stage['after'] = (ms, action) => cluster.at(sql.nowUs + ms * 1000, action);
  const kill: Stage['kill'] = (target, ms) =>
    after(ms, () => void control.execute(`KILL TIDB ${target} ${session.id}`));
  await set('GLOBAL tidb_enable_tmp_storage_on_oom = OFF');
  await set('tidb_enable_paging = OFF');
  await first?.arm({ sql, set, kill, after }, true);
  await second?.arm({ sql, set, kill, after }, false);
  const checker = new QuotaChecker({ version, expectsKnownPanic: true });
  sql.memory.copyEventsTo(checker.pending);
  const failures: FailedRequest[] = [];
  cluster.watchFailures((failure) => failures.push(failure));
  const join = first === FULL_STORAGE ? JOIN_WITH_SMALL_BUILD : JOIN;
  await expect(sql.execute(session, join)).rejects.toThrow();
  const { error, cause, fromUs, untilUs } = failures[0] as FailedRequest;
  const objections = checker
    .results(sql.memory)
    .flatMap((check) => (check.verdict === 'valid' ? [] : check.cause));
  const hasSpilled = sql.memory.actions.some(({ action }) => action === 'spill');
  return {
    hasSpilled,
    code: Number.parseInt(error, 10),
    cause,
    tookMs: (untilUs - fromUs) / 1000,
    objections,
  };
}

const PAIRS = Object.entries(LIMITS).flatMap(([name, first], _, all) =>
  all
    .filter(([other]) => other !== name)
    .map(([other, second]) => [name, other, first, second] as const),
);

test.each(Object.entries(LIMITS))(
  '%s alone ends the statement, early and late',
  async (_, limit) => {
    expect((await ended('v8.5.0', limit, undefined)).code).toBe(limit.code);
    expect((await ended('v8.5.0', undefined, limit)).code).toBe(limit.code);
  },
);

describe.each(['v8.5.0', 'v6.5.0'] as const)('on %s', (version) => {
  test.each(PAIRS)('%s and then %s end a statement cleanly', async (_, __, first, second) => {
    const { code, cause, tookMs, objections } = await ended(version, first, second);
    expect(tookMs).toBeGreaterThan(dueMs(false));
    expect(objections).toEqual([]);
    expect(cause).toBeDefined();
    if (version === 'v8.5.0') expect(code).toBe(second.isSignal ? first.code : second.code);
  });

  test.each(Object.entries(LIMITS))(
    'full storage and %s do so in both orders',
    async (_, other) => {
      const clean = { objections: [], cause: expect.any(String) };
      expect(await ended(version, FULL_STORAGE, other)).toMatchObject({
        ...clean,
        hasSpilled: true,
      });
      expect(await ended(version, other, FULL_STORAGE)).toMatchObject(clean);
    },
  );
});
