import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openTab } from '../../testing/programs/open-tab.ts';
import { shareBrowser } from '../../testing/programs/shared-browser.ts';
import { sampleViolation } from '../../testing/samples/sample-violation.ts';
import { buildPage } from '../../tools/build/build-page.ts';
import type { IndexedRun, IndexedSoak, StoreIndex } from '../model/store-index.ts';
import { renderAddedRun, renderStoreHtml } from './html.ts';

const withPage = shareBrowser();

const HOSTILE = '</script><img src=x onerror=alert(1)> "quotes" \' & $& \u2028 😀';

let template = '';
let folder = '';

beforeAll(async () => {
  template = await buildPage('store');
  folder = mkdtempSync(join(tmpdir(), 'wavetank-index-'));
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

function run(seed: number, differs: Partial<IndexedRun> = {}): IndexedRun {
  const name = `20261121T0946${seed % 60}Z-${seed}`;
  return {
    name,
    startedAt: '2026-11-21T09:46:31.000Z',
    case: 'ledger',
    seed: String(seed),
    verdict: 'valid',
    cause: 'all 14 checks passed',
    soak: '',
    signature: '',
    commit: '',
    simulatedSeconds: 90,
    wallSeconds: 3.2,
    configuration: 'hot, random_kill',
    report: `ledger/${name}/report.html`,
    folder: `ledger/${name}`,
    ...differs,
  };
}

const SOAK: IndexedSoak = {
  name: '20261121T094631Z',
  startedAt: '2026-11-21T09:46:31.000Z',
  case: 'ledger',
  verdict: 'invalid',
  cause: '997 valid, 3 invalid, 0 unknown (1 distinct failure)',
  seeds: '1..1000',
  unsavedSeeds: 999,
  simulatedSeconds: 90_000,
  wallSeconds: 3000,
  rows: [{ name: 'money', lines: ['12 transfers under 3 faults'] }],
  harms: [],
  summary: 'soak/x/report.html',
  folder: 'soak/x',
  outcomes: [
    ['valid', 997],
    ['invalid', 3],
  ],
  failures: [
    {
      outcome: 'invalid',
      verdict: 'invalid',
      signature: 'x: y',
      check: 'x',
      cause: HOSTILE,
      harms: [{ harm: 'leak', rule: 'x', cause: `${HOSTILE}!`, count: 1, rules: ['x'] }],
      violations: [sampleViolation('x: y')],
      count: 3,
      seeds: ['17'],
      runDir: 'runs/17',
      command: 'npx wavetank run ledger --seed=17',
    },
  ],
  earlierSoaks: 1,
  links: { 17: 'soak/x/runs/17/report.html' },
};

const INDEX: StoreIndex = {
  soaks: [SOAK],
  runs: [
    run(1),
    run(2, { verdict: 'invalid', cause: HOSTILE, soak: SOAK.name }),
    run(3, { verdict: 'unknown', cause: 'not finished', report: '' }),
    run(42, { configuration: 'oom, clog' }),
  ],
};

/** Opens the tab Runs of the page in a file; returns the messages and requests of the browser. */
async function open(page: Page, index: StoreIndex): Promise<string[]> {
  const path = join(folder, 'index.html');
  writeFileSync(path, renderStoreHtml(index, template));
  const noise: string[] = [];
  page.on('console', (message) => noise.push(message.text()));
  page.on('pageerror', (error) => noise.push(String(error)));
  page.on('request', (request) => noise.push(request.url()));
  await page.goto(pathToFileURL(path).href);
  await openTab(page, 'Runs');
  return noise.filter((line) => line !== pathToFileURL(path).href);
}

describe('the index of a store', () => {
  it('shows soaks and runs with verdict, cause and link, and makes no request', async () => {
    await withPage(async (page) => {
      expect(await open(page, INDEX)).toEqual([]);
      const rows = await page.locator('#runs tbody tr').allTextContents();
      expect(rows).toHaveLength(4);
      expect(rows[1]).toContain('✗ invalid');
      expect(rows[1]).toContain(HOSTILE);
      expect(rows[1]).toContain('(soak 20261121T094631Z)');
      const links = page.locator('#runs tbody a');
      expect(await links.nth(0).getAttribute('href')).toBe('ledger/20261121T09461Z-1/report.html');
      expect(await links.nth(2).getAttribute('href')).toBe('ledger/20261121T09463Z-3');
      await openTab(page, 'Soaks');
      await page.locator('.soak summary').click();
      const soak = await page.locator('.soak').textContent();
      expect(soak).toContain('997 valid, 3 invalid');
      expect(soak).toContain(HOSTILE);
      expect(await page.getByRole('link', { name: 'seed 17' }).getAttribute('href')).toBe(
        'soak/x/runs/17/report.html',
      );
      expect(
        await page.locator('.soak').getByText('npx wavetank run ledger --seed=17').isVisible(),
      ).toBe(true);
    });
  });

  it('opens with the worst verdict of the last night, not with an older one', async () => {
    const at = (day: number) => ({ startedAt: `2026-11-${day}T02:00:00.000Z` });
    const soaks = [{ ...SOAK, ...at(23), verdict: 'valid', failures: [] } as const, SOAK];
    const older = run(1, { ...at(22), verdict: 'invalid' });
    await withPage(async (page) => {
      await open(page, { soaks, runs: [older] });
      expect(await page.locator('h1').textContent()).toBe('The latest soak is valid');
      await openTab(page, 'Nights');
      expect(await page.locator('.night-grid .cell').allTextContents()).toEqual(['✗', '✓', '✗']);
      const link = page.getByRole('link', { name: 'soak of ledger, 23 Nov: valid' });
      expect(await link.getAttribute('href')).toBe('soak/x/report.html');
      await open(page, { soaks, runs: [run(2, { ...at(23), verdict: 'invalid' }), older] });
      expect(await page.locator('#verdict').textContent()).toBe('✗ invalid');
      expect(await page.locator('h1').textContent()).toBe('1 of the 2 latest results is invalid');
    });
  });

  it('shows runs that were appended later, newest first', async () => {
    const path = join(folder, 'grown.html');
    writeFileSync(path, renderStoreHtml(INDEX, template));
    for (const [seed, startedAt] of [
      [50, '2026-11-22T08:00:00.000Z'],
      [51, '2026-11-22T09:00:00.000Z'],
    ] as const) {
      appendFileSync(path, renderAddedRun(run(seed, { startedAt, cause: HOSTILE })));
    }
    await withPage(async (page) => {
      await page.goto(pathToFileURL(path).href);
      await openTab(page, 'Runs');
      const rows = await page.locator('#runs tbody tr').allTextContents();
      expect(rows).toHaveLength(6);
      expect(rows[0]).toContain(`51ledger, hot, random_kill1 min 30 s3.2 s${HOSTILE}`);
      expect(await page.getByText('1,005 runs, 1 soak').isVisible()).toBe(true);
    });
  });

  it('can be filtered by verdict and by text', async () => {
    await withPage(async (page) => {
      await open(page, INDEX);
      const seeds = (): Promise<string[]> =>
        page.locator('#runs tbody tr td:nth-child(3)').allTextContents();
      await page.getByRole('button', { name: '2 valid' }).click();
      expect(await seeds()).toEqual(['1', '42']);
      await page.getByRole('searchbox').fill('clog OOM');
      expect(await seeds()).toEqual(['42']);
      await page.getByRole('button', { name: '2 valid' }).click();
      await page.getByRole('searchbox').fill('');
      expect(await seeds()).toEqual(['1', '2', '3', '42']);
    });
  });

  it('of ten thousand runs shows the newest, and says how many it omits', async () => {
    const runs = Array.from({ length: 10_000 }, (_, i) => run(i + 1));
    await withPage(async (page) => {
      await open(page, { soaks: [], runs });
      expect(await page.getByText('8,000 older runs are not on this page').isVisible()).toBe(true);
      expect(await page.getByText('10,000 runs, 0 soaks').isVisible()).toBe(true);
    });
  });

  it('shows every verdict and cause with scripts disabled', async () => {
    const path = join(folder, 'plain.html');
    writeFileSync(path, renderStoreHtml(INDEX, template));
    await withPage(
      async (page) => {
        await page.goto(pathToFileURL(path).href);
        const text = await page.locator('noscript').textContent();
        expect(text).toContain(`✗ invalid  2026-11-21T09:46:31.000Z  ledger, seed 2: ${HOSTILE}`);
        expect(text).toContain('ledger, soak, seeds 1..1000: 997 valid');
      },
      { javaScriptEnabled: false },
    );
  });
});
