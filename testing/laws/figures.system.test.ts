import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import fc from 'fast-check';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { renderHtml } from '../../reports/html/html.ts';
import type { ResultCounters } from '../../reports/model/result-counters.ts';
import { resultLines } from '../../reports/text/result-text.ts';
import { wavetankIn } from '../commands/command-line.ts';
import { temporaryFolder } from '../commands/temporary-folder.ts';
import { inEachTab, openTab } from '../programs/open-tab.ts';
import { shareBrowser } from '../programs/shared-browser.ts';
import { scriptedSoak } from '../samples/scenario-soak.ts';
import { COUNTERS, reportWith } from './generated-figures.ts';
import { overSeeds, type ReadFigures, readBreachesCell, readFigures } from './read-figures.ts';

const withPage = shareBrowser();

const CONFIG = `scenarios:
  one: { case: ledger, runs: 2 }
  two: { case: ledger, runs: 1 }
`;

function printedBy(counters: ResultCounters): ReadFigures {
  return readFigures(resultLines(reportWith(counters), { colour: false, verbose: true }));
}

function visibleText(page: Page): Promise<string> {
  // biome-ignore lint/performance/useDomNodeTextContent: a reader sees only the open tab.
  return page.locator('body').innerText();
}

/** The text of all tabs. A line of the table of scenarios is a result of its own, so it is left out. */
async function textOfTabs(page: Page, path: string): Promise<string> {
  await page.goto(pathToFileURL(path).href);
  await page.addStyleTag({ content: '#scenarios { display: none }' });
  const texts: string[] = [];
  await inEachTab(page, async () => {
    texts.push(await visibleText(page));
  });
  return texts.join('\n');
}

test('all tabs of a run state the figures of its terminal', async () => {
  const path = join(temporaryFolder(), 'report.html');
  await withPage(async (page) => {
    const property = fc.asyncProperty(COUNTERS, async (counters) => {
      writeFileSync(path, renderHtml(reportWith(counters)));
      expect(readFigures(await textOfTabs(page, path))).toEqual(printedBy(counters));
    });
    await fc.assert(property, { seed: 154, numRuns: 6, endOnFailure: true });
  });
});

/** Returns the figures that its seeds print, added up. */
async function saveNight(project: string, night: number, seeds: readonly ResultCounters[]) {
  const left = [...seeds];
  const folder = join(project, 'store/soak', `night-${night}`);
  await scriptedSoak({
    project,
    config: CONFIG,
    flags: { folder, seeds: `${night}000..` },
    resultOf: () => ({ counters: left.pop() as ResultCounters }),
  });
  return { folder, figures: overSeeds(seeds.map(printedBy)) };
}

async function expectSoakPage(page: Page, folder: string, figures: ReadFigures): Promise<void> {
  expect(readFigures(await textOfTabs(page, join(folder, 'report.html')))).toEqual(figures);
  const cells = await page.locator('#scenarios td.breaches').allTextContents();
  expect(cells).toHaveLength(2);
  expect(cells.map(readBreachesCell).reduce((a, b) => a + b)).toBe(figures.breaches ?? 0);
}

function failedShare({ breaches, cancelled = 0, panicked = 0 }: ReadFigures): string | undefined {
  return breaches
    ? `${Number(((100 * (cancelled + panicked)) / breaches).toFixed(1))} %`
    : undefined;
}

test('so do the pages of two nights, their index and their comparison', async () => {
  const night = fc.array(COUNTERS, { minLength: 3, maxLength: 3 });
  await withPage(async (page) => {
    const property = fc.asyncProperty(night, night, async (first, second) => {
      const project = temporaryFolder();
      const nights = [await saveNight(project, 1, first), await saveNight(project, 2, second)];
      for (const { folder, figures } of nights) await expectSoakPage(page, folder, figures);

      const folders = nights.map(({ folder }) => folder);
      const { stdout } = await wavetankIn(project, 'report', ...folders, '--no-open', '--verbose');
      const line = /^statements over their quota that failed.*?(?=^\S)/ms.exec(stdout)?.[0] ?? '';
      if (!line.includes('over what both have run'))
        for (const { figures } of nights) expect(line).toContain(failedShare(figures) ?? '');

      await page.goto(pathToFileURL(join(project, 'store/index.html')).href);
      expect(await page.locator('.night-grid thead th').count()).toBe(2);
      await openTab(page, 'Soaks');
      const listed = await page.locator('details.soak dl').allTextContents();
      const inIndex = listed.map((text) => readFigures(text.replace(/(?<=[a-z])(?=\d|✓)/g, ' ')));
      expect(inIndex.map(({ breaches }) => breaches).reverse()).toEqual(
        nights.map(({ figures }) => figures.breaches),
      );
      await openTab(page, 'Runs');
      await page.locator('#comparisons a').first().click();
      readFigures(await visibleText(page));
      await page.getByRole('link', { name: 'all results' }).click();
      expect(page.url()).toMatch(/index\.html$/);
    });
    await fc.assert(property, { seed: 154, numRuns: 3, endOnFailure: true });
  });
});
