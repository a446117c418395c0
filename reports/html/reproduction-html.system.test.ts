import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openTab } from '../../testing/programs/open-tab.ts';
import { shareBrowser } from '../../testing/programs/shared-browser.ts';
import { sampleReproduction } from '../../testing/samples/sample-reproduction.ts';
import { buildPage } from '../../tools/build/build-page.ts';
import type { ReproductionPageData } from '../drawing/page-data.ts';
import { renderReproductionHtml } from './reproduction-html.ts';

const withPage = shareBrowser();

let template = '';
let folder = '';

beforeAll(async () => {
  template = await buildPage('reproduction');
  folder = mkdtempSync(join(tmpdir(), 'wavetank-reproduction-'));
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Opens the page from a file; returns the messages and requests of the browser. */
async function open(page: Page, data: ReproductionPageData): Promise<string[]> {
  const path = join(folder, 'report.html');
  writeFileSync(path, renderReproductionHtml(data, template));
  const noise: string[] = [];
  page.on('console', (message) => noise.push(message.text()));
  page.on('pageerror', (error) => noise.push(String(error)));
  page.on('request', (request) => noise.push(request.url()));
  await page.goto(pathToFileURL(path).href);
  await page.locator('#cause').waitFor();
  return noise.filter((line) => line !== pathToFileURL(path).href);
}

describe('the page of a reproduction', () => {
  it('shows each version side by side, and makes no request', async () => {
    await withPage(
      async (page) => {
        expect(await open(page, sampleReproduction())).toEqual([]);
        expect(await page.locator('#verdict').textContent()).toBe('✓ reproduced');
        expect(await page.locator('#issue').textContent()).toContain('tidb_mem_quota_query');
        const issue = (await page.locator('#issue').textContent()) ?? '';
        expect(issue).toMatch(/keep the connection.*error 1105.*the code 8175/);
        const versions = page.locator('#tab-summary article');
        expect(await versions.locator('h2').allTextContents()).toEqual([
          'v5.5.0-nightly',
          'v8.5.0 with the same table',
        ]);
        expect(await versions.getByText('as expected').count()).toBe(2);
        const [failed, passed] = await versions.locator('.what').allTextContents();
        expect(failed).toMatch(/^At \d:\d\d:\d\d\.\d{3}: /);
        expect(passed).not.toMatch(/^At /);
        const link = versions.getByRole('link').first();
        expect(await link.getAttribute('href')).toBe('../../ledger/v5/report.html');
        await versions.locator('canvas').nth(1).waitFor();
        const boxes = await Promise.all((await versions.all()).map((side) => side.boundingBox()));
        expect(boxes[0]?.y).toBe(boxes[1]?.y);
        await openTab(page, 'Statement');
        expect(await page.locator('#tab-statement .drawing').count()).toBe(2);
        await openTab(page, 'Reproduce');
        expect(await page.getByText(/simulated in 3.2 s, with 312 MiB/).count()).toBe(2);
      },
      { viewport: { width: 1280, height: 900 } },
    );
  });

  it('aligns the logs with that of the issue, and explains the panic of a valid run', async () => {
    await withPage(async (page) => {
      await open(page, sampleReproduction());
      await openTab(page, 'Log');
      const rows = await page.locator('#logs tbody tr').all();
      expect(await Promise.all(rows.map((row) => row.locator('td').allTextContents()))).toEqual([
        [
          '✓ destroy one token now: 14 … 2 of 15 left',
          'destroy one token now × 14: 15 … 2 of 15 left',
          '',
        ],
        ['✗ command dispatched failed', '', 'command dispatched failed'],
        ['', '', 'panic: error 8175 (a cancellation: see below)'],
      ]);
      expect(await page.getByText('a cancellation, not a session panic').count()).toBe(1);
    });
  });

  it('says which result is missing, and shows the others', async () => {
    const data = sampleReproduction();
    const [column, other] = data.report.columns;
    if (column === undefined || other === undefined) throw new Error('two columns');
    const { summary: _, ...rest } = column;
    const columns = [{ ...rest, trouble: 'killed by SIGKILL' }, other];
    const differences = ['v5.5.0-nightly: killed by SIGKILL'];
    const report = { ...data.report, columns, differences, reproduced: false };
    await withPage(async (page) => {
      const pictures = [null, data.pictures[1] ?? null];
      expect(await open(page, { report, pictures })).toEqual([]);
      expect(await page.locator('#cause').textContent()).toBe(differences[0]);
      expect(await page.getByText('No result: killed by SIGKILL').isVisible()).toBe(true);
      await page.locator('canvas').waitFor();
    });
  });

  it('shows the same result as text with scripts disabled', async () => {
    const path = join(folder, 'plain.html');
    writeFileSync(path, renderReproductionHtml(sampleReproduction(), template));
    await withPage(
      async (page) => {
        await page.goto(pathToFileURL(path).href);
        const text = await page.locator('noscript').textContent();
        expect(text).toContain('✓ reproduced');
        expect(text).toContain('destroy one token now × 14');
      },
      { javaScriptEnabled: false },
    );
  });
});
