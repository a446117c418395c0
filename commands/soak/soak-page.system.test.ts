import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { SeedResult } from '../../runner/soak/results-log.ts';
import { SoakFolder } from '../../runner/soak/soak-folder.ts';
import { noveltyOf } from '../../runner/soak/soak-history.ts';
import type { SoakReport } from '../../runner/soak/soak-report.ts';
import type { Shard } from '../../runner/soak/soak-seeds.ts';
import { SHORT_RUNS } from '../../runner/soak/swarm-run-time.ts';
import { SAMPLE_RESULTS, sampleResult } from '../../testing/samples/sample-soak.ts';
import { shareBrowser } from '../../testing/shared-browser.ts';
import { saveSoakReport } from './report-soak.ts';
import { renderSoakPage } from './soak-page.ts';

const withPage = shareBrowser();

let out = '';
beforeEach(() => {
  out = mkdtempSync(join(tmpdir(), 'wavetank-soak-page-'));
});
afterEach(() => {
  rmSync(out, { recursive: true });
});

/** Saves a soak that began on a day of November, with a report for each saved run. */
function night(day: number, results: readonly SeedResult[], shard?: Shard): SoakReport {
  const swarm = { pins: {}, nemeses: [], runTime: SHORT_RUNS };
  const plan = { case: 'ledger', swarm, checkDeterminism: false };
  const { path, record } = SoakFolder.create(out, undefined, plan, '1..12', shard);
  const startedAt = `2026-11-${day}T02:00:00.000Z`;
  writeFileSync(join(path, 'soak.json'), JSON.stringify({ ...record, startedAt }));
  for (const { runDir } of results.filter(({ outcome }) => outcome === 'invalid')) {
    mkdirSync(join(path, runDir), { recursive: true });
    writeFileSync(join(path, runDir, 'report.html'), `<h1>${runDir}</h1>`);
  }
  const end = { ending: 'complete', results, wallSeconds: 60 } as const;
  const folder = SoakFolder.open(path);
  return saveSoakReport({ folder, end, seeds: [], range: '1..12', out, maxUnknown: 0 });
}

const novelties = (report: SoakReport): string[] =>
  report.failures.map((failure) => noveltyOf(report, failure));
const WRONG_TOTAL = SAMPLE_RESULTS.filter(({ seed }) => seed === '11');

test('a failure is known since the first soak that had it, even after that soak is deleted', () => {
  const first = night(20, WRONG_TOTAL);
  expect(novelties(first)).toEqual(['']);
  night(21, WRONG_TOTAL);
  rmSync(first.folder, { recursive: true });
  expect(novelties(night(22, SAMPLE_RESULTS))).toEqual(['known since 2026-11-20', 'new', 'new']);
});

test('a failure is not known from a shard of the same soak', () => {
  night(20, [sampleResult('1')]);
  night(21, WRONG_TOTAL, { part: 1, of: 2 });
  expect(novelties(night(22, WRONG_TOTAL))).toEqual(['new']);
});

test('the page has the verdict, then the failures with their reports, then coverage', async () => {
  night(20, WRONG_TOTAL);
  const cause = '<img src=x> lost';
  const results = SAMPLE_RESULTS.map((one) => (one.seed === '10' ? { ...one, cause } : one));
  const report = night(21, results);
  await withPage(async (page) => {
    await page.goto(pathToFileURL(report.page ?? '').href);
    expect(await page.locator('#verdict').textContent()).toBe('✗ invalid');
    expect(await page.locator('main h2').allTextContents()).toEqual(['Failures', 'Coverage']);
    const [known, added] = await page.locator('.failure').allTextContents();
    expect(known).toContain('✗ invalid ×2 known since 2026-11-20 ledger.total-zero');
    expect(added).toContain(`✗ invalid ×1 new ledger.acked-present${cause}`);
    await page.getByRole('link', { name: 'Open the report of seed 9' }).click();
    await page.getByText('runs/9/ledger').waitFor();
  });
});

test('the page of a running soak says so, and is invalid once a running seed is', async () => {
  const report = night(20, [sampleResult('1')]);
  const seed = { seed: '2', part: 0.5, position: '3:00:00 of 6:00:00', breaches: '2 spilled' };
  const path = join(out, 'running.html');
  await withPage(async (page) => {
    for (const [violations, verdict] of [
      [[], '… running'],
      [['quota.no-panic: a session panicked'], '✗ invalid'],
    ] as const) {
      writeFileSync(path, renderSoakPage(report, [{ ...seed, violations }]));
      await page.goto(pathToFileURL(path).href);
      expect(await page.locator('#verdict').textContent()).toBe(verdict);
      expect(await page.locator('#running').textContent()).toContain('This soak is in progress');
      expect(await page.locator('#seeds').textContent()).toContain(seed.position);
    }
  });
});
