/** `--base` from the command line, with mock servers that have a seeded defect or lack it. */

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { lengthOfRun } from '../../../reports/wording/target-wording.ts';
import { readStoredReport } from '../../../runner/report/stored-report.ts';
import type { SoakReport } from '../../../runner/soak/summary/soak-report.ts';
import { rowsOfSoak } from '../../../runner/soak/summary/soak-rows.ts';
import { PROGRAM } from '../../../testing/commands/program.ts';
import { filesMatching } from '../../../testing/commands/saved-text.ts';
import { LocalMachine } from '../testing/local-machine.ts';

const DEFECT = 'export MOCK_DEFECTS=mem.quotaDropsConnection';
const FINDING = 'session-panic-connection-lost';
const SEARCH = ['memory', '--search=basic', '--run-time=5s', '--jobs=1'];

/** @param build shell code that runs before the mock starts, as does `base` */
function machineWith(build: string, base: string) {
  const machine = new LocalMachine('mock-tidb');
  const { folder, environment: env } = machine;
  const mock = readFileSync(join(folder, 'bin', 'tidb-server'), 'utf8');
  machine.install('tidb-server', `${build.replace('$ROOT', folder)}\n${mock}`);
  machine.install('base', `${base.replace('$ROOT', folder)}\n${mock}`);
  const wavetank = (...words: string[]) =>
    execa(process.execPath, [PROGRAM, ...words], { cwd: folder, env, reject: false });
  return { machine, wavetank, run: () => machine.run(...SEARCH, '--base=bin/base') };
}

test('a defect of the build alone is a regression, and can be bisected', async () => {
  const { machine, wavetank, run } = machineWith(DEFECT, '');
  const { summary } = await run().report();
  expect(summary).toMatchObject({ verdict: 'invalid', exitCode: 1, base: { regressions: 1 } });
  expect(summary.violations?.[0]?.label).toMatchObject({
    name: 'regression',
    base: { failed: 0 },
  });
  const finding = join(summary.runDir, 'findings', FINDING);
  const issue = readFileSync(join(machine.folder, finding, 'issue.md'), 'utf8');
  expect(issue).toContain(`replay ${finding} --bisect=regression`);
  // Both mocks report the same release, which is no range of commits.
  expect(issue).toContain('git bisect start <commit with the finding> v8.5.5');
  const bisect = async (sought: string) =>
    (await wavetank('replay', finding, `--bisect=${sought}`)).exitCode;
  expect([await bisect('regression'), await bisect('fix')]).toEqual([1, 0]);
  machine.install('tidb-server', 'exit 1');
  expect(await bisect('regression')).toBe(125);
  expect(machine.leftovers()).toEqual([]);
});

test('the result of a regression has a line for it, and fits a screen', async () => {
  const { wavetank } = machineWith(DEFECT, '');
  const { stdout } = await wavetank(
    'run',
    ...SEARCH,
    '--target=local',
    '--seed=1',
    '--base=bin/base',
  );
  expect(stdout).toMatch(/^on build +on base +finding that fails the run\n\d+ of \d+ +0 of /m);
  expect(stdout).not.toMatch(/^1\) /m);
  expect(stdout.split('\n').length, stdout).toBeLessThanOrEqual(30);
});

test('a finding of a script is labelled, and has only the statements that it needs', async () => {
  // The search sets no quota as small as that.
  const { machine } = machineWith('export MOCK_DROPS_AT=1', '');
  const script = `create table other (a int); create table t (a int primary key);
insert into t values (1), (2);`;
  writeFileSync(join(machine.folder, 'own.test'), script);
  const flags = ['--scripts=own.test', '--base=bin/base'];
  const { contract } = await machine.run(...SEARCH, ...flags).report();
  expect(contract?.findings.find(({ name }) => name === FINDING)).toMatchObject({
    label: { name: 'regression' },
    sql: 'insert into t values (?)',
    scenario: {
      sql: 'insert into t values (1), (2)',
      isScript: true,
      setup: expect.not.arrayContaining(['create table other (a int)']),
    },
  });
});

test("an inherited finding of a script leaves no value in the result or the servers' logs", async () => {
  const defect = 'export MOCK_DROPS_AT=1';
  // The mock logs no statements itself.
  const entry = `[2025/01/02 03:04:05.678 +00:00] [INFO] [conn.go:1] [failed] [sql=\\"DO 'Tulip'\\"]`;
  const { machine, wavetank } = machineWith(
    `${defect}\ncase "$*" in *-P*) echo "${entry}";; esac`,
    defect,
  );
  const script = `CREATE TABLE t (a INT PRIMARY KEY, b TEXT); INSERT INTO t VALUES (1, 'Tulip');
    UPDATE t SET a = b; SELECT a FROM t WHERE b <> 'Tulip' ORDER BY b;`;
  writeFileSync(join(machine.folder, 'own.sql'), script);
  const flags = ['--target=local', '--scripts=own.sql', '--base=bin/base', '--seed=1'];
  const { stdout, stderr } = await wavetank('run', ...SEARCH, ...flags);
  expect(stdout, stderr).toContain('1 finding is inherited');
  expect(stdout + stderr).not.toContain('Tulip');
  const store = join(machine.folder, 'store');
  expect(filesMatching(store, /Tulip/)).toEqual([]);
  expect(filesMatching(store, /sql="DO \?"/).join()).toContain('.log');
});

test('a defect of both is inherited, and a soak keeps its bug report', async () => {
  const { machine, wavetank } = machineWith(DEFECT, DEFECT);
  const flags = ['--target=local', '--base=bin/base', '--seeds=1..1', '--nemesis=none', '--json'];
  const { exitCode, stdout } = await wavetank('soak', ...SEARCH, ...flags);
  const report: SoakReport = JSON.parse(stdout);
  const { base, folder, expectedViolations = [] } = report;
  expect(exitCode).toBe(0);
  expect(base?.answer).toMatch(
    /^no regression against v8.5.5; .* identical files; \d+ findings? (is|are) inherited/,
  );
  const rows = rowsOfSoak(report)
    .flatMap(({ lines, details = [] }) => [...lines, ...details])
    .join('\n');
  expect(rows).toMatch(/^a panic in both builds, as in seed 1/m);
  expect(rows).toMatch(/^session panic: connection lost in seed 1 \(inherited: /m);
  const { label, runDir = '' } = expectedViolations.find((one) => one.variant === FINDING) ?? {};
  expect(label).toMatchObject({ name: 'inherited', fails: false });
  expect(existsSync(join(machine.folder, folder, runDir, 'findings', FINDING))).toBe(true);
});

test('a defect that recurs on neither is unconfirmed', async () => {
  const { machine, wavetank, run } = machineWith(
    `[ -d $ROOT/store/memory/*/findings ] || ${DEFECT}`,
    '',
  );
  const { summary, phases } = await run().report();
  expect(summary).toMatchObject({ verdict: 'valid', base: { regressions: 0, unconfirmed: 1 } });
  expect(lengthOfRun({ summary, phases })).toMatch(/ of load; .+ with the comparison$/);
  machine.install('tidb-server', `${DEFECT}\nexec '${machine.folder}/bin/base' "$@"`);
  const { stdout } = await wavetank('replay', join(summary.runDir, 'findings', FINDING));
  expect(stdout).toMatch(/^ {2}regression: repeats \d+ of \d+ on the build, 0 of/m);
});

test('Ctrl-C during the comparison keeps the findings, and leaves no server', async () => {
  const { machine, run } = machineWith(DEFECT, DEFECT);
  const running = run();
  await expect.poll(running.stderr).toContain('comparing with the base');
  await expect.poll(() => machine.pidsOf()).not.toEqual([]);
  running.kill('SIGINT');
  const { summary } = await running.report();
  expect(summary).toMatchObject({ exitCode: 1, base: { inherited: 0, unlabelled: 1 } });
  expect(summary.base?.answer).toContain('incomplete');
  expect(machine.leftovers()).toEqual([]);
});

test('a label that was printed survives SIGKILL', async () => {
  const { machine, run } = machineWith(DEFECT, DEFECT);
  const running = run();
  await expect.poll(running.stderr, { interval: 5 }).toContain('(inherited: ');
  running.kill('SIGKILL');
  await running.ended;
  const store = join(machine.folder, 'store', 'memory');
  const [name = ''] = readdirSync(store).filter((each) => /^\d/.test(each));
  const { summary } = readStoredReport(join(store, name));
  expect(summary.base?.inherited).toBeGreaterThan(0);
});

test('a base that never responds to a statement cannot make the command overrun --for', async () => {
  // From its second start on, the base ignores every EXPLAIN.
  const { machine } = machineWith(
    DEFECT,
    '[ -d $ROOT/store/memory/*/findings ] && export MOCK_FREEZES=1',
  );
  const fromMs = performance.now();
  const flags = ['memory', '--search=basic', '--for=10s', '--jobs=1', '--base=bin/base'];
  const { summary } = await machine.run(...flags).report();
  expect(performance.now() - fromMs).toBeLessThan(70_000);
  expect(summary.base?.answer).toMatch(/^no confirmed regression .* unconfirmed$/);
  expect(summary.base?.unlabelled).toBe(0);
  expect(machine.leftovers()).toEqual([]);
});

test.each([
  ['is missing', 'bin/absent', 'no file or folder'],
  ['is not installed', 'v1.2.3', 'tiup install tidb:v1.2.3'],
  ['is no TiDB', '/bin/true', 'is no TiDB'],
  ['is the build', 'bin/tidb-server', 'is the same file'],
  ['cannot start', 'bin/base', 'does not start'],
])('a base that %s is refused before the run', async (_, base, message) => {
  const { machine } = machineWith('', '[ "$1" = -V ] || exit 1');
  const running = machine.run(...SEARCH, `--base=${base}`);
  expect((await running.ended).exitCode).toBe(2);
  expect(running.stderr()).toContain(message);
  expect(running.stderr()).not.toContain('is up');
  expect(machine.leftovers()).toEqual([]);
});
