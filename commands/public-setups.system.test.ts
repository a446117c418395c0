import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { WrappedSession } from '../cases/shared/wrapped-session.ts';
import type { RunSummary } from '../reports/model/run-summary.ts';
import { readStoredReport } from '../runner/report/stored-report.ts';
import { drain } from '../runner/run/drain.ts';
import { optionsOfSeed } from '../runner/soak/generate-run.ts';
import { wavetankIn } from '../testing/commands/command-line.ts';
import { newProject } from '../testing/commands/own-case.ts';
import { runInMemory } from '../testing/runs/run-in-memory.ts';
import { resolveSoak } from './soak/resolve-soak.ts';

const LIGHT = '--concurrency=2 --transfers-per-second=1 --seed=1';
const REPEATING = 'faults: [{ at: 1s, until: 2s, every: 4s, fault: pause, target: random-tidb }]';

async function run(flags: string, project = newProject()): Promise<RunSummary> {
  return JSON.parse((await wavetankIn(project, 'run', ...flags.split(' '), '--json')).stdout);
}

function withPlan(text: string): string {
  const project = newProject();
  writeFileSync(join(project, 'plan.yaml'), text);
  return project;
}

test('a plan repeats until an open-ended run ends, also by its printed command', async () => {
  const project = withPlan(REPEATING);
  const { faults, runDir, hash } = await run(
    `bank ${LIGHT} --stop-at=15s --plan=plan.yaml`,
    project,
  );
  expect(faults.filter(({ tookEffect }) => tookEffect)).toHaveLength(4);
  const { replayCommand } = readStoredReport(join(project, runDir));
  expect(await run(replayCommand.replace('npx wavetank run ', ''), project)).toMatchObject({
    hash,
  });
});

test('every seed of a soak gets the faults of --plan, with its own random nodes', async () => {
  const out = withPlan(REPEATING);
  const flags = { plan: join(out, 'plan.yaml'), runTime: '1m', config: false, out } as const;
  const { folder } = await resolveSoak('bank', flags);
  const [first, second] = ['1', '2'].map((seed) => optionsOfSeed(seed, folder.plan).plan?.faults);
  expect([first?.length, second?.length]).toEqual([15, 15]);
  expect(first).not.toEqual(second);
});

test.each(['monotonic', 'ledger', 'generated-sql'] as const)(
  '%s mixes both transaction modes',
  async (name) => {
    const begins = new Set<string>();
    class Watched extends WrappedSession {
      override execute(sql: string) {
        if (sql.startsWith('BEGIN')) begins.add(sql);
        return super.execute(sql);
      }
    }
    const load = { preset: 'hot', concurrency: 2, accounts: 5, quotaProbe: 'off' } as const;
    const settings = { ...load, txnMode: 'mixed', nemeses: [], runTimeUs: 100_000 } as const;
    const { verdict } = await runInMemory(
      settings,
      drain,
      undefined,
      (source) => ({
        nodeCount: source.nodeCount,
        connect: async (node) => new Watched(await source.connect(node)),
      }),
      name,
    );
    expect(verdict.cause).toBe('');
    expect(begins).toContain('BEGIN OPTIMISTIC');
    expect(begins).toContain(name === 'ledger' ? 'BEGIN' : 'BEGIN PESSIMISTIC');
  },
);

test('a disk latency is added to every commit', async () => {
  const disks = 'target: [tikv-0, tikv-1, tikv-2], parameters: { latencyUs: 200ms }';
  const project = withPlan(`faults: [{ at: 0s, until: 3s, fault: slow_disk, ${disks} }]`);
  const { runDir } = await run(`bank ${LIGHT} --run-time=3s --plan=plan.yaml`, project);
  const { operations } = readStoredReport(join(project, runDir)).series;
  const slowest = operations.find(({ f }) => f === 'transfer')?.maxUs.map(Number) ?? [];
  expect(Math.max(...slowest)).toBeGreaterThan(200_000);
});

test.each([
  ['', false],
  [' --tikv-replicas=5', true],
  [' --tikv-replicas=5 --max-replicas=5', false],
])('shuffling regions takes effect only with a spare store:%s', async (stores, tookEffect) => {
  const summary = await run(
    `bank ${LIGHT} --run-time=2s --nemesis=shuffle-region-scheduler${stores}`,
  );
  expect(summary).toMatchObject({
    verdict: tookEffect ? 'valid' : 'unknown',
    faults: [{ tookEffect }],
  });
  expect(summary.cause.includes('no peer can move')).toBe(!tookEffect);
});

test("Jepsen's schedules and ring partition act together, on both transaction modes", async () => {
  const jepsen = '--txn-mode=mixed --nemesis=schedules,partition-ring';
  const { verdict, faults } = await run(`monotonic ${LIGHT} --run-time=2s ${jepsen}`);
  expect(verdict).toBe('valid');
  const partitions = faults.filter(({ fault }) => fault === 'partition');
  // Some of the separated nodes exchange no message in two seconds.
  expect(partitions.filter(({ tookEffect, wasIdle }) => tookEffect || wasIdle)).toHaveLength(8);
  expect(partitions.some(({ tookEffect }) => tookEffect)).toBe(true);
});
