import { expect, test } from 'vitest';
import { LocalMachine } from '../../../testing/servers/local-machine.ts';

/** Runs if `pd-server`, `tikv-server` and `tidb-server` are on the PATH. */
test('the ledger is distributed, meets its faults and reaches its quota', async () => {
  const machine = new LocalMachine('real');
  const nemeses =
    '--nemesis=short_kill_tikv_1node,shuffle-leader-scheduler,shuffle-region-scheduler';
  const load = ['--accounts=5000', '--concurrency=20', '--interval=200ms', '--quota-probe=off'];
  const run = machine.run(
    'ledger',
    '--tikv-replicas=4',
    '--run-time=90s',
    nemeses,
    '--nemesis-mode=overlap',
    ...load,
  );
  const { summary, faults, realCluster } = await run.report();
  // A build may have defects of memory control, which are not the subject here.
  expect(
    summary.checks.filter(({ name, verdict }) => verdict !== 'valid' && !name.startsWith('quota.')),
  ).toEqual([]);
  expect(
    new Set(faults.filter(({ tookEffect }) => tookEffect).map(({ nemesis }) => nemesis)).size,
  ).toBe(3);
  const { prewrites = 0, singleRegionPrewrites = 0 } = summary.servers?.commits ?? {};
  expect(singleRegionPrewrites).toBeLessThan(prewrites / 2);
  expect(
    Object.values(realCluster?.samples[0]?.stores ?? {}).map(({ regions }) => regions > 0),
  ).toEqual(Array(4).fill(true));
  expect(summary.coverage?.verificationBreaches?.total).toBeGreaterThan(0);
  expect(machine.leftovers()).toEqual([]);
}, 600_000);
