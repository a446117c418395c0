import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { until } from '../../testing/commands/until.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wavetank-cli-soak-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

function wavetank(...args: string[]) {
  const options = { cwd: folder, reject: false } as const;
  return execa(process.execPath, [PROGRAM, ...args], options);
}

/** Generous, because a busy machine is slow to start processes. */

// In CI a soak prints no command to resume it.
beforeEach(() => {
  vi.stubEnv('CI', '');
  return () => vi.unstubAllEnvs();
});

describe('a soak from the command line', () => {
  const SHORT = ['--run-time', '5s', '--nemesis', 'none', '--preset', 'oom', '--scale', '1/1024'];
  const SMALL = ['--accounts', '3', '--concurrency', '2', '--interval', '1s', '--jobs', '2'];

  test('writes results log, summary, JUnit file and index, and prints JSON', async () => {
    const args = ['--seeds', '7', '--check-determinism', '--json', '--quiet'];
    const { stdout, stderr, exitCode } = await wavetank('soak', ...args, ...SHORT, ...SMALL);
    const report = JSON.parse(stdout) as SoakReport;
    expect(report).toMatchObject({
      schema: 'wavetank.soak/1',
      verdict: 'valid',
      seeds: { asked: 1, done: 1, outcomes: { valid: 1 } },
      determinism: { compared: 1, mismatches: 0 },
      coverage: { passedSeeds: 1, notExercised: expect.arrayContaining(['faults.healed']) },
    });
    expect(report.coverage?.totals.operations).toBeGreaterThan(0);
    expect([exitCode, stdout.split('\n').length]).toEqual([0, 1]);
    expect(stderr).not.toMatch(/seeds/);
    const files = readdirSync(join(folder, report.folder)).sort();
    expect(files).toEqual([
      'junit.xml',
      'ledger.ndjson',
      'report.html',
      'runs',
      'soak.json',
      'summary.figures.json',
      'summary.json',
      'summary.txt',
      'wavetank-files.txt',
    ]);
    expect(readdirSync(join(folder, report.folder, 'runs'))).toEqual([]);
    const text = readFileSync(join(folder, report.folder, 'summary.txt'), 'utf8');
    expect(text).toMatch(/^✓ valid: soak of .*\nseeds: 1 valid, 0 invalid, 0 unknown\n/);
  });

  test('merged from shards has commands that work after the shards are gone', async () => {
    const failing = ['bank', '--run-time=1s', '--nemesis=none', '--bug=txn.commitsAtStart'];
    const shard = ['--seeds=1', '--shard=1/1', '--folder=shard-1', '--jobs=1', '--no-config'];
    await wavetank('soak', ...failing, ...shard);
    const merge = await wavetank('soak', 'merge', 'shard-1', "--folder=it's merged", '--json');
    rmSync(join(folder, 'shard-1'), { recursive: true });
    const [{ report = '', smallest } = {}] = (JSON.parse(merge.stdout) as SoakReport).failures;
    const page = readFileSync(join(folder, report), 'utf8');
    const data = dataOf(join(folder, report));
    expect(`${page}${data}${merge.stdout}`).not.toContain('shard-1');
    const replay = JSON.parse(
      /"npx wavetank replay (\\.|[^"\\])*"/.exec(data)?.[0] ?? '',
    ) as string;
    const inShell = (command = '') => {
      const line = command.replace('npx wavetank', `'${process.execPath}' '${PROGRAM}'`);
      return execa('sh', ['-c', line], { cwd: folder, reject: false });
    };
    expect((await inShell(replay)).stdout).toMatch(/^same: hash/);
    expect((await inShell(smallest?.command)).stdout).toContain('✗ invalid');
  });

  test('has workers that stop when their parent is gone', async () => {
    const args = ['--tied', '--no-config', '--json', '--run-time', '300h', ...SHORT.slice(2)];
    const worker = wavetank('run', '--seed=1', ...args, ...SMALL.slice(0, -2));
    await until(() => existsSync(join(folder, 'store', 'ledger')));
    worker.stdin?.end();
    const { exitCode, stdout } = await worker;
    expect(JSON.parse(stdout)).toMatchObject({
      verdict: 'unknown',
      cause: expect.stringMatching(/^interrupted/),
    });
    expect(exitCode).toBe(3);
  });

  test('has a page while it runs; Ctrl-C checks its seeds and says how to resume', async () => {
    const args = ['ledger', '--seeds=1..9', '--jobs=1', '--run-time=300h', '--folder=night'];
    const running = wavetank('soak', ...args, ...SHORT.slice(2), ...SMALL.slice(0, -2));
    const page = join(folder, 'night', 'report.html');
    await until(() => existsSync(page) && /"part":0\.\d*[1-9]/.test(dataOf(page)), 50);
    expect(readFileSync(page, 'utf8')).toContain('<title>running · soak of ledger');
    running.kill('SIGINT');
    const { exitCode, stdout, stderr } = await running;
    expect(stderr).toMatch(/healing and checking the running seeds/);
    expect(stdout).toMatch(
      /^\? unknown: [^\n]*\nseeds: 1 valid, .*; the soak was interrupted\n.*\ntime +1 seed \(1 ended/s,
    );
    expect(stdout).toMatch(/\nresume: node .*cli\.js soak --resume \/\S+\/night$/);
    expect(exitCode).toBe(3);
    expect(JSON.parse(dataOf(page))).not.toHaveProperty('running');
    expect(readdirSync(join(folder, 'night', 'runs'))).toEqual([]);
  });
});

/** The JSON that a page embeds. */
function dataOf(page: string): string {
  const packed = /id="data">([^<]*)/.exec(readFileSync(page, 'utf8'))?.[1] ?? '';
  return gunzipSync(new Uint8Array(Buffer.from(packed, 'base64'))).toString('utf8');
}
