import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import axe from 'axe-core';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import { MEMORY_OPERATORS } from '../../checker/contract/operators.ts';
import { inEachTab } from '../../testing/programs/open-tab.ts';
import { shareBrowser } from '../../testing/programs/shared-browser.ts';
import { SAMPLE_ROWS, SAMPLE_WAIT, sampleFailure } from '../../testing/samples/sample-failure.ts';
import { sampleReport } from '../../testing/samples/sample-report.ts';
import { sampleReproduction } from '../../testing/samples/sample-reproduction.ts';
import { buildPage } from '../../tools/build/build-page.ts';
import type { RunReport } from '../model/run-report.ts';
import { comparisonOf } from '../wording/base-answer.ts';
import { renderHtml } from './html.ts';
import { renderReproductionHtml } from './reproduction-html.ts';

const withPage = shareBrowser();

/** Accessibility violations that axe finds, each with its first element. Runs in the browser. */
const FINDINGS = `axe.run({ resultTypes: ['violations'] }).then(({ violations }) =>
  violations.map(({ id, nodes: [node] }) => id + ': ' + node.html.slice(0, 200)))`;

/** The tables whose box scrolls vertically, and so could end in the middle of a row. */
const CUT_TABLES = `[...document.querySelectorAll('.scroll:has(table)')]
  .filter((box) => box.scrollHeight > box.clientHeight + 1).map((box) => box.ariaLabel)`;

let folder = '';

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'wavetank-access-'));
  const template = await buildPage();
  const valid = sampleReport({ verdict: 'valid', hours: 0.2 });
  writeFileSync(join(folder, 'failure.html'), renderHtml(fullReport(), template));
  writeFileSync(join(folder, 'valid.html'), renderHtml(valid, template));
  writeFileSync(join(folder, 'findings.html'), renderHtml(withFindings(valid), template));
  const comparison = renderReproductionHtml(sampleReproduction(), await buildPage('reproduction'));
  writeFileSync(join(folder, 'reproduction.html'), comparison);
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A report with every kind of evidence, and with the long texts of real runs. */
function fullReport(): RunReport {
  const { summary, memory, ...rest } = sampleFailure({ rows: SAMPLE_ROWS, wait: SAMPLE_WAIT });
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

/** A report with findings of each standing, and every operator in its matrix. */
function withFindings(report: RunReport): RunReport {
  const statement = { sql: 'SELECT a FROM t ORDER BY a', quotaBytes: 4096 };
  const unknown: ContractFinding = {
    signature: 'hang: sortexec.SortExec.Close',
    parts: { kind: 'hang', symptom: 'sortexec.SortExec.Close' },
    name: 'hang',
    kind: 'hang',
    rule: 'quota.ends',
    count: 3,
    firstAtUs: 0,
    isExpected: false,
    expected: 'an end',
    observed: 'no end',
    ...statement,
    scenario: { setup: [], settings: [], past: [], protocol: 'cursor', ...statement },
  };
  const known = { ...unknown, name: 'known', knownDefect: { description: 'It hangs.', issue: 7 } };
  const facts = { count: 100, firstAtUs: 0, signatures: [unknown.signature] };
  const matrix = MEMORY_OPERATORS.flatMap((operator) =>
    (['quota', 'KILL', 'full storage'] as const).flatMap((event) =>
      ['completed', 'cancelled', 'hung'].map((ending) => ({ operator, event, ending, ...facts })),
    ),
  );
  const origin = { version: 'TiDB v8.5.0', build: '', quotedFolder: 'run', command: '' };
  const accepted = { ...unknown, name: 'accepted', signature: 'hang: old.Frame', isExpected: true };
  const rates = { build: { failed: 5, of: 5 }, base: { failed: 0, of: 20 } };
  const label = {
    name: 'regression',
    fails: true,
    repeatedBy: 'script',
    reason: '5 of 5',
    ...rates,
  } as const;
  const regression = { ...unknown, name: 'regression', signature: 'hang: new.Frame', label };
  const findings = [accepted, unknown, { ...known, signature: 'hang: other.Frame' }, regression];
  return {
    ...report,
    contract: { findings, matrix, unreachedOperators: [], notExamined: [], origin },
  };
}

function on<T>(name: string, options: BrowserContextOptions, use: (page: Page) => Promise<T>) {
  return withPage(async (page) => {
    await page.goto(pathToFileURL(join(folder, `${name}.html`)).href);
    await page.locator('#cause').waitFor();
    return use(page);
  }, options);
}

describe.each(['failure', 'valid', 'findings', 'reproduction'])('the page %s.html', (name) => {
  it('has no axe violation and no cut table in any tab, also dark on a phone', async () => {
    await on(name, {}, async (page) => {
      await page.evaluate(axe.source);
      for (const [colorScheme, width] of [
        ['light', 1280],
        ['dark', 390],
      ] as const) {
        await page.emulateMedia({ colorScheme });
        await page.setViewportSize({ width, height: 844 });
        await inEachTab(page, async (tab) => {
          const pageWidth = () => page.evaluate('document.documentElement.scrollWidth');
          await expect.poll(pageWidth, { message: tab }).toBe(width);
          expect(await page.evaluate(FINDINGS), `${tab}, ${colorScheme}`).toEqual([]);
          expect(await page.evaluate(CUT_TABLES), tab).toEqual([]);
        });
      }
    });
  });
});

it('regressions lead, accepted findings are folded, and the matrix fits a screen', async () => {
  await on('findings', { viewport: { width: 1280, height: 900 } }, async (page) => {
    expect(await page.locator('.findings-table tbody tr:visible').allTextContents()).toEqual([
      expect.stringMatching(/^1.*new\.Frame.*regression$/),
      expect.stringMatching(/^2.*SortExec.*with ORDER BY, read through a cursor.*not compared$/),
      expect.stringMatching(/^3.*other\.Frame.*not compared, known: issue 7$/),
    ]);
    expect(await page.locator('#accepted > summary').textContent()).toContain('1 expected');
    await page.getByRole('link', { name: /^See all \d+ operators/ }).click();
    expect((await page.locator('#coverage').boundingBox())?.height).toBeLessThan(900);
    expect(await page.locator('.matrix tbody tr').count()).toBe(MEMORY_OPERATORS.length);
  });
});

it('a run with a regression opens with that answer, and then states its failure', async () => {
  const report = sampleFailure();
  const builds = { build: { path: 'new', commit: 'aaa' }, base: { path: 'old', commit: 'bbb' } };
  const rates = { build: { failed: 5, of: 5 }, base: { failed: 0, of: 5 } };
  const label = { fails: true, repeatedBy: 'script', reason: '', ...rates } as const;
  const labels = [
    { ...label, name: 'regression' },
    { ...label, name: 'inherited', fails: false },
  ] as const;
  const summary = { ...report.summary, base: comparisonOf(builds, labels, false) };
  writeFileSync(join(folder, 'base.html'), renderHtml({ ...report, summary }, await buildPage()));
  await on('base', {}, async (page) => {
    expect(await page.locator('h1').textContent()).toBe('1 regression against bbb');
    expect(await page.locator('#base').textContent()).toBe('1 finding is inherited.');
    expect(await page.locator('.context .symptom').count()).toBeGreaterThan(0);
    expect(await page.locator('.context').textContent()).toContain('commit aaa, against the base');
  });
});
