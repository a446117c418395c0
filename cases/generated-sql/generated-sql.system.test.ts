import { describe, expect, test } from 'vitest';
import type { CheckResult } from '../../checker/checker.ts';
import type { SqlCheck } from '../../checker/generated-sql/records.ts';
import type { BugName } from '../../cluster/shared/bugs.ts';
import { ConnectionLost, SqlError } from '../../cluster/shared/errors.ts';
import type { Session, SessionSource } from '../../cluster/shared/session.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { ClientReports } from '../../runner/phases/client-reports.ts';
import { drain } from '../../runner/run/drain.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { SIMULATION } from '../../runner/settings/simulated-target.ts';
import { SimulatedConnection } from '../../runner/simulation/simulated-connection.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';
import { SimulatedSql } from '../../testing/sql/simulated-sql.ts';
import { Choices } from '../shared/choices.ts';
import { WrappedSession } from '../shared/wrapped-session.ts';
import { OperationGenerator } from './generate/operations.ts';
import { Judge } from './judge.ts';
import type { Step } from './step.ts';
import { MismatchFound, Transcript } from './transcript.ts';

type Execute = Session['execute'];

/** One client's first 30 operations. `tamper` replaces the way in which statements are sent. */
async function run(settings: Settings, tamper?: (send: Execute, close: () => void) => Execute) {
  const load = { concurrency: 1, transfersPerSecond: 10, runTimeUs: 3_000_000 };
  const small = { ...load, tidb: 1, tikv: 1, pd: 1, nemeses: [], ...settings };
  const over = (source: SessionSource): SessionSource => ({
    nodeCount: source.nodeCount,
    async connect(node) {
      const session = await source.connect(node);
      const close = (): void => session.close();
      const execute = tamper?.((sql) => session.execute(sql), close);
      return execute === undefined ? session : { id: session.id, execute, close };
    },
  });
  const { result, verdict } = await runInMemory(small, drain, undefined, over, 'generated-sql');
  const check = (name: SqlCheck) =>
    result.checks.find((each) => each.name === `generated-sql.${name}`) as CheckResult;
  return { verdict, check, phases: result.phases };
}

test('a join that computes for longer than the liveness bound is no lack of progress', async () => {
  const settings: Settings = {
    seed: '179912422504013',
    runTimeUs: 150_000_000,
    nemeses: ['kill_tikv_1node_5min'],
    preset: 'hot',
    tidb: 1,
    profile: 'v5.5.0-nightly',
    knownPanic: 'expect',
    scaleDenominator: 128,
    executorConcurrency: 2,
    concurrency: 1,
    txnMode: 'optimistic',
    maxTxnLength: 2,
    quotaProbe: 'on',
    rateLimitAction: 'on',
    transfersPerSecond: 0.33,
    thinkUs: 20_000,
  };
  const { verdict, ops } = await runInMemory(
    settings,
    drain,
    undefined,
    undefined,
    'generated-sql',
  );
  expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
  const queries = ops.filter(({ f }) => f === 'query');
  const longestUs = Math.max(...queries.map((op) => op.completedAtUs - op.invokedAtUs));
  expect(longestUs).toBeGreaterThan(200_000_000);
});

test('the workload goes on after an expected mismatch', async () => {
  const { verdict, check, phases } = await run({
    seed: '1',
    quotaProbe: 'off',
    runTimeUs: 10_000_000,
    bugs: ['sql.limitBeforeOrder'],
    expectedFindings: ['generated-sql.results', 'generated-sql.contents', 'state.locks.selected'],
  });
  expect(verdict.verdict).toBe('valid');
  expect(check('results').expected).toHaveLength(1);
  expect(phases[1]?.untilUs).toBeGreaterThanOrEqual(10_000_000);
});

describe('a commit whose response is lost', () => {
  const QUICK: Settings = { seed: '1', quotaProbe: 'off' };

  test('may take effect or not', async () => {
    let commits = 0;
    let isProbe = false;
    const { verdict, check } = await run(QUICK, (send, close) => async (sql) => {
      // The commit of a probe changes nothing.
      isProbe = !sql.startsWith('BEGIN') && (isProbe || sql.includes('SET x0.c1 = x0.c1 '));
      if (sql !== 'COMMIT' || isProbe || commits >= 2) return send(sql);
      if (commits++ === 0) await send(sql);
      close();
      throw new ConnectionLost();
    });
    expect(verdict.verdict).toBe('valid');
    expect(check('contents').note).toBe('2 after a commit with an unknown outcome');
  });

  test('must not leave a third state, which its script admits that it omits', async () => {
    let table = '';
    let isDone = false;
    const { check } = await run(QUICK, (send, close) => async (sql) => {
      table = /(?:INTO|UPDATE|DELETE FROM) (g\w+)/.exec(sql)?.[1] ?? table;
      if (sql !== 'COMMIT' || isDone) return send(sql);
      isDone = true;
      await send(`UPDATE ${table} SET id = id + 5000; COMMIT`);
      close();
      throw new ConnectionLost();
    });
    const { cause, evidence } = check('contents');
    expect(cause).toMatch(/commit with an unknown outcome, got .* it did not recur/);
    expect(evidence).toMatchObject({ component: 'unknown', rows: { columns: { 0: 'id' } } });
    expect(evidence?.script?.[0]).toMatch(/^-- The mismatch did not recur/);
    expect(evidence?.script).toContainEqual(expect.stringMatching(/^CREATE TABLE/));
  });
});

test.each<[feature: string, sql: RegExp, SqlCheck]>([
  ['window functions', /\bOVER\b/, 'results'],
  ['savepoints', /^SAVEPOINT/, 'writes'],
])('a simulator that refuses %s fails the run', async (_, refused, name) => {
  const settings = { seed: '1', quotaProbe: 'off', runTimeUs: 60_000_000 } as const;
  const refuse = () => Promise.reject(new SqlError(1064, '42000', 'syntax error'));
  const { check } = await run(
    settings,
    (send) => (sql) => (refused.test(sql) ? refuse() : send(sql)),
  );
  expect(check(name)).toMatchObject({ verdict: 'invalid', variant: '1064' });
  expect(check(name).evidence?.statement?.sql).toMatch(refused);
});

describe('clients that compete for unique keys', () => {
  const TWO: Settings = { seed: '1', concurrency: 2, quotaProbe: 'off', runTimeUs: 2_000_000 };

  test('pass on a correct cluster, also when an autocommit statement is retried', async () => {
    const { verdict, check } = await run({ ...TWO, transfersPerSecond: 20 });
    expect(verdict).toMatchObject({ verdict: 'valid', cause: '' });
    expect(check('conflicts').examined).toBeGreaterThan(30);
  });

  test('detect an INSERT that overwrites a row', async () => {
    const overwriting = (sql: string) => sql.replace(/^INSERT(?= INTO \w+_shared)/, 'REPLACE');
    const { check } = await run(TWO, (send) => (sql) => send(overwriting(sql)));
    expect(check('conflicts').cause).toContain('which was inserted and never deleted');
  });
});

test('a mismatch is reduced to a short script, whose result depends on the defect', async () => {
  const bugs = ['txn.lazyCheckInconsistent'];
  const { check } = await run({ seed: '3', txnMode: 'optimistic', quotaProbe: 'off', bugs });
  const { evidence } = check('writes');
  expect(evidence).toMatchObject({ component: 'sql', expected: 'error 1062' });
  const script = evidence?.script?.join('\n') ?? '';
  expect(script.match(/^(?:CREATE|INSERT|BEGIN|DELETE|COMMIT|SELECT|UPDATE)/gm)).toEqual([
    'CREATE',
    'INSERT',
    'BEGIN',
    'INSERT',
    'DELETE',
    'COMMIT',
  ]);
  const paste = async (cluster: SimulatedSql) => cluster.execute(await cluster.connect(), script);
  await expect(paste(new SimulatedSql())).rejects.toMatchObject({ code: 1062 });
  await expect(paste(new SimulatedSql('v8.5.0', 1, 1, bugs))).resolves.toBeDefined();
});

describe('each other check detects a seeded defect on its own', () => {
  /** The steps that a check needs. */
  function stepsFor(check: SqlCheck, step: Step, tables: readonly string[], turn: number): Step[] {
    if (step.kind !== 'query') {
      return check === 'contents' ? [step, { kind: 'read', tables, turn }] : [];
    }
    if (check === 'results') return step.isModelled ? [{ ...step, variants: [] }] : [];
    const variants = step.variants.filter((variant) => variant.check === check);
    const isNeeded = check === 'quota' ? step.isLarge : step.select.limit && variants.length > 0;
    return isNeeded ? [{ ...step, isModelled: false, variants }] : [];
  }

  test.each<[SqlCheck, BugName, string]>([
    ['contents', 'sql.indexEntryLeft', '3'],
    ['results', 'sql.limitBeforeOrder', '1'],
    ['plans', 'sql.limitBeforeOrder', '1'],
    ['partitions', 'sql.limitBeforeOrder', '1'],
    ['quota', 'mem.aggPartitionLost', '4'],
  ])('%s: %s', async (check, bug, seed) => {
    const cluster = new SimulatedSql('v8.5.0', 64, 1, [bug]);
    const plain = await cluster.connect();
    const reports = new ClientReports(cluster.cluster, SIMULATION.guarantees);
    const session = Object.assign(new WrappedSession(plain), {
      observed: new SimulatedConnection(cluster.cluster, reports, plain, 'tidb-0'),
    });
    const features = { dialect: 'tidb', savepoints: true, collations: true } as const;
    const generator = new OperationGenerator(new Choices(new Rng(seed, check)), features, 4);
    const judge = new Judge({ ...features, isOptimistic: false, limitsMemory: true });
    const transcript = new Transcript(session, 'own_');
    const tables = generator.tables.map(({ name }) => name);
    const search = async (): Promise<void> => {
      for (const step of generator.first().steps) await judge.run(step, transcript);
      for (let turn = 0; turn < 200; turn++) {
        const { f, steps } = generator.next(judge.committed);
        // Without its ROLLBACK, a probe would empty the table.
        if (f === 'probe') continue;
        for (const step of steps.flatMap((each) => stepsFor(check, each, tables, turn))) {
          await judge.run(step, transcript);
        }
      }
    };
    const found = await cluster.settle(search(), 600_000_000).catch((error: unknown) => error);
    expect(found).toBeInstanceOf(MismatchFound);
    expect(found).toMatchObject({ mismatch: { check } });
  });
});
