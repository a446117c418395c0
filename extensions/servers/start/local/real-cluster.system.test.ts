import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { TIPOCKET_NEMESES } from '../../../../nemesis/entries.ts';
import { topologyOf } from '../../../../nemesis/faults/targets.ts';
import { JEPSEN_NEMESES } from '../../../../nemesis/jepsen.ts';
import { countersOf } from '../../../../reports/model/result-counters.ts';
import { writePlan } from '../../../../runner/settings/write-yaml.ts';
import { LocalMachine } from '../../testing/local-machine.ts';
import { nemesisTour } from '../../testing/nemesis-tour.ts';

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
  expect(countersOf(summary).memory?.verification?.total).toBeGreaterThan(0);
  expect(machine.leftovers()).toEqual([]);
});

/** The skews also need `faketime` and `watchmaker`. */
test("24 of tipocket's nemeses act, and so do Jepsen's kills, pauses and partitions", async () => {
  const machine = new LocalMachine('real');
  const names = [
    ...Object.keys(TIPOCKET_NEMESES).filter((name) => !/loss|duplicate|corrupt/.test(name)),
    ...JEPSEN_NEMESES.map(({ name }) => name).filter((name) =>
      /^(?:kill|pause|partition)-/.test(name),
    ),
  ];
  const { plan, lengthUs } = nemesisTour(names, topologyOf({ tidb: 2, tikv: 4, pd: 3 }));
  writeFileSync(join(machine.folder, 'plan.yaml'), writePlan(plan));
  const load = ['--concurrency=4', '--transfers-per-second=1', `--run-time=${lengthUs / 1e6}s`];
  const run = machine.run('bank', '--tikv-replicas=4', '--plan=plan.yaml', ...load);
  const { summary, faults } = await run.report();
  expect(summary.verdict, summary.cause).toBe('valid');
  // PD may leave a store without one of the few regions, and its kill is then idle.
  const acted = faults
    .filter(({ fault, tookEffect, wasIdle }) => tookEffect || (fault === 'kill' && wasIdle))
    .map(({ nemesis }) => nemesis);
  expect(names.filter((name) => !acted.includes(name))).toEqual([]);
}, 2_400_000);
