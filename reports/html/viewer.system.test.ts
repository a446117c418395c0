import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { markPanics } from '../../runner/report/mark-panics.ts';
import { readStoredReport } from '../../runner/report/stored-report.ts';
import { openTab } from '../../testing/programs/open-tab.ts';
import { shareBrowser } from '../../testing/programs/shared-browser.ts';
import { SAMPLE_ROWS, SAMPLE_WAIT, sampleFailure } from '../../testing/samples/sample-failure.ts';
import { samplePanic } from '../../testing/samples/sample-panic.ts';
import { sampleReport } from '../../testing/samples/sample-report.ts';
import { SAMPLE_READ_TS, SAMPLE_WRONG_READ } from '../../testing/samples/sample-wrong-read.ts';
import { buildPage } from '../../tools/build/build-page.ts';
import type { RunReport } from '../model/run-report.ts';
import { renderHtml } from './html.ts';

const withPage = shareBrowser();
const SCREEN = { width: 1280, height: 720 };

let template = '';
let folder = '';
let pages = 0;

beforeAll(async () => {
  template = await buildPage();
  folder = mkdtempSync(join(tmpdir(), 'wavetank-viewer-'));
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function show(page: Page, report: RunReport): Promise<void> {
  const path = join(folder, `${pages++}.html`);
  writeFileSync(path, renderHtml(report, template));
  await page.goto(pathToFileURL(path).href);
  await page.locator('#cause').waitFor();
}

/** Opens a report, and fails if the page throws. */
function viewing(report: RunReport, use: (page: Page) => Promise<void>): Promise<void> {
  const permissions = ['clipboard-read', 'clipboard-write'];
  return withPage(
    async (page) => {
      const errors: Error[] = [];
      page.on('pageerror', (error) => errors.push(error));
      await show(page, report);
      await use(page);
      expect(errors).toEqual([]);
    },
    { viewport: SCREEN, colorScheme: 'light', permissions },
  );
}

const textOf = (page: Page, selector: string) =>
  expect.poll(async () => (await page.locator(selector).allTextContents()).join('|'));

async function isOnScreen(page: Page, selector: string): Promise<boolean> {
  const box = await page.locator(selector).first().boundingBox();
  return box !== null && box.y >= 0 && box.y + box.height <= (page.viewportSize() ?? SCREEN).height;
}

describe('the first screen of a failure', () => {
  it('copies the failure as Markdown', async () => {
    const report = sampleFailure();
    await viewing(report, async (page) => {
      await page.getByRole('button', { name: 'Copy as Markdown' }).click();
      await page.getByRole('button', { name: 'Copied' }).waitFor();
      const copied = await page.evaluate<string>('navigator.clipboard.readText()');
      expect(copied).toMatch(/^### ✗ invalid: ledger on simulated TiDB .*\nobserved /s);
      expect(copied).toContain(report.replayCommand);
    });
  });

  it('has the cause, the picture that the evidence demands, and a command', async () => {
    await viewing(sampleFailure(), async (page) => {
      await textOf(page, '#cause').toMatch(/^Transfer #20 overwrote the balance of bank\(5\)/);
      await textOf(page, '#finding').toMatch(/expectedbalance 106observedbalance 102/);
      expect((await page.locator('.row .unseen').first().boundingBox())?.width).toBe(1);
      await textOf(page, '.lane-names span').toBe('client 3|client 4|tidb-0|tikv-1');
      await textOf(page, '#sequence .violating').toMatch(
        /wrong step.*#20UPDATE bank SET balance = 102/,
      );
      expect(await isOnScreen(page, '#sequence .violating')).toBe(true);
      expect(await isOnScreen(page, '.command')).toBe(true);

      await show(page, sampleFailure({ rows: SAMPLE_ROWS }));
      await textOf(page, '#differences mark').toBe('97|0');
      await textOf(page, '#differences').toMatch(/2 of 31 rows.*missingacc17-97$/);
      expect(await isOnScreen(page, '#differences')).toBe(true);

      await show(page, sampleFailure({ kind: 'symptom', component: 'unknown', wait: SAMPLE_WAIT }));
      await textOf(page, '#wait .party').toBe('client 3|tidb-0|pd-0');
      await textOf(page, '#wait').toContain('(36 s), 12 attempts; latest: not leader');
      await textOf(page, '#finding h2').toBe('Symptom');
      expect(await isOnScreen(page, '#wait')).toBe(true);
    });
  });
});

describe('a wrong read on real servers', () => {
  it('opens with its drawing, folds the tables, and copies a timestamp in full', async () => {
    await viewing(sampleFailure(SAMPLE_WRONG_READ), async (page) => {
      await textOf(page, '#timestamps li:has(.expected)').toMatch(/^cas #37.*returned 4$/);
      await textOf(page, '#timestamps li:has(.observed)').toMatch(/^write #111.*no row$/);
      expect(await isOnScreen(page, '#timestamps')).toBe(true);
      expect(await page.locator('#server-evidence table:visible').count()).toBe(0);
      await page.getByRole('button', { name: '…6881244163' }).click();
      await expect.poll(() => page.evaluate('navigator.clipboard.readText()')).toBe(SAMPLE_READ_TS);
    });
  });

  it('has its cause before the totals on a phone, and hides no lane', async () => {
    await viewing(sampleFailure(SAMPLE_WRONG_READ), async (page) => {
      await page.setViewportSize({ width: 390, height: 844 });
      await expect.poll(() => isOnScreen(page, '#timestamps')).toBe(true);
      expect(await page.locator('#server-evidence ~ #totals').count()).toBe(1);
      const lane = await page.locator('.lane-names span').last().boundingBox();
      expect(lane && lane.x + lane.width).toBeLessThan(390);
    });
  });
});

describe('the first screen of a session panic', () => {
  it('has the count, the growth into the quota, the steps and the known issue', async () => {
    await viewing(markPanics(samplePanic()), async (page) => {
      await page.setViewportSize({ width: 1280, height: 800 });
      await textOf(page, '#panics h2').toBe('131 session panics');
      await textOf(page, '#known-issue').toMatch(/TiDB issue 32624.*v6\.5\.4/);
      for (const part of ['#panics canvas', '.drawing text.panic:not(.symbol)']) {
        await expect.poll(() => isOnScreen(page, part)).toBe(true);
      }
      await textOf(page, '[aria-label="Quota actions"] .current').toContain('panic');
      await textOf(page, '.action').not.toContain('cancel');
    });
  });
});

describe('a run in progress', () => {
  const updated = (agoMs: number): RunReport => ({
    ...sampleReport({ verdict: 'unknown', hours: 0.2 }),
    running: { updatedAt: new Date(Date.now() - agoMs).toISOString() },
  });

  it('reloads in place until it is paused, and says when its data is old', async () => {
    await viewing(updated(0), async (page) => {
      await textOf(page, '#verdict').toBe('… running');
      await openTab(page, 'Checks');
      await textOf(page, '#checks').toContain('pending');
      await textOf(page, '#checks').not.toContain('unknown');
      await openTab(page, 'Timeline');
      await page.clock.install();
      await page.reload();
      await page.locator('#timeline canvas').first().waitFor();
      await page.evaluate('scrollTo(0, 200)');
      writeFileSync(new URL(page.url()), renderHtml(updated(600_000), template));
      await page.clock.fastForward(6000);
      await textOf(page, '#running').toContain('has not been updated since');
      await expect.poll(() => page.evaluate('scrollY')).toBe(200);

      await page.getByRole('button', { name: 'Pause reloading' }).click();
      await page.locator('#running [aria-pressed=true]').waitFor();
      await page.evaluate('window.isSamePage = true');
      await page.clock.runFor(11_000);
      expect(await page.evaluate('window.isSamePage')).toBe(true);
    });
  });
});

describe('the time cursor', () => {
  it('moves the diagram, statements, data, logs and charts of all tabs together', async () => {
    await viewing(sampleFailure(), async (page) => {
      await textOf(page, '#data-rows').toContain('balance=102');
      await openTab(page, 'Logs');
      await textOf(page, '#logs .current').toContain('conn=30');
      await openTab(page, 'Timeline');
      const line = page.locator('#timeline .cursor-line');
      const { x = 0 } = (await line.first().boundingBox()) ?? {};

      await openTab(page, 'Summary');
      await page.locator('#statements tbody tr').first().click();
      await textOf(page, '#cursor').toBe('0:07:17.526');
      await textOf(page, '#sequence .current').toContain('tidb-0 to client 3:#19SELECT→ (100)');
      await textOf(page, '#data-rows').toContain('balance=100');
      await textOf(page, '#logs .current').toContain('conn=21');
      await openTab(page, 'Timeline');
      const lines = await Promise.all((await line.all()).map((each) => each.boundingBox()));
      expect(new Set(lines.map((box) => box?.x)).size).toBe(1);
      expect(lines[0]?.x).toBeLessThan(x);

      await page
        .locator('#timeline .time-area')
        .last()
        .click({ position: { x: 800, y: 60 } });
      await textOf(page, '#cursor').toMatch(/^0:08:/);
      await textOf(page, '#logs .current').toContain('conn=59');
      await textOf(page, '#statements .current').toContain('balance = 102');
    });
  });

  it('follows the keyboard, and is restored by a copied link', async () => {
    await viewing(sampleFailure(), async (page) => {
      await page.keyboard.press('k');
      await textOf(page, '#data-rows').toContain('balance=104');
      await page.getByRole('listbox').press('ArrowUp');
      await textOf(page, '#event').toContain('tikv-1, 0:07:26.501');
      await openTab(page, 'Checks');
      await page.getByRole('button', { name: 'Copy link' }).click();
      await page.getByRole('button', { name: 'Copied' }).waitFor();
      const link = await page.evaluate<string>('navigator.clipboard.readText()');
      await page.goto('about:blank');
      await page.goto(link);
      await expect.poll(() => isOnScreen(page, '#checks h2')).toBe(true);
      await openTab(page, 'Summary');
      await textOf(page, '#event').toContain('tikv-1, 0:07:26.501');

      await page.getByRole('slider').press('Home');
      await textOf(page, '#cursor').toBe('0:00:00.000');
      await page.keyboard.press('/');
      await page.keyboard.type('conflict, connection 59');
      await textOf(page, '#logs .footnote').toMatch(/^1 of 60 lines/);
      await textOf(page, '#cursor').toBe('0:00:00.000');
      await page.getByRole('slider').press('f');
      await textOf(page, '#cursor').toBe('0:07:26.523');
    });
  });
});

describe('the tabs', () => {
  const current = 'nav [aria-current]';

  it('are drawn when they are opened, and follow the keyboard and the history', async () => {
    await viewing(sampleFailure(), async (page) => {
      expect(await page.locator('.panel').count()).toBe(1);
      await page.keyboard.press(']');
      await textOf(page, current).toBe('Timeline');
      await expect.poll(async () => page.url()).toMatch(/#timeline&t=/);
      expect(await page.locator('#sequence').isVisible()).toBe(false);
      await page.goBack();
      await textOf(page, current).toBe('Summary');
    });
  });

  it('open for a link to a section and a moment, also of a page without tabs', async () => {
    await viewing(sampleFailure(), async (page) => {
      const [file] = page.url().split('#');
      for (const [section, tab] of [
        ['statements', 'Summary'],
        ['logs', 'Logs'],
        ['details', 'Details'],
      ]) {
        await page.goto('about:blank');
        await page.goto(`${file}#${section}&t=0:07:20.5&range=400..500`);
        await textOf(page, current).toBe(tab);
        await textOf(page, '#cursor').toBe('0:07:20.500');
        await expect.poll(() => isOnScreen(page, `#${section} h2`)).toBe(true);
      }
    });
  });

  it('are all printed, with their charts and their folds open', async () => {
    await viewing(sampleFailure(), async (page) => {
      // The page's own listener comes first, and has drawn everything when this one runs.
      await page.evaluate(`addEventListener('beforeprint', () => {
        const count = (selector) => document.querySelectorAll(selector).length;
        const parts = ['.panel:not([hidden])', '#timeline canvas', 'details:not([open])'];
        window.printed = parts.map(count);
      })`);
      await page.pdf({ format: 'A4' });
      expect(await page.evaluate('printed')).toEqual([await page.locator('nav a').count(), 2, 0]);
      await expect.poll(() => page.locator('.panel:visible').count()).toBe(1);
    });
  });
});

describe('a valid ledger run', () => {
  const { summary, ...rest } = sampleReport({ verdict: 'valid', hours: 0.2 });
  const withBreaches = (spilled: number, cancelled: number): RunReport => {
    const breaches = {
      total: spilled + cancelled,
      spilled,
      cancelled,
      panicked: 0,
      duringFaults: 0,
    };
    const counters = {
      money: { transfers: 9, verifications: 6, otherOperations: 0 },
      memory: { breaches },
      rows: {},
    };
    const endings = [
      'completed',
      ...(breaches.total > 0 ? (['spilled', 'cancelled'] as const) : []),
    ] as const;
    const verificationUsage = endings.map((ending, at) => ({
      atUs: (at + 1) * 1e8,
      ending,
      quotaBytes: 4096,
      memoryBytes: 3000 + 1000 * at,
    }));
    return { ...rest, verificationUsage, summary: { ...summary, counters } };
  };

  it('opens with tiles and one chart, and claims nothing about an unreached quota', async () => {
    await viewing(withBreaches(4, 3), async (page) => {
      await textOf(page, '#cause').toBe('Money was conserved, and no statement panicked');
      await textOf(page, '.tile .value').toBe('✓ conserved in 9 transfers|✓ no session panic');
      await textOf(page, '#tile-memory').toContain('4 spilled to disk, and 3 were cancelled');
      await textOf(page, '.legend').toMatch(/completed in memory.*spilled to disk.*cancelled/);
      expect(await page.locator('canvas').count()).toBe(1);
      expect(await isOnScreen(page, 'canvas')).toBe(true);
      await openTab(page, 'Timeline');
      await textOf(page, '#money').toContain('6 reads of the total balance');
      await textOf(page, '#tab-timeline .glossary dt').toContain('verification');
      const background = () => page.evaluate('getComputedStyle(document.body).backgroundColor');
      await page.getByRole('button', { name: 'Dark' }).click();
      await expect.poll(background).toBe('rgb(15, 18, 22)');

      await show(page, withBreaches(0, 0));
      await textOf(page, '#cause').toBe('Money was conserved');
      expect(await page.locator('#tile-memory').count()).toBe(0);
    });
  });
});

it('shows the saved runs of releases 0.1.0 and 0.2.0', async () => {
  const saved = (path: string) =>
    readStoredReport(fileURLToPath(new URL(`../../testing/releases/${path}`, import.meta.url)));
  await viewing(saved('0.1.0/kept/ledger/20261218T165838Z-3'), async (page) => {
    await textOf(page, '#cause, #rule').toMatch(
      /acc2 has causality id 7 twice.*ledger.causality-unique/,
    );
    await textOf(page, '.operations').toMatch(/#17.*#19/);
    await show(page, saved('0.2.0/kept/bank/20261226T062335Z-1'));
    await textOf(page, '#data-rows').toContain('bank(1)');
    await show(page, saved('0.2.0/kept/ledger/20261226T062338Z-2'));
    await openTab(page, 'Timeline');
    await textOf(page, '#money').toContain('4 reads of the total balance');
    await openTab(page, 'Checks');
    await textOf(page, '#checks').toContain('not recorded');
  });
});
