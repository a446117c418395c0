import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { resolveOptions } from '../settings/options.ts';
import { RunFolder } from '../store/run-folder.ts';
import { SILENT } from './progress.ts';
import { replay } from './replay.ts';
import { run } from './run.ts';

/** These tests are about the folder, so the run is the smallest that has a history. */
const SMALL = { tidb: 1, tikv: 1, pd: 1, concurrency: 1, transfersPerSecond: 1, nemeses: [] };
const options = resolveOptions('bank', { ...SMALL, runTimeUs: 10_000_000, seed: '7' }, () => '1');

/** Interrupts that run in its safety phase. */
function midway(): () => boolean {
  let asked = 0;
  return () => ++asked > 80;
}

function historyLength({ runDir }: RunSummary): number {
  return readFileSync(join(runDir, 'history-000.ndjson'), 'utf8').trimEnd().split('\n').length;
}

function operationsIn({ operations: { ok, fail, info } }: RunSummary): number {
  return ok + fail + info;
}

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
    });
    expect(summary.cause).toMatch(/^\d+ successful operations; faults: none/);
    expect(summary.runDir).toMatch(/[/\\]bank[/\\]\d{8}T\d{6}Z-7$/);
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
      'wavetank-files.txt',
    ]);
    const record = new RunFolder(summary.runDir).readRecord();
    expect(record).toMatchObject({ options, summary: { verdict: 'valid', hash: summary.hash } });
    expect(historyLength(summary)).toBeGreaterThanOrEqual(operationsIn(summary));
  });

  test('keeps the log of each node that has written one', async () => {
    const breaching = {
      ...options,
      caseOverrides: { ...options.caseOverrides, quotaProbe: 'on' },
    } as const;
    const request = { options: breaching, out, progress: SILENT, stopping: () => false };
    const { summary } = await run(request);
    expect(readdirSync(join(summary.runDir, 'logs'))).toEqual(['tidb-0.log']);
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

  test('that its time limit cuts off says so, not that it was interrupted', async () => {
    const timeLimit = { dueMs: 0, cutOffMs: 0 };
    const request = { options, out, progress: SILENT, timeLimit };
    const { summary } = await run({ ...request, stopping: () => true });
    expect(summary.verdict).toBe('unknown');
    expect(summary.cause).toMatch(/^cut off for exceeding --for in the setup phase/);
  });

  test('that is overdue ends its workload with all checks, but not before half of it', async () => {
    const timeLimit = { dueMs: -1e9, cutOffMs: 1e9 };
    const request = { options, out, progress: SILENT, timeLimit };
    const { summary } = await run({ ...request, stopping: () => false });
    expect(summary).toMatchObject({ verdict: 'valid', endedEarly: { reason: 'wall-time' } });
    expect(summary.endedEarly?.atSeconds).toBeGreaterThanOrEqual(5);
  });

  test('that is interrupted is unknown, and everything up to then is written', async () => {
    const { summary } = await runHere(midway());
    expect(summary).toMatchObject({ verdict: 'unknown', exitCode: 3 });
    expect(summary.cause).toMatch(/^interrupted in the safety phase, at 0:00:\d\d\.\d+/);
    expect(operationsIn(summary)).toBeGreaterThan(0);
    expect(historyLength(summary)).toBeGreaterThanOrEqual(operationsIn(summary));
    expect(new RunFolder(summary.runDir).readRecord().summary?.verdict).toBe('unknown');
  });

  test('gives the line that runs it again, with all settings that are not defaults', async () => {
    const { replayCommand } = await runHere();
    expect(replayCommand).toBe(
      'npx wavetank run bank --run-time=10s --nemesis=none --seed=7 --tidb-replicas=1 ' +
        '--tikv-replicas=1 --pd-replicas=1 --concurrency=1 --transfers-per-second=1 --no-config',
    );
  });
});

describe('a replay', () => {
  test('of a whole run and of an interrupted one has the same hash', async () => {
    for (const stopping of [() => false, midway()]) {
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
