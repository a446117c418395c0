import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { describeNovelty } from '../../reports/failures/novelty.ts';
import { causesOf } from '../../reports/store-index/causes.ts';
import { lockFolder } from '../../runner/soak/folder/folder-lock.ts';
import { readSoaks } from '../../runner/soak/results-folder/read-store.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { leadOfSoak } from '../../runner/soak/summary/soak-rows.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { SAMPLE_RESULTS, sampleResult } from '../../testing/samples/sample-soak.ts';
import { saveNight } from '../../testing/samples/saved-night.ts';
import { githubNoteOfSoak } from './soak-github.ts';
import { renderSoakText } from './soak-text.ts';

let out = '';
beforeEach(() => {
  out = mkdtempSync(join(tmpdir(), 'wavetank-nights-'));
});
afterEach(() => {
  rmSync(out, { recursive: true });
});

const VALID = [sampleResult('1')];
const LOST_POSTING = SAMPLE_RESULTS.filter(({ seed }) => seed === '10');
const WRONG_TOTAL = SAMPLE_RESULTS.filter(({ seed }) => seed === '11');

const novelties = (report: SoakReport): string[] =>
  report.failures.map(({ knownSince }) => describeNovelty(knownSince, report.earlierSoaks));

test('a failure is known since the first soak that had it, even after that soak is deleted', () => {
  const first = saveNight(out, 20, WRONG_TOTAL);
  expect(novelties(first)).toEqual(['']);
  saveNight(out, 21, WRONG_TOTAL);
  rmSync(first.folder, { recursive: true });
  const last = saveNight(out, 22, SAMPLE_RESULTS);
  expect(novelties(last)).toEqual(['new', 'known since 2026-11-20', 'new']);
});

test('a known failure does not hide a new one that fails in the same runs', () => {
  const failed = (seed: string, signature: string, ...also: string[]) =>
    sampleResult(seed, { outcome: 'invalid', signature, also });
  saveNight(out, 20, [failed('1', 'old')]);
  const report = saveNight(out, 21, [failed('1', 'old'), failed('2', 'fresh', 'old')]);
  expect(novelties(report)).toEqual(['new', 'known since 2026-11-20']);
});

test('a soak with a seeded defect makes nothing known to one without it', () => {
  const rehearsal = { bugs: ['mem.cancelUntyped'] };
  saveNight(out, 20, WRONG_TOTAL, rehearsal);
  expect(novelties(saveNight(out, 21, WRONG_TOTAL, rehearsal))).toEqual(['known since 2026-11-20']);
  expect(saveNight(out, 22, VALID).notSeen).toBeUndefined();
  expect(novelties(saveNight(out, 23, WRONG_TOTAL))).toEqual(['new']);
});

test('timestamp violations are one cause, and known, only if their evidence matches', () => {
  const failed = (origin: string) =>
    sampleResult(origin, {
      outcome: 'invalid',
      signature: `history.timestamps.read: ${origin}: missed write in snapshot read`,
      also: ['ledger.total-zero'],
    });
  saveNight(out, 20, ['wrong data', 'not read again'].map(failed));
  const all = ['wrong read', 'not read again', 'wrong data'].map(failed);
  const symptom = sampleResult('1', { outcome: 'invalid', signature: 'ledger.total-zero' });
  const report = saveNight(out, 21, [symptom, ...all]);
  expect(novelties(report)).toEqual(['new', 'new', 'known since 2026-11-20']);
});

test('a failure is not known from a shard of the same soak', () => {
  saveNight(out, 20, VALID);
  saveNight(out, 21, WRONG_TOTAL, { shard: { part: 1, of: 2 } });
  expect(novelties(saveNight(out, 22, WRONG_TOTAL))).toEqual(['new']);
});

test('the terminal and the job summary lead with the worst harm, and with the counts', () => {
  saveNight(out, 20, WRONG_TOTAL);
  const report = saveNight(out, 21, SAMPLE_RESULTS);
  const text = renderSoakText(report, { colour: false });
  const title = '✗ invalid: lost data in seed 10; 2 new failures, 1 known';
  expect(text.split('\n', 1)).toEqual([title]);
  expect(text).toMatch(/^1\) lost data, new +seed 10\n +acc17 lost a posting\.\n +repeat .*=10$/m);
  expect(githubNoteOfSoak(report).summary).toContain(`### ${title}; soak of ledger`);
});

test('a tolerated unknown seed is not counted, and comes after a known failure', () => {
  saveNight(out, 20, WRONG_TOTAL);
  const unknown = sampleResult('2', { outcome: 'unknown', check: 'ledger.verified' });
  const report = saveNight(out, 21, [unknown, ...WRONG_TOTAL], { maxUnknown: 50 });
  expect(leadOfSoak(report)).toBe('a wrong answer in seed 11; 1 known failure');
  expect(report.failures.map(({ outcome }) => outcome)).toEqual(['invalid', 'unknown']);
});

test('the index has the history of a failure from summaries alone, and the worst first', () => {
  for (const { folder } of [saveNight(out, 20, WRONG_TOTAL), saveNight(out, 22, SAMPLE_RESULTS)]) {
    rmSync(join(folder, 'runs'), { recursive: true });
  }
  const causes = causesOf([], readSoaks(out));
  expect(causes.map(({ novelty, daily }) => [novelty, daily.slice(-3)])).toEqual([
    ['new', [0, 0, 1]],
    ['known since 2026-11-20', [1, 0, 2]],
    ['new', [0, 0, 1]],
  ]);
});

describe('wavetank report, after a night of two soaks,', () => {
  const report = () => wavetankIn(out, 'report', '--out=.', '--no-open');
  const pageOf = (soak: string): string => `report: ${join('soak', soak, 'report.html')}`;
  beforeEach(() => {
    saveNight(out, 20, WRONG_TOTAL);
  });

  test.each([
    [
      'the failed one',
      WRONG_TOTAL,
      VALID,
      'all-21',
      '✗ invalid: a wrong answer in seed 11; 1 known failure',
    ],
    [
      'the one with a new failure',
      LOST_POSTING,
      WRONG_TOTAL,
      'all-21',
      '✗ invalid: lost data in seed 10; 1 new failure, 1 known',
    ],
    [
      'the first with a common failure',
      LOST_POSTING,
      LOST_POSTING,
      'all-21',
      '✗ invalid: lost data in seed 10 and 1 other; 1 new failure',
    ],
    [
      'the one with the worse harm',
      WRONG_TOTAL,
      LOST_POSTING,
      'ledger-21',
      '✗ invalid: lost data in seed 10; 1 new failure, 1 known',
    ],
    ['the newer if both are valid', VALID, VALID, 'ledger-21', '✓ valid'],
  ])('opens %s', async (_, short, long, soak, headline) => {
    saveNight(out, 21, short, { case: 'all' });
    saveNight(out, 21, long);
    const { stdout, stderr } = await report();
    expect([stdout, stderr.split('\n')[0]]).toEqual([pageOf(soak), headline]);
  });

  test('opens the one that is still running', async () => {
    saveNight(out, 21, WRONG_TOTAL, { case: 'all' });
    const release = await lockFolder(join(saveNight(out, 21, VALID).folder, 'soak.pid'), () => {});
    expect((await report().finally(release)).stdout).toBe(pageOf('ledger-21'));
  });
});
