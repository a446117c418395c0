import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { SoakSummary } from '../../runner/soak/summary/soak-summary.ts';
import { openTab } from '../../testing/programs/open-tab.ts';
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

test('the page opens with a strip of seeds, and each failure once with its report', async () => {
  night(20, WRONG_TOTAL);
  const cause = '<img src=x> lost';
  const results = SAMPLE_RESULTS.map((one) => (one.seed === '10' ? { ...one, cause } : one));
  const report = night(21, results);
  await withPage(async (page) => {
    await page.goto(pathToFileURL(report.page ?? '').href);
    expect(await page.locator('#verdict').textContent()).toBe('✗ invalid');
    expect(await page.locator('h1').textContent()).toBe(
      'Lost data in seed 10; 2 new failures, 1 known',
    );
    expect(await page.locator('.context').textContent()).toContain('Simulated TiDB');
    expect(await page.locator('.strip .cell').count()).toBe(12);
    expect(await page.locator('.strip a.invalid').count()).toBe(3);
    const novelties = await page.locator('.novelty').allInnerTexts();
    expect(novelties).toEqual(['new', 'since 20 Nov', 'new']);
    const [added, known] = await page.locator('.failure').allTextContents();
    expect(known).toMatch(/^✗ 2 seeds.*ledger\.total-zero/);
    expect(added).toContain(`✗ 1 seednew${cause}`);
    expect(await page.getByText(cause).count()).toBe(1);
    await page.locator('.failure summary', { hasText: 'Details' }).nth(1).click();
    const other = page.getByRole('link', { name: '11', exact: true }).last();
    expect(await other.getAttribute('href')).toMatch(/^runs\/11\/.*report.html$/);

    await openTab(page, 'Seeds');
    expect(await page.locator('#cases tbody').textContent()).toContain(
      '3 invalid, 1 hung, 8 valid',
    );
    await page.getByLabel('Filter seeds').fill('acked');
    await expect.poll(() => page.locator('#finished td.num').allTextContents()).toEqual(['10']);
    await openTab(page, 'Coverage');
    expect(await page.locator('.totals').isVisible()).toBe(true);
    await openTab(page, 'Summary');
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
      writeFileSync(path, renderSoakPage(report, new SoakSummary(), [{ ...seed, violations }]));
      await page.goto(pathToFileURL(path).href);
      expect(await page.locator('#verdict').textContent()).toBe(verdict);
      expect(await page.locator('#running').textContent()).toContain('This soak is in progress');
      expect(await page.locator('#seeds').textContent()).toContain(seed.position);
    }
  });
});
