import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { RunReport } from '../../reports/model/run-report.ts';
import { Clockwork, EmptyWorld, simulated } from '../../testing/clockwork.ts';
import type { Observer, PhasesInput } from '../phases/input-and-result.ts';
import { type RunOptions, resolveOptions } from '../settings/options.ts';
import { RunFolder } from '../store/run-folder.ts';
import { SILENT } from './progress.ts';
import { replay } from './replay.ts';
import { run } from './run.ts';

/** These tests are about the folder, so the cluster is an empty world and the case a clockwork. */
vi.mock('../simulation/assemble.ts', () => ({
  assemble: (options: RunOptions, observer: Observer): PhasesInput => {
    const world = new EmptyWorld();
    return {
      ...simulated(world),
      version: 'v8.5.0',
      case: new Clockwork(world),
      plan: { faults: [] },
      runTimeUs: options.runTimeUs,
      random: () => ({ nextInt: () => 0, nextInt63: () => 0n }),
      observer,
    };
  },
}));

const options = resolveOptions('ledger', { runTimeUs: 10_000_000, seed: '7' }, () => '1');

let out = '';
beforeEach(() => {
  out = mkdtempSync(join(tmpdir(), 'wavetank-run-'));
});
afterEach(() => {
  rmSync(out, { recursive: true });
});

async function runHere(stopping = () => false): Promise<RunReport> {
  return run({ options, out, progress: SILENT, stopping });
}

describe('a run', () => {
  test('leaves a folder with everything, named after time and seed', async () => {
    const { summary } = await runHere();
    expect(summary).toMatchObject({
      verdict: 'valid',
      exitCode: 0,
      seed: '7',
      scale: '1/64',
      simulatedSeconds: 13,
      operations: { ok: 10, fail: 0, info: 0 },
    });
    expect(summary.cause).toBe('10 operations without faults');
    expect(summary.runDir).toMatch(/[/\\]ledger[/\\]\d{8}T\d{6}Z-7$/);
    // The page is there once the package is built.
    const files = readdirSync(summary.runDir).filter((name) => name !== 'report.html');
    expect(files.sort()).toEqual([
      'checkpoints.txt',
      'history-000.ndjson',
      'junit.xml',
      'logs',
      'metrics.json',
      'plan.yaml',
      'report.json',
      'run.json',
    ]);
    expect(readdirSync(join(summary.runDir, 'logs'))).toEqual(['tikv-0.log']);
    const record = new RunFolder(summary.runDir).readRecord();
    expect(record).toMatchObject({ options, summary: { verdict: 'valid', hash: summary.hash } });
    const history = readFileSync(join(summary.runDir, 'history-000.ndjson'), 'utf8');
    expect(history.trimEnd().split('\n')).toHaveLength(10);
  });

  test('that will be discarded if it is valid gets a report only if it is not', async () => {
    const request = { options, out, progress: SILENT, discardsValid: true };
    const { summary: valid } = await run({ ...request, stopping: () => false });
    expect(valid).toMatchObject({ verdict: 'valid', report: '' });
    expect(readdirSync(valid.runDir)).not.toContain('report.json');
    const { summary: unknown } = await run({ ...request, stopping: () => true });
    expect(unknown.verdict).toBe('unknown');
    expect(readdirSync(unknown.runDir)).toContain('report.json');
  });

  test('that is interrupted is unknown, and everything up to then is written', async () => {
    let asked = 0;
    const { summary } = await runHere(() => ++asked > 80);
    expect(summary).toMatchObject({ verdict: 'unknown', exitCode: 3 });
    expect(summary.cause).toMatch(/^interrupted in the safety phase, at 0:00:08\.\d+/);
    const history = readFileSync(join(summary.runDir, 'history-000.ndjson'), 'utf8');
    expect(history.trimEnd().split('\n')).toHaveLength(6);
    expect(new RunFolder(summary.runDir).readRecord().summary?.verdict).toBe('unknown');
  });

  test('gives the line that runs it again, with all settings that are not defaults', async () => {
    const { replayCommand } = await runHere();
    expect(replayCommand).toBe('npx wavetank run ledger --run-time=10s --seed=7 --no-config');
  });
});

describe('a replay', () => {
  test('of a whole run and of an interrupted one has the same hash', async () => {
    let asked = 0;
    for (const stopping of [() => false, () => ++asked > 80]) {
      const { summary } = await runHere(stopping);
      const again = await replay(new RunFolder(summary.runDir), SILENT, () => false);
      expect(again).toMatchObject({ same: true, hash: summary.hash, difference: '', warnings: [] });
    }
  });

  test('names the difference', async () => {
    const { summary } = await runHere();
    const folder = new RunFolder(summary.runDir);
    const record = folder.readRecord();
    folder.writeJson('run.json', { ...record, summary: { ...summary, hash: 'another' } });
    const again = await replay(folder, SILENT, () => false);
    expect(again).toMatchObject({
      same: false,
      difference: 'the traces have no checkpoint in common',
    });
  });
});
