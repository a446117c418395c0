import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { builtFile, packageRoot } from '../../package-root.ts';
import { UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhases } from '../../runner/phases/run-phases.ts';
import { drain } from '../../runner/run/drain.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { PROGRAM } from '../../testing/commands/program.ts';

const SETTINGS = {
  runTimeUs: 2_000_000,
  nemeses: ['short_kill_tikv_1node'],
  accounts: 3,
  concurrency: 1,
  scaleDenominator: 1024,
  quotaProbe: 'off',
} as const;

/** esbuild names each module in a comment. */
const BUNDLED_PACKAGE = /^\/\/ \S*node_modules\/((?:@[\w.-]+\/)?[\w.-]+)\//gm;

let folder = '';
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'wavetank-bundle-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

async function wavetank(...args: string[]) {
  const options = { cwd: folder, reject: false } as const;
  return execa(process.execPath, [PROGRAM, ...args], options);
}

describe('the bundled program', () => {
  test('contains all its packages, so it has no dependencies', () => {
    const manifest = JSON.parse(
      readFileSync(join(packageRoot(), 'package.json'), 'utf8'),
    ) as object;
    expect(manifest).not.toHaveProperty('dependencies');
  });

  test('has the licence of every package in any of its files', () => {
    const read = (name: string): string => readFileSync(builtFile(name), 'utf8');
    const scripts = readdirSync(builtFile('.')).filter((name) => /\.c?js$/.test(name));
    const bundled = scripts.flatMap((name) => [...read(name).matchAll(BUNDLED_PACKAGE)]);
    const packages = [...new Set(bundled.map(([, name]) => name))];
    const notices = read('LICENCES.txt');
    const withText: string[] = notices.match(/^\S+(?= \S+, licence: .*\n\n\S)/gm) ?? [];
    expect(packages).toContain('commander');
    expect(packages.filter((name = '') => !withText.includes(name))).toEqual([]);
  });

  test('prints help and usage errors', async () => {
    const help = await wavetank('--help');
    expect(help.stdout).toContain('npx wavetank run ledger');
    const mistake = await wavetank('rum');
    expect(mistake).toMatchObject({ exitCode: 2 });
    expect(mistake.stderr).toContain('Did you mean run?');
  });

  test('opens few files for a run, and none of the packages that it does not use', async () => {
    const coverage = join(folder, 'coverage');
    const args = [PROGRAM, 'run', 'bank', '--run-time=1s', '--nemesis=none', '--seed=1'];
    await execa(process.execPath, args, { cwd: folder, env: { NODE_V8_COVERAGE: coverage } });
    const covered = readFileSync(join(coverage, readdirSync(coverage)[0] ?? ''), 'utf8');
    const files = covered.match(/(?<="url":")file:[^"]+/g) ?? [];
    expect(files.length).toBeLessThan(30);
    const code = files.map((url) => readFileSync(new URL(url), 'utf8')).join('');
    const packages = new Set(code.match(/(?<=node_modules\/)(commander|zod|cli-table3)/g));
    expect([...packages]).toEqual(['commander']);
  });

  test('gives the same trace as the unbundled modules, and writes its report', async () => {
    const small = ['--accounts=3', '--concurrency=1', '--scale=1/1024', '--quota-probe=off'];
    const flags = ['--run-time=2s', '--nemesis=short_kill_tikv_1node', ...small, '--seed=7'];
    const run = await wavetank('run', 'ledger', ...flags, '--json', '--no-config');
    const summary = JSON.parse(run.stdout) as { hash: string; runDir: string };
    const options = resolveOptions('ledger', SETTINGS, () => '7');
    const result = await runPhases(assemble(options, UNWATCHED, drain));
    expect(summary.hash).toBe(result.hash);
    expect(existsSync(join(folder, summary.runDir, 'report.json'))).toBe(true);
    const page = readFileSync(join(folder, summary.runDir, 'report.html'), 'utf8');
    expect(page).toMatch(/✓ valid.*money +✓ conserved/s);
  });
});
