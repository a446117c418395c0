import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import { inEachTab, openTab } from '../../testing/programs/open-tab.ts';
import { shareBrowser } from '../../testing/programs/shared-browser.ts';
import { sampleReport } from '../../testing/samples/sample-report.ts';
import { buildPage } from '../../tools/build/build-page.ts';
import type { ShrunkRun } from '../drawing/page-data.ts';
import type { RunReport } from '../model/run-report.ts';
import { renderHtml } from './html.ts';

const withPage = shareBrowser();

let template: string;
let folder: string;

beforeAll(async () => {
  template = await buildPage();
  folder = mkdtempSync(join(tmpdir(), 'wavetank-report-'));
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

const KILL: PlannedFault = {
  nemesis: 'random_kill',
  fault: 'kill',
  target: 'tikv-1',
  atUs: 20_000,
  untilUs: 60_000,
  parameters: {},
};

const SHRUNK: ShrunkRun = {
  before: { faults: 16, clients: 6, nodes: 8, operations: 1300, seconds: 3 },
  after: { faults: 1, clients: 2, nodes: 3, operations: 12, seconds: 0.07 },
  contributions: [{ part: KILL, without: 'valid', limits: [] }],
  noReturn: { lostAtUs: 48_800, openAtUs: 48_400, branches: 4, failed: 1 },
  command: 'npx wavetank run --config=shrunk/config.yaml --plan=shrunk/plan.yaml',
  words: [{ part: 'kill tikv-1 from 20ms to 60ms', without: 'valid', breaksAt: [] }],
};

/** Console messages and requests of a browser while it showed a report. */
interface Noise {
  readonly messages: string[];
  readonly requests: string[];
}

/** Opens a report from a file in the tab Timeline, and waits until both charts are drawn. */
async function open(page: Page, report: RunReport): Promise<Noise> {
  const path = join(folder, `${report.summary.verdict}.html`);
  writeFileSync(path, renderHtml(report, template));
  const noise: Noise = { messages: [], requests: [] };
  page.on('console', (message) => noise.messages.push(message.text()));
  page.on('pageerror', (error) => noise.messages.push(String(error)));
  page.on('request', (request) => noise.requests.push(request.url()));
  await page.goto(pathToFileURL(path).href);
  await openTab(page, 'Timeline');
  await page.locator('#timeline canvas').nth(1).waitFor();
  return noise;
}

/** Counts the non-empty pixels of the first chart. A string, because it runs in the browser. */
const INK_OF_FIRST_CHART = `(() => {
  const canvas = document.querySelector('#timeline canvas');
  const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
  return new Uint32Array(data.buffer).filter((pixel) => pixel !== 0).length;
})()`;

function shownRange(page: Page): Promise<string | null> {
  return page.getByText('Drag to zoom').textContent();
}

describe.each(['valid', 'unknown', 'invalid'] as const)(
  'the report of a run that is %s',
  (verdict) => {
    it('opens from a file, without network requests or console messages', async () => {
      const report = sampleReport({ verdict });
      await withPage(async (page) => {
        const noise = await open(page, report);
        expect(await page.locator('#verdict').textContent()).toContain(verdict);
        expect(await page.locator('#cause').textContent()).toBe(
          verdict === 'valid' ? 'No check failed' : report.summary.cause,
        );
        expect(await page.title()).toContain(verdict);
        expect(await page.evaluate<number>(INK_OF_FIRST_CHART)).toBeGreaterThan(1000);
        await inEachTab(page, async () => expect(noise.messages).toEqual([]));
        expect(noise.requests).toHaveLength(1);
        await openTab(page, 'Checks');
        for (const sentence of report.notChecked) {
          expect(await page.getByText(sentence).isVisible()).toBe(true);
        }
      });
    });
  },
);

describe('the report page', () => {
  it('copies the replay command', async () => {
    const report = sampleReport({ verdict: 'invalid' });
    await withPage(
      async (page) => {
        await open(page, report);
        await openTab(page, 'Reproduce');
        await page.getByRole('button', { name: 'Copy: Run it again' }).click();
        await page.getByRole('button', { name: 'Copied' }).waitFor();
        const copied = await page.evaluate<string>('navigator.clipboard.readText()');
        expect(copied).toBe(report.replayCommand);
      },
      { permissions: ['clipboard-read', 'clipboard-write'] },
    );
  });

  it('zooms every chart after a drag over one of them', async () => {
    await withPage(async (page) => {
      await open(page, sampleReport({ verdict: 'invalid' }));
      expect(await shownRange(page)).toContain('0:36:12 to 0:38:12');
      await page.getByRole('button', { name: 'Whole run' }).click();
      expect(await shownRange(page)).toContain('0:00:00 to 1:00:00');
      const drawing = page.locator('#timeline .u-over').first();
      await drawing.scrollIntoViewIfNeeded();
      const chart = await drawing.boundingBox();
      if (chart === null) throw new Error('the chart has no place on the page');
      await page.mouse.move(chart.x + chart.width / 4, chart.y + 20);
      await page.mouse.down();
      await page.mouse.move(chart.x + chart.width / 2, chart.y + 20, { steps: 4 });
      await page.mouse.up();
      expect(await shownRange(page)).toMatch(/0:1[45]:\d\d to 0:(29|30):\d\d/);
      const axis = page.locator('#timeline .drawing').getByText('0:20:00', { exact: true });
      expect(await axis.count()).toBe(1);
    });
  });

  it('names the first violation on the timeline and marks it in the log', async () => {
    await withPage(async (page) => {
      await open(page, sampleReport({ verdict: 'invalid' }));
      expect(await page.getByText('first sign of the failure 0:37:12.123').isVisible()).toBe(true);
      const mark = page.locator('#logs .here');
      await openTab(page, 'Logs');
      expect(await mark.textContent()).toBe(
        '0:37:12.123 first sign of the failure (ledger.sum-is-zero)',
      );
      expect(await mark.isVisible()).toBe(true);
    });
  });

  it('shows memory against the quota, and the trackers of the worst statement', async () => {
    await withPage(async (page) => {
      const { messages } = await open(page, sampleReport({ verdict: 'valid' }));
      await openTab(page, 'Memory');
      expect(messages).toEqual([]);
      const memory = page.locator('#memory');
      expect(await memory.locator('canvas').count()).toBe(1);
      expect(await memory.getByText('20.6 MiB, 128 % of its quota of 16 MiB').count()).toBe(1);
      expect(await memory.getByText('error 1105: Out Of Memory Quota!').count()).toBe(1);
      const tokens = await memory
        .locator('[aria-label="Quota actions"] td:nth-child(3)')
        .allTextContents();
      expect(tokens).toEqual(['15', '14', '9', '2', '1', '', '']);
      const trackers = await memory.locator('.peak tbody td:first-child').allTextContents();
      expect(trackers).toEqual([
        'statement',
        'HashAgg_23',
        'TableReader_25',
        'HashJoin_24',
        'build side',
      ]);
    });
  });

  it('shows hostile text as text', async () => {
    const cause = '</script><img src=x onerror=alert(1)> "quotes" \' & $& \u2028 😀';
    const report = sampleReport({ verdict: 'invalid' });
    const headline = { sentence: cause, violated: cause, rule: cause };
    const hostile = { ...report, headline, summary: { ...report.summary, cause } };
    await withPage(async (page) => {
      const noise = await open(page, hostile);
      expect(noise).toMatchObject({ messages: [], requests: [expect.any(String)] });
      expect(await page.locator('#cause').textContent()).toBe(cause);
    });
  });

  it('shows the smallest failure, and when it became inevitable', async () => {
    const path = join(folder, 'shrunk.html');
    writeFileSync(path, renderHtml(sampleReport({ verdict: 'invalid' }), template, SHRUNK));
    const options = { viewport: { width: 390, height: 800 }, colorScheme: 'dark' } as const;
    await withPage(async (page) => {
      await page.goto(`${pathToFileURL(path).href}#smallest`);
      const section = page.locator('#smallest');
      await section.locator('svg').getByText('avoidable until 48.8 ms').waitFor();
      const text = await section.textContent();
      expect(text).toContain(
        'It still fails with 1 planned fault, 2 clients, 3 nodes, 12 operations',
      );
      expect(text).toContain('and 48.8 ms.');
      expect(text).toContain('kill tikv-1 from 20ms to 60ms');
      expect(text).toContain(SHRUNK.command);
      expect(await page.evaluate<number>('document.documentElement.scrollWidth')).toBe(390);
    }, options);
  });

  it('shows a failure that became inevitable after its safety phase', async () => {
    const path = join(folder, 'lost-late.html');
    const late = { ...SHRUNK, after: { ...SHRUNK.after, seconds: 0.0014 } };
    writeFileSync(path, renderHtml(sampleReport({ verdict: 'invalid' }), template, late));
    await withPage(async (page) => {
      await page.goto(`${pathToFileURL(path).href}#smallest`);
      const section = page.locator('#smallest');
      await section.getByText('48.8 ms, while the last operations end').waitFor();
      await section.locator('svg').getByText('0:00:00.040').waitFor();
    });
  });

  it('omits the tab Memory without a quota, and the tab Logs without lines', async () => {
    const { memory: _, ...report } = sampleReport({ verdict: 'invalid' });
    const firstViolation = report.firstViolation && { ...report.firstViolation, logs: [] };
    await withPage(async (page) => {
      await open(page, { ...report, ...(firstViolation && { firstViolation }) });
      expect(await page.locator('nav a').allTextContents()).toEqual([
        'Summary',
        'Timeline',
        'Faults',
        'Operations',
        'Checks',
        'Reproduce',
        'Details',
      ]);
    });
  });

  it('shows the verdict, the cause and the command with scripts disabled', async () => {
    const report = sampleReport({ verdict: 'invalid' });
    const path = join(folder, 'plain.html');
    writeFileSync(path, renderHtml(report, template));
    await withPage(
      async (page) => {
        await page.goto(pathToFileURL(path).href);
        const text = await page.locator('noscript').textContent();
        expect(text).toContain('✗ invalid');
        expect(text).toContain(report.replayCommand);
      },
      { javaScriptEnabled: false },
    );
  });

  it('of a whole day stays below 5 MB and 6,000 elements', async () => {
    const report = sampleReport({ verdict: 'invalid', hours: 24, bucketSeconds: 1 });
    await withPage(async (page) => {
      await open(page, report);
      await inEachTab(page, async () => {});
      const elements = await page.evaluate<number>("document.querySelectorAll('*').length");
      expect(elements).toBeLessThan(6000);
    });
    expect(statSync(join(folder, 'invalid.html')).size).toBeLessThan(5_000_000);
  });
});
