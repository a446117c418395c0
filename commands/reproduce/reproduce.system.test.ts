import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Reproduction } from '../../reports/model/reproduction.ts';
import { renderReproduction } from '../../reports/text/reproduce-text.ts';
import { BARE_REPORT } from '../../testing/samples/bare-report.ts';
import { BREACH_LOG } from '../../testing/samples/sample-breach.ts';
import { reproduce } from './reproduce.ts';
import { fullScenario, quickScenario } from './scenario.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wavetank-reproduce-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

/** The verdict of a version's run, and the lines that its TiDB node logs. */
interface Ending {
  readonly verdict: string;
  readonly log: readonly string[];
  readonly cause?: string;
}

const PANIC: Ending = { verdict: 'invalid', log: BREACH_LOG };
const CALM: Ending = { verdict: 'valid', log: [] };

/** A fake worker that looks up the result for each version in `ENDINGS`. */
const WORKER = `
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
process.on('message', (message) => {
if (message.jobs) return;
if (message === 'leave') return process.disconnect();
const { run, out } = message.task;
const { verdict, log, cause: given } = ENDINGS[run.profile];
if (verdict === 'crash') throw new RangeError('out of range');
const runDir = mkdtempSync(join(out, 'run-'));
const worst = { logs: log.map((line) => ({ line })) };
if (log.length > 0) writeFileSync(join(runDir, 'report.json'), JSON.stringify({ ...${JSON.stringify(BARE_REPORT)}, memory: { worst } }));
const memory = { quota: 16, peakTracked: 20, actions: { cancel: 1 } };
const verifications = { ok: 3, failed: 1 };
const schema = 'wavetank.run/1';
const cause = given ?? 'cause of ' + verdict;
const checks = [];
const answer = { schema, verdict, cause, runDir, memory, verifications, checks, counters: {}, report: '' };
process.send({ reached: 1 });
process.send({ answer, residentBytes: 1000 });
});
`;

async function outcome(
  v5: Ending,
  v8: Ending,
  parts: number[] = [],
  scenario = fullScenario({}),
): Promise<Reproduction> {
  const script = join(folder, 'worker.mjs');
  const endings = { 'v5.5.0-nightly': v5, 'v8.5.0': v8 };
  writeFileSync(script, `const ENDINGS = ${JSON.stringify(endings)};\n${WORKER}`);
  return reproduce({
    issue: '32624',
    seed: '7',
    scenario,
    jobs: 2,
    timeoutMs: 30_000,
    out: folder,
    program: { file: process.execPath, before: [script] },
    stop: new AbortController().signal,
    done: () => {},
    reached: (_title, part) => void parts.push(part),
  });
}

test('progress stays below 100 % while a run has no verdict', async () => {
  const parts: number[] = [];
  await outcome(PANIC, CALM, parts);
  expect(new Set(parts)).toEqual(new Set([0, 0.99]));
});

describe('the issue is reproduced', () => {
  test('if the old version fails as in the issue and the new one does not', async () => {
    const report = await outcome(PANIC, CALM);
    expect(report).toMatchObject({ reproduced: true, differences: [], seed: '7' });
    expect(report.columns.map(({ summary }) => summary?.verdict)).toEqual([
      'invalid',
      'valid',
      'valid',
    ]);
    for (const { command } of report.columns) expect(command).toContain('--quota-probe=off');
    expect(report.issueLog.every(({ found }) => found)).toBe(true);
    const brief = renderReproduction(report, { colour: false }, 'a.html').trimEnd().split('\n');
    expect(brief).toEqual([
      expect.stringMatching(/^✓ reproduced/),
      'simulated TiDB v5.5.0-nightly is invalid: cause of invalid',
      'simulated TiDB v8.5.0 with the same table is valid: cause of valid',
      'simulated TiDB v8.5.0 as it ships is valid: cause of valid',
      'report: a.html',
      'Open the report: npx wavetank report',
    ]);
    const text = renderReproduction(report, { colour: false, verbose: true });
    expect(text).toContain('✓ reproduced');
    expect(text).toContain('destroy one token now × 3');
    expect(text.split('\n').filter((line) => line.length > 100)).toEqual([]);
  });

  test('also without the optional line, which then does not count as found', async () => {
    const log = BREACH_LOG.filter((line) => !line.includes('TIME_COP_PROCESS'));
    const { reproduced, issueLog } = await outcome({ ...PANIC, log }, CALM);
    expect(reproduced).toBe(true);
    expect(issueLog.filter(({ found }) => !found)).toMatchObject([{ kind: 'cop-process' }]);
  });

  test('but not if nothing fails', async () => {
    const { reproduced, differences } = await outcome(CALM, CALM);
    expect(reproduced).toBe(false);
    expect(differences).toEqual([
      'v5.5.0-nightly: valid, expected invalid (cause of valid)',
      'v5.5.0-nightly: its log lacks the line "destroy one token now"',
    ]);
  });

  test('also if the new version cancels verifications with error 8175', async () => {
    const cause = 'the latest error was: 8175 Your query has been cancelled due to …';
    const cancelled = await outcome(PANIC, { verdict: 'unknown', log: [], cause });
    expect(cancelled.reproduced).toBe(true);
    const silent = await outcome(PANIC, { verdict: 'unknown', log: [] });
    expect(silent.reproduced).toBe(false);
  });

  test('nor if the new version fails, too', async () => {
    const { reproduced, differences } = await outcome(PANIC, PANIC);
    expect(reproduced).toBe(false);
    expect(differences).toHaveLength(2);
  });

  test('nor if it fails, but differently from the issue', async () => {
    const other = BREACH_LOG.filter((line) => !line.includes('delegate to fallback'));
    const { reproduced, differences, issueLog } = await outcome({ ...PANIC, log: other }, CALM);
    expect(reproduced).toBe(false);
    expect(differences).toEqual([
      'v5.5.0-nightly: its log lacks the line "delegate to fallback action"',
    ]);
    expect(issueLog.filter(({ found }) => found)).toHaveLength(1);
  });

  test('nor if a run has no result; the other results are kept', async () => {
    const { differences, columns } = await outcome({ verdict: 'crash', log: [] }, CALM);
    expect(differences[0]).toMatch(/^v5\.5\.0-nightly: .*out of range \(see .*worker\.log\)/);
    expect(readFileSync(join(folder, 'worker.log'), 'utf8')).toMatch(/^ +at .*worker\.mjs/m);
    expect(columns.map(({ summary }) => summary?.verdict)).toEqual([undefined, 'valid', 'valid']);
  });
});

describe('the quick scenario', () => {
  test('is not reproduced unless the new version both spills and cancels', async () => {
    const { differences } = await outcome(PANIC, CALM, [], quickScenario({}));
    expect(differences).toEqual(['v8.5.0 with the same table: no statement had to spill']);
  });
});
