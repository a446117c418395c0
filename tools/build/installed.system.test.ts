/** Installs the packed tarball, as a user would. */

import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { wholeProgram } from '../../testing/commands/whole-program.ts';
import { withPage } from '../../testing/programs/browser.ts';
import { freePorts } from '../../testing/programs/free-ports.ts';
import { openTab } from '../../testing/programs/open-tab.ts';
import { RedisServer } from '../../testing/programs/redis.ts';
import { systemProgram } from '../../testing/programs/system-package.ts';
import { BREACH_LOG } from '../../testing/samples/sample-breach.ts';
import { guides } from '../manual/guides/follow.ts';

const FAILING = 'bank --run-time=2s --nemesis=loss --bug=txn.pointGetSkipsLock --concurrency=4';
const SOAK = `soak ${FAILING} --seeds=1..1 --no-shrink`;

/** `wavetank/app/setup` makes a reference to the clock virtual that was taken before the run. */
const CLOCK_TEST = `
  const { now } = Date;
  test('an application runs', () => {
    const start = () => assert.equal(now(), Date.now());
    const request = () => ({ f: 'nothing', perform() {} });
    const clock = defineApp({ name: 'clock', start, request, skip: ['sql-succeeds'] });
    return explore({ case: clock, runTime: '1s', seeds: 1 });
  });`;

const CLOCK_IMPORTS = {
  mjs: `import 'wavetank/app/setup';
    import assert from 'node:assert';
    import { test } from 'node:test';
    import { defineApp, explore } from 'wavetank/app';`,
  cjs: `require('wavetank/app/setup');
    const assert = require('node:assert');
    const { test } = require('node:test');
    const { defineApp, explore } = require('wavetank/app');`,
};

const home = mkdtempSync(join(tmpdir(), 'wavetank-installed-'));
let failed: RunSummary;

/** Runs the installed command. */
function wavetank(line: string) {
  const program = join(home, 'node_modules', '.bin', 'wavetank');
  return execa(program, line.split(' '), { cwd: home, reject: false, env: { GITHUB_ACTIONS: '' } });
}

function soakFolder(): string {
  return join('night', 'soak', ...readdirSync(join(home, 'night', 'soak')));
}

beforeAll(async () => {
  writeFileSync(join(home, 'package.json'), '{}');
  await execa('npm', ['install', '--offline', '--no-audit', inject('tarball')], { cwd: home });
  const table = "CREATE TABLE t (a TEXT); INSERT INTO t VALUES (REPEAT('a', 9999))";
  writeFileSync(join(home, 'query.sql'), `${table}; SELECT a FROM t ORDER BY a`);
  writeFileSync(join(home, 'tidb.log'), BREACH_LOG.join('\n'));
  writeFileSync(
    join(home, 'plan.yaml'),
    'faults: [{ at: 1s, until: 9s, fault: kill, target: pd-0 }]',
  );
  const run = await wavetank(`run ${FAILING} --seed=1 --json --quiet`);
  expect([run.exitCode, run.stderr]).toEqual([1, '']);
  failed = JSON.parse(run.stdout);
});
afterAll(() => rmSync(home, { recursive: true }));

/** Command line, exit code and a part of the output. `RUN` and `NIGHT` stand for folders. */
const COMMANDS: readonly (readonly [string, number, string | RegExp])[] = [
  ['check RUN', 1, '✗ invalid'],
  [`${SOAK} --out=night`, 1, /report: night\/soak\/\S+report\.html/],
  ['soak merge NIGHT --out=merged', 1, /report: merged\/soak\/\S+report\.html/],
  ['quota query.sql --from=1KB --quiet', 0, /cancelled.*report: \S+report\.html/s],
  ['explain tidb.log', 0, 'quota'],
  ['plan bank --run-time=2s --seed=1', 0, 'fault: kill'],
  ['export --chaos-mesh=plan.yaml', 0, 'kind: Workflow'],
  ['completion bash', 0, 'complete -o default'],
];

describe('an installed copy', () => {
  test('writes a failure report that opens in a browser and repeats its run', async () => {
    await withPage(async (page) => {
      const errors: Error[] = [];
      page.on('pageerror', (error) => errors.push(error));
      await page.goto(pathToFileURL(join(home, failed.report)).href);
      expect(await page.locator('#verdict').textContent()).toContain('invalid');
      await openTab(page, 'Reproduce');
      await page.click('#rerun button');
      expect(await page.locator('#rerun li').first().getAttribute('data-hash')).toBe(failed.hash);
      expect(errors).toEqual([]);
    });
  });

  test("starts through BusyBox's env, as on Alpine", async () => {
    const program = join(home, 'node_modules', '.bin', 'wavetank');
    // The kernel passes the rest of the line as one argument.
    const [, argument = ''] = /^#!\/usr\/bin\/env (.*)/.exec(readFileSync(program, 'utf8')) ?? [];
    const busybox = systemProgram('busybox', 'busybox');
    const { stdout } = await execa(busybox, ['env', argument, program, '--help']);
    expect(stdout).toContain('npx wavetank run ledger');
  });

  test.each(COMMANDS)('runs %s', async (line, exitCode, output) => {
    const ended = await wavetank(line.replace('RUN', failed.runDir).replace('NIGHT', soakFolder));
    expect(ended.stderr).not.toMatch(/internal error|could not be written/);
    expect(ended.stdout).toMatch(output);
    expect(ended.exitCode).toBe(exitCode);
    for (const [, path = ''] of ended.stdout.matchAll(/report: (\S+)/g)) {
      expect(existsSync(join(home, path)), path).toBe(true);
    }
  });

  test('reproduces the panic next to spills and cancellations, within 100 columns', async () => {
    const { exitCode, stdout, stderr } = await wavetank('reproduce 32624 --quick --verbose');
    expect(stdout).toMatch(/verdict +│ invalid +│ valid /);
    expect(stdout).toContain(
      '--quick differs from the full scenario:\n- The table starts with 4.5 times',
    );
    expect(stdout).toMatch(/✓ reproduced.*\n.*Out Of\s+Memory\s+Quota!.*1 session panic/s);
    expect(stdout).toMatch(/spill to disk now.*is valid: .*were\s+cancelled/s);
    expect(exitCode).toBe(0);
    expect(existsSync(join(home, /report: (\S+reproduce\S+)/.exec(stdout)?.[1] ?? 'none'))).toBe(
      true,
    );
    const lines = `${stderr}\n${stdout}`.split('\n').filter((line) => !line.includes(home));
    expect(lines.filter((line) => line.length > 100)).toEqual([]);
  });

  test('runs the seeds of a queue as a worker', async () => {
    const [port = 0] = await freePorts(1);
    const redis = new RedisServer(home, port);
    await redis.start();
    const queue = `--queue=redis://127.0.0.1:${port}`;
    const worker = wavetank(`worker ${queue} --jobs=1`);
    const soak = await wavetank(`${SOAK} ${queue} --out=queued`);
    worker.kill('SIGTERM');
    await worker;
    await redis.stop();
    expect(soak.exitCode).toBe(1);
  });

  test.each(Object.entries(CLOCK_IMPORTS))('has wavetank/app for a test.%s', async (type, head) => {
    writeFileSync(join(home, `clock.test.${type}`), head + CLOCK_TEST);
    const args = ['--test', '--test-reporter=tap', `clock.test.${type}`];
    const { stdout } = await execa(process.execPath, args, { cwd: home, reject: false });
    expect(stdout).toContain('# pass 1\n# fail 0');
  });

  test('has no command that these tests and that of the guides leave out', () => {
    const inGuides = guides().flatMap(
      ({ text }) => text.match(/(?<=^\$ npx wavetank )\w+/gm) ?? [],
    );
    const tested = [
      'reproduce',
      'worker',
      ...inGuides,
      ...COMMANDS.map(([line]) => line.split(' ')[0]),
    ];
    const commands = wholeProgram(() => {}).commands.map((command) => command.name());
    expect(commands.filter((name) => !tested.includes(name))).toEqual([]);
  });

  test.each(['page', 'store', 'reproduction'])('has the licence notices in %s.html', (name) => {
    const page = readFileSync(
      join(home, `node_modules/wavetank/dist/reports/${name}.html`),
      'utf8',
    );
    expect(page).toMatch(/^preact [\d.]+, licence: MIT\n[^=]+Copyright[^=]+Permission is hereby/m);
    expect(page).toMatch(/^uplot [\d.]+, licence: MIT\n[^=]+Copyright[^=]+Permission is hereby/m);
  });
});

describe('an installation that has lost its templates', () => {
  beforeAll(() => {
    const reports = join(home, 'node_modules/wavetank/dist/reports');
    renameSync(reports, `${reports}-lost`);
    return () => renameSync(`${reports}-lost`, reports);
  });

  test.each([`run ${FAILING} --seed=1`, SOAK])(
    'warns under --quiet and names no report: %s',
    async (line) => {
      const { exitCode, stdout, stderr } = await wavetank(`${line} --quiet --out=broken`);
      expect(exitCode).toBe(1);
      expect(stderr).toContain('report.html could not be written');
      expect(stdout).not.toContain('.html');
    },
  );
});
