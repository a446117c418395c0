import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { drain } from '../../runner/run/drain.ts';
import { type RunOptions, resolveOptions } from '../../runner/settings/options.ts';
import { attempt } from '../../runner/simulation/attempt.ts';
import { withPage } from '../../testing/programs/browser.ts';
import { sampleReport } from '../../testing/samples/sample-report.ts';
import { buildPage } from '../../tools/build/build-page.ts';
import type { AttemptResult } from '../model/attempt.ts';
import { renderHtml } from './html.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-rerun-'));
afterAll(() => rmSync(folder, { recursive: true }));

const KILL = { nemesis: 'random_kill', fault: 'kill' as const, target: 'tikv-0', parameters: {} };
const PLAN = { faults: [{ ...KILL, atUs: SECOND_US / 5, untilUs: SECOND_US / 2 }] };
const OPTIONS: RunOptions = {
  ...resolveOptions(
    'ledger',
    { preset: 'hot', accounts: 3, concurrency: 2, transfersPerSecond: 10, runTimeUs: SECOND_US },
    () => '7',
  ),
  plan: PLAN,
};

/** The result of the run on Node, with or without the kill. */
function onNode(without: readonly number[]): Promise<AttemptResult> {
  return attempt({ options: OPTIONS, without, untilUs: 3600 * SECOND_US }, drain, () => {});
}

test('the report page repeats its run with the same trace, and again without a fault', async () => {
  const [all, none] = [await onNode([]), await onNode([0])];
  expect(none.hash).not.toBe(all.hash);
  const sample = sampleReport({ verdict: 'invalid' });
  const summary = { ...sample.summary, hash: all.hash, simulatedSeconds: all.simulatedUs / 1e6 };
  const report = { ...sample, summary, options: OPTIONS, plan: PLAN.faults };
  const path = join(folder, 'report.html');
  writeFileSync(path, renderHtml(report, await buildPage()));
  const shown = await withPage(async (page) => {
    page.setDefaultTimeout(200_000);
    await page.goto(`${pathToFileURL(path).href}#rerun`);
    await page.click('#rerun button');
    await page.waitForSelector('#rerun li');
    await page.uncheck('#rerun input');
    await page.click('#rerun button');
    const second = page.locator('#rerun li').nth(1);
    await second.waitFor();
    const [first] = await page.locator('#rerun li').allTextContents();
    return [first, await second.getAttribute('data-hash')];
  });
  expect(shown).toEqual([
    expect.stringContaining('with all faults, identical to the original run'),
    none.hash,
  ]);
});
