import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { RunSummary } from '../../../../reports/model/run-summary.ts';
import { SOAK_FILES } from '../../../../runner/soak/folder/soak-folder.ts';
import { RunFolder } from '../../../../runner/store/run-folder.ts';
import { readRunStatus } from '../../../../runner/store/run-status.ts';
import { wavetankIn } from '../../../../testing/commands/command-line.ts';
import { PROGRAM } from '../../../../testing/commands/program.ts';
import { IN_WORKLOAD, VIOLATION } from '../../../../testing/commands/progress.ts';
import { systemProgram } from '../../../../testing/programs/system-package.ts';
import { readResultsLog } from '../../../../testing/samples/sample-soak.ts';
import { readClusterFile, serversIn } from '../../process/cluster-file.ts';
import { LocalMachine } from '../../testing/local-machine.ts';

const NODES = ['--pd-replicas=1', '--tikv-replicas=2', '--tidb-replicas=1'];
const BANK = ['bank', ...NODES, '--concurrency=2', '--transfers-per-second=10'];

function planWith(machine: LocalMachine, ...faults: string[]): string {
  writeFileSync(
    join(machine.folder, 'plan.yaml'),
    `faults:\n${faults.map((fault) => `  - { ${fault} }\n`).join('')}`,
  );
  return '--plan=plan.yaml';
}

test('faults count as they were observed, and the result says which did not act', async () => {
  systemProgram('faketime', 'faketime');
  const machine = new LocalMachine('mock');
  // As on macOS, which appends a flag for the leader of a session.
  machine.install('ps', `echo "$('${systemProgram('ps', 'procps')}' "$@")s"`);
  // As the real one where ptrace is restricted.
  machine.install(
    'watchmaker',
    `echo 'ERROR error while modifying time {"error": "ptrace on target process, pid: 7: operation not permitted"}' >&2`,
  );
  const plan = planWith(
    machine,
    'at: 1s, until: 6s, fault: scheduler, target: pd, parameters: { scheduler: shuffle-leader-scheduler }',
    'at: 1s, until: 6s, fault: scheduler, target: pd, parameters: { scheduler: random-merge-scheduler }',
    'at: 1s, until: 3s, fault: skew, target: tikv-0, parameters: { offsetUs: -6000000 }',
    'at: 1s, until: 3s, fault: skew, target: pd-0, parameters: { offsetUs: 150ms }',
    'at: 1s, until: 10s, fault: pause, target: tikv-1',
  );
  const run = machine.run(...BANK, '--run-time=11s', plan);
  const { summary, faults, outages, realCluster } = await run.report();
  // A fault of the plan that could not be injected is all that keeps the run from passing.
  expect([summary.verdict, summary.check], summary.cause).toEqual(['unknown', 'run.required']);
  expect(Object.fromEntries(faults.map(({ hit, tookEffect }) => [hit, tookEffect]))).toEqual({
    'shuffle-leader-scheduler': true,
    'random-merge-scheduler': false,
    'tikv-0': true,
    'tikv-1': true,
  });
  expect(faults.find(({ fault }) => fault === 'skew')?.effect).toMatch(
    /^measured an offset of -\d{4} to -\d{4} ms$/,
  );
  expect(summary.servers?.aimedReads?.['lagging replica']?.answered).toBeGreaterThan(0);
  expect(outages).toMatchObject([{ node: 'tikv-1', fault: 'pause tikv-1' }]);
  const remedy = /injects no clock skew on pd-0: .*operation not permitted.*setcap cap_sys_ptrace/;
  expect(run.stderr()).toMatch(remedy);
  expect(summary.servers?.shortfalls.join('\n')).toMatch(remedy);
  expect(summary.servers?.shortfalls.join('\n')).toContain('had no effect: no merge was seen');
  expect(summary.servers?.versions).toEqual([
    'TiDB v8.5.0',
    'TiKV v8.5.5',
    'PD v9.0.0-beta.2.pre-ga186e0cc61',
  ]);
  expect(Object.keys(realCluster?.samples[0]?.stores ?? {})).toHaveLength(4);
  expect(machine.leftovers()).toEqual([]);
});

test("a plan kills PD's leader inside a commit, and names what it omits", async () => {
  const machine = new LocalMachine('mock');
  const plan = planWith(
    machine,
    'at: 1s, until: 2s, fault: point, target: txn.commit.delay, parameters: { percent: 100, delayUs: 1s }',
    'at: 0s, until: 3s, fault: kill, target: pd-leader, after: { event: txn.commit.delay }',
    'at: 1s, until: 2s, fault: kill, target: tikv-0, during: commit',
    'at: 1s, until: 3s, fault: pause, target: tikv-1',
    'at: 1500ms, until: 2s, fault: kill, target: tikv-1',
    'at: 1s, until: 2s, fault: stall_disk, target: tikv-0',
  );
  const { summary, faults } = await machine.run(...BANK, '--run-time=7s', plan).report();
  expect([summary.verdict, summary.check], summary.cause).toEqual(['unknown', 'run.required']);
  const acted = faults.filter(({ tookEffect, healed }) => tookEffect && healed);
  expect(
    acted.map(({ fault, hit, during = '' }) => `${fault} ${hit} ${during}`.trim()).sort(),
  ).toEqual([
    'kill pd-0',
    'kill tikv-0 commit',
    'kill tikv-1',
    'pause tikv-1',
    'point txn.commit.delay',
  ]);
  expect(summary.servers?.shortfalls[0]).toMatch(/omits 1 fault of the plan: .* \(stall_disk\)/);
  expect(summary.checks.find(({ name }) => name === 'servers.replicas')?.examined).toBeGreaterThan(
    0,
  );
  expect(machine.leftovers()).toEqual([]);
});

test("the verification's quota falls from twice its need, unless one is given", async () => {
  const machine = new LocalMachine('mock');
  const ledger = [
    'ledger',
    ...NODES,
    '--accounts=500',
    '--concurrency=2',
    '--interval=20ms',
    '--transfers-per-second=4',
    '--run-time=3s',
    '--nemesis=none',
    '--quota-probe=off',
  ];
  // Side by side, which also shows that two runs do not collide.
  const [scaled, fixed] = await Promise.all([
    machine.run(...ledger).report(),
    machine.run(...ledger, '--mem-quota=64MB').report(),
  ]);
  expect([scaled.summary.verdict, fixed.summary.verdict]).toEqual(['valid', 'valid']);
  const [measured, first, ...later] = scaled.verificationUsage ?? [];
  expect(first).toMatchObject({
    ending: 'completed',
    quotaBytes: 2 * (measured?.memoryBytes ?? 0),
  });
  expect(later.at(-1)?.quotaBytes).toBeLessThan(measured?.memoryBytes ?? 0);
  expect(new Set(fixed.verificationUsage?.map(({ quotaBytes }) => quotaBytes))).toEqual(
    new Set([2 ** 26]),
  );
  expect(fixed.summary.servers?.shortfalls.at(-1)).toMatch(
    /did not reach its quota .* add --mem-quota=\d+[KM]B$/,
  );
  const saved = join(machine.folder, fixed.summary.runDir);
  expect(serversIn(readClusterFile(join(saved, 'servers.yaml')))).toHaveLength(4);
  expect(readdirSync(saved)).not.toContain('server-data');
  expect(machine.leftovers()).toEqual([]);
});

test("the ledger's load is measured, printed and saved, except for what a flag gives", async () => {
  const machine = new LocalMachine('mock');
  const run = machine.run(
    'ledger',
    ...NODES,
    '--accounts=300',
    '--run-time=2s',
    '--nemesis=none',
    '--quota-probe=off',
  );
  const { summary, replayCommand } = await run.report();
  expect(summary.verdict, summary.cause).toBe('valid');
  const { caseOverrides } = new RunFolder(join(machine.folder, summary.runDir)).readRecord()
    .options;
  const flags = `--accounts=300 --concurrency=${caseOverrides.concurrency} --transfers-per-second=${caseOverrides.transfersPerSecond}`;
  expect(run.stderr()).toContain(`using ${flags}`);
  expect(replayCommand).toContain(flags);
});

test('an unplanned kill makes the run invalid, names the server, and keeps the data', async () => {
  const machine = new LocalMachine('mock');
  const run = machine.run(...BANK, '--run-time=5m', '--nemesis=shuffle-leader-scheduler');
  await expect.poll(run.stderr).toMatch(new RegExp(` loading$|${IN_WORKLOAD.source}`, 'm'));
  for (const pid of machine.pidsOf('tikv-1')) process.kill(pid, 'SIGKILL');
  await expect.poll(() => machine.pidsOf('tikv-1')).toEqual([]);
  run.kill('SIGINT');
  const { summary } = await run.report();
  expect([summary.verdict, summary.cause]).toEqual([
    'invalid',
    expect.stringContaining('tikv-1 crashed: SIGKILL'),
  ]);
  expect(summary.servers?.data).toContain(join(summary.runDir, 'server-data'));
  expect(readdirSync(join(machine.folder, summary.runDir, 'server-data'))).toEqual([
    'pd-0',
    'tidb-0',
    'tikv-0',
    'tikv-1',
  ]);
  expect(machine.leftovers()).toEqual([]);
});

test('replay gives a killed ledger the verdict of its history, and its findings', async () => {
  const machine = new LocalMachine('mock');
  const load = ['--accounts=50', '--concurrency=2', '--transfers-per-second=10'];
  const calm = ['--nemesis=none', '--quota-probe=off', '--run-time=5m'];
  const run = machine.run('ledger', ...NODES, ...load, ...calm);
  await expect.poll(run.stderr).toMatch(IN_WORKLOAD);
  for (const pid of machine.pidsOf('tikv-1')) process.kill(pid, 'SIGKILL');
  await expect.poll(run.stderr).toMatch(VIOLATION);
  run.kill('SIGKILL');
  await run.ended;
  const replayed = await wavetankIn(machine.folder, 'replay', '--json');
  const { verdict, checks, runDir }: RunSummary = JSON.parse(replayed.stdout);
  expect([verdict, replayed.exitCode]).toEqual(['invalid', 1]);
  const said = JSON.stringify(checks);
  expect(said).toContain('tikv-1 crashed');
  expect(said).toContain('only its stored history was checked');
  expect(readRunStatus(new RunFolder(resolve(machine.folder, runDir))).state).toBe('finished');
  await expect.poll(() => machine.leftovers()).toEqual([]);
});

test.each(['SIGINT', 'SIGKILL'] as const)('%s during the start leaves nothing', async (signal) => {
  const machine = new LocalMachine('mock');
  machine.install('tidb-server', '[ "$1" = -V ] || exec sleep 600');
  const run = machine.run(...BANK);
  await expect.poll(() => machine.pidsOf('tidb-0')).toHaveLength(1);
  run.kill(signal);
  expect((await run.ended).exitCode).toBe(signal === 'SIGINT' ? 3 : undefined);
  await expect.poll(() => machine.leftovers()).toEqual([]);
});

test('a failed start quotes the server, exits with 2, and leaves only the logs', async () => {
  const machine = new LocalMachine('mock');
  machine.install(
    'tikv-server',
    'echo "the maximum number of open file descriptors is too small"; exit 1',
  );
  const run = machine.run(...BANK);
  expect((await run.ended).exitCode).toBe(2);
  expect(run.stderr()).toMatch(/tikv-\d did not start: exit code 1.*open file descriptors/s);
  expect(run.stderr()).toMatch(
    /TiDB v8.5.5, TiKV without a version and PD v8.5.5 .*tiup install pd:v8.5.5 tikv:v8.5.5/s,
  );
  const logs = join(machine.folder, /logs are in (.*)/.exec(run.stderr())?.[1] ?? '');
  expect(readdirSync(logs)).toEqual(['pd-0.log', 'tikv-0.log', 'tikv-1.log']);
  expect(machine.leftovers()).toEqual([]);
});

test('a soak keeps its cluster after a valid seed, and leaves nothing at its end', async () => {
  const machine = new LocalMachine('mock');
  const plain = [
    '--txn-styles=prepared',
    '--table-features=index',
    '--tidb-switches=tidb_constraint_check_in_place=off',
    '--nemesis=none',
  ];
  const flags = [
    ...BANK,
    ...plain,
    '--target=local',
    '--run-time=1s',
    '--seeds=1..3',
    '--folder=night',
  ];
  await execa(process.execPath, [PROGRAM, 'soak', ...flags], {
    cwd: machine.folder,
    env: machine.environment,
  });
  const results = readResultsLog(join(machine.folder, 'night', SOAK_FILES.results));
  expect(results.map(({ earlierSeeds }) => earlierSeeds)).toEqual([undefined, ['1'], ['1', '2']]);
  expect(machine.leftovers()).toEqual([]);
});

test('a seed that is interrupted while its servers start has no result', async () => {
  const machine = new LocalMachine('mock');
  const flags = [...BANK, '--target=local', '--nemesis=none', '--seeds=1..1', '--folder=night'];
  const soak = execa(process.execPath, [PROGRAM, 'soak', ...flags], {
    cwd: machine.folder,
    env: machine.environment,
    reject: false,
  });
  const night = join(machine.folder, 'night');
  const isStarting = (): boolean =>
    existsSync(join(night, 'runs', '1')) && machine.pidsOf('pd-0').length > 0;
  await expect.poll(isStarting).toBe(true);
  soak.kill('SIGTERM');
  expect(await soak).toMatchObject({
    exitCode: 3,
    stdout: expect.stringContaining('no seed finished'),
  });
  expect(readResultsLog(join(night, SOAK_FILES.results))).toEqual([]);
  expect(machine.leftovers()).toEqual([]);
});
