import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import axe from 'axe-core';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sampleReport } from '../testing/samples/sample-report.ts';
import { shareBrowser } from '../testing/shared-browser.ts';
import { buildPage } from '../tools/build/build-page.ts';
import { renderHtml } from './html.ts';
import type { RunReport } from './model/run-report.ts';

const withPage = shareBrowser();

/** Accessibility violations that axe finds, each with its first element. Runs in the browser. */
const FINDINGS = `axe.run().then(({ violations }) =>
  violations.map(({ id, nodes: [node] }) => id + ': ' + node.html.slice(0, 200)))`;

let folder = '';
let url = '';

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'wavetank-access-'));
  const path = join(folder, 'report.html');
  writeFileSync(path, renderHtml(fullReport(), await buildPage()));
  url = pathToFileURL(path).href;
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A report with every kind of evidence, and with the long texts of real runs. */
function fullReport(): RunReport {
  const { summary, memory, ...rest } = sampleReport({ verdict: 'invalid' });
  const row = 'ledger_accounts(acc641, 1247548560435413657)';
  const step = {
    who: '#7, client 3',
    node: 'tidb-0',
    atUs: 1e6,
    untilUs: 2e6,
    failed: true,
    sql: `SELECT ${'balance, '.repeat(40)}id FROM ledger_accounts`,
    answer: 'Lost connection',
    requests: [{ atUs: 1.5e6, store: 'tikv-1', text: `committed ${row}`, sign: 'commit' as const }],
    data: [{ row: 'balance=100', lockedBy: '#7, client 3' }],
  };
  const plan = { columns: ['id', 'operator info'], rows: [['└─Sort_2', 'test.a.b, '.repeat(40)]] };
  const answers = ['(6029, 6078, 0, 27712591355674938406256)', '(6049, 0)'] as const;
  return {
    ...rest,
    summary: { ...summary, runDir: `/${'home/somebody/'.repeat(8)}store` },
    ...(memory?.worst && {
      memory: { ...memory, worst: { ...memory.worst, isCulprit: true, answers } },
    }),
    retraced: { ops: [7], rows: [row], steps: [step], plan },
  };
}

function onReport<T>(options: BrowserContextOptions, use: (page: Page) => Promise<T>): Promise<T> {
  return withPage(async (page) => {
    await page.goto(url);
    await page.locator('canvas').nth(1).waitFor();
    return use(page);
  }, options);
}

describe('the report page', () => {
  it.each(['light', 'dark'] as const)('has no axe violations in %s mode', async (colorScheme) => {
    const findings = await onReport({ colorScheme }, async (page) => {
      await page.evaluate(axe.source);
      return page.evaluate<string[]>(FINDINGS);
    });
    expect(findings).toEqual([]);
  });

  it('fits a phone screen without horizontal scrolling', async () => {
    const width = await onReport({ viewport: { width: 390, height: 844 } }, (page) =>
      page.evaluate<number>('document.documentElement.scrollWidth'),
    );
    expect(width).toBe(390);
  });

  it('prints on at most three pages', async () => {
    const pdf = await onReport({}, (page) => page.pdf({ format: 'A4' }));
    const pages = pdf.toString('latin1').match(/\/Type\s*\/Page\b/g) ?? [];
    expect(pages.length).toBeGreaterThan(0);
    expect(pages.length).toBeLessThanOrEqual(3);
  });
});
