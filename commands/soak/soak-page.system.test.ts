import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { SeedResult } from '../../runner/soak/results-log.ts';
import { shareBrowser } from '../../testing/programs/shared-browser.ts';
import { SAMPLE_RESULTS, sampleResult } from '../../testing/samples/sample-soak.ts';
import { saveNight } from '../../testing/samples/saved-night.ts';
import { renderSoakPage } from './soak-page.ts';

const withPage = shareBrowser();

let out = '';
beforeEach(() => {
  out = mkdtempSync(join(tmpdir(), 'wavetank-soak-page-'));
});
afterEach(() => {
  rmSync(out, { recursive: true });
});

const night = (day: number, results: readonly SeedResult[]) => saveNight(out, day, results);
const WRONG_TOTAL = SAMPLE_RESULTS.filter(({ seed }) => seed === '11');

test('the page has the verdict, then the failures with their reports, then coverage', async () => {
  night(20, WRONG_TOTAL);
  const cause = '<img src=x> lost';
  const results = SAMPLE_RESULTS.map((one) => (one.seed === '10' ? { ...one, cause } : one));
  const report = night(21, results);
  await withPage(async (page) => {
    await page.goto(pathToFileURL(report.page ?? '').href);
    expect(await page.locator('#verdict').textContent()).toBe('✗ invalid');
    expect(await page.locator('main h2').allTextContents()).toEqual([
      'Failures',
      'Cases',
      'Seeds',
      'Coverage',
    ]);
    expect(await page.locator('.context').textContent()).toContain('ledger on simulated TiDB');
    expect(await page.locator('#changes .badge').allTextContents()).toEqual([
      'new',
      'known since 2026-11-20',
      'new',
    ]);
    expect(await page.locator('#cases tbody').textContent()).toContain(
      '3 invalid, 1 hung, 8 valid',
    );
    expect(await page.locator('.totals').isVisible()).toBe(false);
    await page.getByLabel('Filter seeds').fill('acked');
    await expect.poll(() => page.locator('#finished td.num').allTextContents()).toEqual(['10']);
    expect(await page.locator('h1').textContent()).toBe(
      'Lost data in seed 10; causes: 2 new, 1 known',
    );
    const other = page.getByRole('link', { name: '11', exact: true });
    expect(await other.getAttribute('href')).toMatch(/^runs\/11\/.*report.html$/);
    const [added, known] = await page.locator('.failure').allTextContents();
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
      writeFileSync(path, renderSoakPage(report, [], [{ ...seed, violations }]));
      await page.goto(pathToFileURL(path).href);
      expect(await page.locator('#verdict').textContent()).toBe(verdict);
      expect(await page.locator('#running').textContent()).toContain('This soak is in progress');
      expect(await page.locator('#seeds').textContent()).toContain(seed.position);
    }
  });
});
