import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { EXECUTION } from '../../../checker/contract/execution.ts';
import { readHistory } from '../../../runner/store/history-files.ts';
import { FILES } from '../../../runner/store/run-folder.ts';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import { IN_WORKLOAD } from '../../../testing/commands/progress.ts';
import { temporaryFolder } from '../../../testing/commands/temporary-folder.ts';
import { RATE, searchFigures } from '../bench/search-figures.ts';
import { LocalMachine } from '../testing/local-machine.ts';

const SEARCH = ['memory', '--jobs=2', '--search=basic'];

test('two jobs search two servers for one result, and Ctrl-C leaves neither behind', async () => {
  const machine = new LocalMachine('mock');
  const run = machine.run(...SEARCH, '--for=10m');
  await expect.poll(run.stderr).toMatch(IN_WORKLOAD);
  expect(machine.pidsOf('tidb-0')).not.toEqual([]);
  expect(machine.pidsOf('tidb-1')).not.toEqual([]);
  run.kill('SIGINT');
  const report = await run.report();
  expect(machine.leftovers()).toEqual([]);
  expect(report.nodes.map(({ name }) => name)).toEqual(['tidb-0', 'tidb-1']);
  expect(report.replayCommand).toMatch(/--jobs.2/);
  const folder = resolve(machine.folder, report.summary.runDir);
  expect(readdirSync(join(folder, '..')).filter((name) => /^\d/.test(name))).toHaveLength(1);
  expect(existsSync(join(folder, FILES.serverData))).toBe(false);
  const jobs = new Set<number>();
  for await (const { f, process } of readHistory(folder)) if (f === EXECUTION) jobs.add(process);
  expect([...jobs].sort()).toEqual([0, 1]);
  expect((await searchFigures(report, readHistory(folder)))[RATE]).toBeGreaterThan(0);
});

test.each(['SIGINT', 'SIGKILL'] as const)('%s while jobs start leaves nothing', async (signal) => {
  const machine = new LocalMachine('mock');
  machine.install('tidb-server', '[ "$1" = -V ] || exec sleep 600');
  const run = machine.run(...SEARCH);
  await expect.poll(() => machine.pidsOf()).toHaveLength(2);
  run.kill(signal);
  expect((await run.ended).exitCode).toBe(signal === 'SIGINT' ? 3 : undefined);
  await expect.poll(() => machine.leftovers()).toEqual([]);
});

test('jobs are refused together with the settings of a cluster', async () => {
  const run = new LocalMachine('mock').run(...SEARCH, '--tikv-replicas=4');
  expect((await run.ended).exitCode).toBe(2);
  expect(run.stderr()).toContain('--jobs: each job has one TiDB on embedded storage');
});

test('a simulated search has no jobs', async () => {
  const { stderr } = await wavetankIn(temporaryFolder(), 'run', 'memory', '--jobs=2');
  expect(stderr).toContain('--jobs: only the case memory with --target=local has jobs');
});
