import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import axe from 'axe-core';
import type { Page } from 'playwright-core';
import { afterAll, expect, test } from 'vitest';
import type { ResultComparison } from '../../reports/model/comparison.ts';
import { KNOWN_ISSUE } from '../../reports/wording/panics.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { inEachTab, openTab } from '../../testing/programs/open-tab.ts';
import { shareBrowser } from '../../testing/programs/shared-browser.ts';
import { measuredSeeds } from '../../testing/samples/sample-measured.ts';
import { saveNight } from '../../testing/samples/saved-night.ts';

const withPage = shareBrowser();
const home = mkdtempSync(join(tmpdir(), 'wavetank-comparison-'));
afterAll(() => rmSync(home, { recursive: true }));

const HOSTILE = '<img src=x onerror=alert(1)>';
const LOOKS = [
  { viewport: { width: 1280, height: 800 }, colorScheme: 'light' },
  { viewport: { width: 390, height: 800 }, colorScheme: 'dark' },
] as const;

/** The page fits its width, has made no markup of a name, and passes the accessibility checks. */
async function expectSound(page: Page): Promise<void> {
  expect(await page.evaluate('document.documentElement.scrollWidth <= innerWidth')).toBe(true);
  expect(await page.locator('img').count()).toBe(0);
  await page.evaluate(axe.source);
  const findings = 'axe.run().then(({ violations }) => violations.map(({ id }) => id))';
  expect(await page.evaluate(findings)).toEqual([]);
}

test('the index marks a worse night, and links to its comparison', async () => {
  const out = join(home, 'nights');
  for (const day of [1, 2, 3]) {
    const { folder } = saveNight(out, day, measuredSeeds(100 * day, 20, { downtime: day ** 2 }));
    const record = JSON.parse(readFileSync(join(folder, 'soak.json'), 'utf8'));
    const versions = { ...record.versions, commit: `${HOSTILE}${day}` };
    writeFileSync(join(folder, 'soak.json'), JSON.stringify({ ...record, versions }));
  }
  await wavetankIn(home, 'report', 'nights', '--no-open');
  for (const look of LOOKS) {
    await withPage(async (page) => {
      await page.goto(pathToFileURL(join(out, 'index.html')).href);
      expect(await page.locator('#changed-figures').textContent()).toContain('worse than 46.4 s');
      await inEachTab(page, () => expectSound(page));
      await openTab(page, 'Trend');
      const marked = page.locator('.worse-night').first();
      expect(await marked.textContent()).toContain('2026-11-03 (ledger-3, commit <img src');
      expect(await page.locator('.small-charts figure').count()).toBe(6);
      expect(await page.locator('.small-charts path').count()).toBe(2);
      await marked.locator('a').click();
      expect(await page.locator('#cause').textContent()).toBe(
        'From A to B: the figure "mean downtime when a server fails" is worse',
      );
      expect(await page.locator('#setup').textContent()).toContain(`${HOSTILE}3`);
      await inEachTab(page, () => expectSound(page));
    }, look);
  }
});

test('the run that a cancellation names ends with the comparison of the two', async () => {
  const small = ['--scale=1/4096', '--accounts=400', '--transfers-per-second=4', '--seed=1'];
  const flags = [...small, '--ledger-age=30s', '--run-time=3m', '--nemesis=none', '--no-config'];
  const commandFor = (purpose: string, { stdout }: { readonly stdout: string }): string[] =>
    (/wavetank (.*)/.exec(stdout.split(purpose)[1] ?? '')?.[1] ?? '').split(' ');
  const fixed = await wavetankIn(home, 'run', 'ledger', ...flags, '--verbose');
  const panicked = await wavetankIn(home, ...commandFor(KNOWN_ISSUE.onItsVersion, fixed));
  const compare = commandFor(KNOWN_ISSUE.withFixed, panicked);
  const { stdout } = await wavetankIn(home, ...compare, '--json');
  const { setup, failures, page: path = '' } = JSON.parse(stdout) as ResultComparison;
  expect(setup[0]).toMatchObject({ name: 'version', b: 'simulated TiDB v8.5.0' });
  expect(failures).toMatchObject([{ change: 'disappeared', check: 'quota.no-panic' }]);
  for (const look of LOOKS) {
    await withPage(async (page) => {
      await page.goto(pathToFileURL(join(home, path)).href);
      await page.waitForSelector('canvas');
      const [ofA, ofB] = await page.locator('.legend').allTextContents();
      expect(ofA).toMatch(/^A: Peak memory of the query that sums all balances.*panic/s);
      expect(ofB).toMatch(/^B: Peak memory of the query that sums all balances.*cancel/s);
      expect(ofB).not.toContain('panic');
      await inEachTab(page, () => expectSound(page));
    }, look);
  }
});
