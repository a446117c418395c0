import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import type { Case } from '../../cases/shared/case.ts';
import { symptom } from '../../checker/evidence-parts.ts';
import type { Op } from '../../checker/history.ts';
import { AUDIT_CHECKS } from '../../checker/truth/audit-checks.ts';
import { InvariantError } from '../../cluster/checks/index.ts';
import { violationOf } from '../../rules/violation.ts';
import { Clockwork, EmptyWorld, simulated } from '../../testing/runs/clockwork.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';
import { drain } from '../run/drain.ts';
import type { PhasesResult, RunState } from './input-and-result.ts';
import { runPhases } from './run-phases.ts';

interface Watch {
  readonly ops: Op[];
  readonly phases: Set<string>;
  readonly result: PhasesResult;
}

async function watched(
  world: EmptyWorld,
  workload: Case,
  stopWhen: (state: RunState) => boolean = () => false,
  refuse = false,
  obstacle: () => string | undefined = () => undefined,
): Promise<Watch> {
  const ops: Op[] = [];
  const phases = new Set<string>();
  let stop = false;
  const kill = { nemesis: 'hand', fault: 'kill' as const, target: 'tikv-0', parameters: {} };
  const input = simulated(world);
  const result = await runPhases({
    ...input,
    target: { ...input.target, obstacle },
    version: 'v8.5.0',
    case: workload,
    plan: { faults: [{ ...kill, atUs: 3 * SECOND_US, untilUs: 60 * SECOND_US }] },
    runTimeUs: 10 * SECOND_US,
    random: () => ({ nextInt: () => 0, nextInt63: () => 0n }),
    observer: {
      operation: (op) => {
        if (refuse) throw new Error('the disk is full');
        ops.push(op);
      },
      log: () => {},
      say: () => {},
      step: (state) => {
        phases.add(state.phase);
        stop = stopWhen(state);
      },
      stopping: () => stop,
    },
  });
  return { ops, phases, result };
}

describe('a simulation', () => {
  test('runs its phases in order and heals all faults before the last', async () => {
    const world = new EmptyWorld();
    const workload = new Clockwork(world);
    const { ops, phases, result } = await watched(world, workload);
    expect(workload.seen).toEqual([
      'setup at 0s, node up',
      'run at 2s, node up',
      'finish at 12s, node up',
    ]);
    expect([...phases]).toEqual(['setup', 'safety', 'liveness']);
    expect(result.phases.map(({ name, untilUs }) => [name, untilUs / SECOND_US])).toEqual([
      ['setup', 2],
      ['safety', 12],
      ['liveness', 13],
    ]);
    expect(ops.map(({ index, outcome }) => `${index} ${outcome}`).join(', ')).toBe(
      '0 ok, 1 ok, 2 fail, 3 fail, 4 fail, 5 fail, 6 fail, 7 fail, 8 fail, 9 fail',
    );
    expect(result.faults).toMatchObject([
      { atUs: 5 * SECOND_US, untilUs: 12 * SECOND_US, tookEffect: true, healed: true },
    ]);
    expect(result.checks.map(({ name, verdict }) => `${name} ${verdict}`)).toEqual([
      'run.complete valid',
      'cluster.invariants valid',
      'faults.took-effect valid',
      'faults.healed valid',
      'quota.no-panic valid',
      'quota.order valid',
      'quota.overshoot valid',
      'quota.clean-cancel valid',
      'quota.no-leak valid',
      'quota.audit valid',
      'quota.no-needless-cancel valid',
      'quota.tmp-storage valid',
      'quota.server-limit valid',
      'clockwork.ticks valid',
      'truth.outcomes valid',
      'truth.order valid',
      'truth.replicas valid',
      'truth.at-rest valid',
      ...AUDIT_CHECKS.map(({ name }) => `${name} valid`),
      'cluster.healing valid',
    ]);
    expect([result.tally.operations.ok, result.tally.operations.fail]).toEqual([2, 8]);
    expect(result.planStartUs).toBe(2 * SECOND_US);
    expect(world.stopped).toBe(true);
  });

  test('ends when no server is left', async () => {
    const world = new EmptyWorld();
    const obstacle = (): string | undefined =>
      world.nowUs() > 5 * SECOND_US ? 'no server was left' : undefined;
    const { result } = await watched(world, new Clockwork(world), undefined, false, obstacle);
    const cause = 'no server was left in the safety phase, at 0:00:05.100';
    expect(result.checks[0]).toMatchObject({ cause });
  });

  test('that is interrupted ends immediately, is checked up to there, and says so', async () => {
    const world = new EmptyWorld();
    const stop = (state: RunState): boolean => state.nowUs >= 7 * SECOND_US;
    const { ops, result } = await watched(world, new Clockwork(world), stop);
    expect(result.simulatedUs).toBe(7 * SECOND_US);
    expect(ops).toHaveLength(5);
    expect(result.checks[0]).toMatchObject({
      name: 'run.complete',
      verdict: 'unknown',
      cause: 'interrupted in the safety phase, at 0:00:07.000',
    });
    expect(result.faults).toMatchObject([{ healed: true }]);
    expect(world.alive).toBe(true);
  });

  test('whose setup fails is unknown, but has not crashed', async () => {
    const world = new EmptyWorld();
    const workload = new Clockwork(world);
    workload.setup = () => Promise.reject(new Error('no leader'));
    const { result } = await watched(world, workload);
    expect(result.checks[0]).toMatchObject({
      verdict: 'unknown',
      cause: expect.stringMatching(/^setup failed: no leader/),
    });
    expect([result.crashed, workload.seen]).toEqual([false, []]);
  });

  test('whose case throws is unknown, and has crashed', async () => {
    const world = new EmptyWorld();
    const workload = new Clockwork(world);
    workload.run = () => Promise.reject(new Error('of undefined'));
    const { result } = await watched(world, workload);
    const cause = expect.stringMatching(
      /^safety failed: of undefined, at run-phases\.test\.ts:\d+/,
    );
    expect(result.checks[0]).toMatchObject({ cause });
    expect(result.crashed).toBe(true);
  });

  test('whose case never finishes a phase times out', async () => {
    const world = new EmptyWorld();
    const workload = new Clockwork(world);
    workload.finish = () => new Promise(() => {});
    const { result } = await watched(world, workload);
    expect(result.checks[0]).toMatchObject({
      verdict: 'unknown',
      cause: expect.stringMatching(/^timed out in the liveness phase, at 2:00:\d\d/),
    });
  });

  test('rejects when its observer throws, even if the case catches the error', async () => {
    const world = new EmptyWorld();
    await expect(watched(world, new Clockwork(world), undefined, true)).rejects.toThrow(
      'the disk is full',
    );
  });

  test('an invariant violation ends the run immediately and decides its verdict', async () => {
    const world = new EmptyWorld();
    world.at(5 * SECOND_US, () => {
      const finding = { message: ['region 7: seen'], evidence: symptom('a lease', 'none') };
      throw new InvariantError(violationOf('raft.lease', 5 * SECOND_US, finding));
    });
    const { phases, result } = await watched(world, new Clockwork(world));
    expect([...phases]).not.toContain('liveness');
    expect(result.checks.find(({ verdict }) => verdict === 'invalid')).toMatchObject({
      name: 'cluster.invariants',
      verdict: 'invalid',
      cause: 'raft.lease: region 7: seen',
      ops: [],
      atUs: 5 * SECOND_US,
    });
  });
});

test('log lines have the time at which they were written', async () => {
  const small = { accounts: 3, concurrency: 1, scaleDenominator: 1024, memQuotaBytes: 40_960 };
  const often = { runTimeUs: 3_000_000, intervalUs: 200_000, nemeses: [] };
  const { logs } = await runInMemory({ ...small, ...often }, drain);
  expect(logs.length).toBeGreaterThan(10);
  const written = logs.map(({ line }) => Number(/:\d\d\.(\d{3}) /.exec(line)?.[1]));
  expect(written).toEqual(logs.map(({ atUs }) => Math.floor(atUs / 1000) % 1000));
});

test('a ledger that exceeds its quota is verified by a scan, and the check says so', async () => {
  const tight = { accounts: 2000, concurrency: 2, memQuotaBytes: 2 ** 18, nemeses: [] };
  const { verdict, result } = await runInMemory({ ...tight, runTimeUs: SECOND_US }, drain);
  expect(verdict.verdict).toBe('valid');
  const rate = result.checks.find(({ name }) => name === 'ledger.verification-rate');
  expect(JSON.stringify(rate)).toMatch(/1 of \d+ were summed by the client/);
});

test('a reader that needs minutes for a large table is not considered stuck', async () => {
  const large = { accounts: 12_000, scaleDenominator: 1024, memQuotaBytes: 2 ** 26 };
  const memoryMix = { sort: 1, join: 1, aggregate: 1, distinct: 1 };
  const calm = { concurrency: 2, runTimeUs: 10 * SECOND_US, nemeses: [] };
  const { verdict, ops } = await runInMemory({ ...large, ...calm, memoryMix }, drain);
  const proofs = ops.filter(({ f }) => f === 'progress');
  const longestUs = Math.max(...proofs.map((op) => op.completedAtUs - op.invokedAtUs));
  expect(longestUs).toBeGreaterThan(120 * SECOND_US);
  expect(verdict.verdict).toBe('valid');
});

test.each([
  ['valid', 'ends soon after', 60 * SECOND_US],
  ['invalid', 'outlives', Number.POSITIVE_INFINITY],
])('a run is %s if a worker %s its statement', async (verdict, _, untilUs) => {
  const world = new EmptyWorld();
  const worker = { node: 'tidb-0', workers: 1 };
  world.truth.stranded = () => (world.nowUs() < untilUs ? worker : undefined);
  const { result } = await watched(world, new Clockwork(world));
  expect(result.checks.find(({ name }) => name === 'truth.at-rest')).toMatchObject({ verdict });
});

test('the liveness phase waits for the clock to reach a TSO that is far ahead', async () => {
  const durationWith = async (timestampUs: number): Promise<number> => {
    const world = new EmptyWorld();
    world.truth.timestampUs = () => timestampUs;
    return (await watched(world, new Clockwork(world))).result.simulatedUs;
  };
  const usualUs = await durationWith(0);
  expect(await durationWith(usualUs + 10 * SECOND_US)).toBe(usualUs);
  expect(await durationWith(usualUs + 200 * SECOND_US)).toBeGreaterThan(usualUs + 199 * SECOND_US);
});
