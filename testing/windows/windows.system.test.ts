/** Uses the package on Windows, as far as Wine imitates it. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, inject, test } from 'vitest';
import { startArguments } from '../../tools/build/start-script.ts';
import { findWine, Wine } from './wine.ts';

/** Stands for `npx wavetank`, whose batch file Wine's cmd.exe cannot run. */
const CLI = 'node_modules/wavetank/dist/bundle/cli.js';

/** Starts a run, and keeps its page open from the moment at which that appears. */
const HOLD_REPORT = `
  import { spawn } from 'node:child_process';
  import { globSync, openSync, renameSync, writeFileSync } from 'node:fs';
  import { setTimeout } from 'node:timers/promises';
  const args = ['${CLI}', 'run', 'ledger', '--for=10s', '--seed=1', '--out=held', '--no-config'];
  const run = spawn(process.execPath, args, { stdio: 'inherit' });
  const pages = () => globSync('held/ledger/*/report.html');
  while (pages().length === 0 && run.exitCode === null) await setTimeout(100);
  const [page] = pages();
  openSync(page);
  writeFileSync('draft', '');
  try {
    renameSync('draft', page);
  } catch {
    console.log('the page is locked');
  }
  run.on('exit', (code) => process.exit(code));`;

describe('in cmd.exe, below a folder with a space', () => {
  let wine: Wine;
  let project = '';

  async function succeed(line: string): Promise<string> {
    const { exitCode, output } = await wine.run(
      project,
      line.replace('npx wavetank', `node ${CLI}`),
    );
    expect(exitCode, `${line}\n${output}`).toBe(0);
    return output;
  }

  beforeAll(async () => {
    const programs = findWine();
    const home = mkdtempSync(join(tmpdir(), 'wavetank-windows-'));
    wine = new Wine(programs, home);
    project = join(home, 'my project');
    mkdirSync(project);
    writeFileSync(join(project, 'package.json'), '{}');
    await execa('npm', ['install', '--offline', '--no-audit', inject('tarball')], { cwd: project });
    await wine.start();
    return async () => {
      await wine.stop();
      rmSync(home, { recursive: true });
    };
  });

  test("the README's commands work", async () => {
    expect(await succeed('npx wavetank init')).toContain('wrote harness.config.yaml');
    const start = `npx wavetank ${startArguments()} --seed 1 --run-time 10s`;
    expect(await succeed(start)).toContain('valid: ledger on simulated TiDB');
    const soak = 'npx wavetank soak bank --seeds 1..2 --run-time 1s --jobs 1';
    expect(await succeed(soak)).toContain('2 valid');
    expect(await succeed('npx wavetank report --no-open')).toMatch(/report: store\\soak\\.*html/);
  });

  test('a printed command works', async () => {
    const output = await succeed('npx wavetank run bank --seed 1 --run-time 1s --out "R&D runs"');
    const [command = ''] = /node .* replay .*/.exec(output) ?? [];
    expect(command).toContain('"R&D runs\\bank\\');
    expect(await succeed(command)).toContain('same: hash');
  });

  test('a run keeps its verdict while another program has its report open', async () => {
    writeFileSync(join(project, 'hold.mjs'), HOLD_REPORT);
    expect(await succeed('node hold.mjs')).toMatch(/the page is locked.*valid: ledger/s);
    const [run = ''] = readdirSync(join(project, 'held', 'ledger'));
    const file = (name: string): string => join(project, 'held', 'ledger', run, name);
    expect(existsSync(file('junit.xml'))).toBe(true);
    expect(readFileSync(file('report.html'), 'utf8')).toMatch(/<title>[^<]*\bvalid/);
  });
});
