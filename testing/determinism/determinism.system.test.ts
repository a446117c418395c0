import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { bundleForBrowser } from '../../reports/html/browser-script.ts';
import { drain } from '../../runner/run/drain.ts';
import { withPage } from '../programs/browser.ts';
import { shortLedger } from './determinism.ts';

const SEED = '20220222';

test('the same seed gives the same trace in a browser', async () => {
  const entry = fileURLToPath(new URL('./determinism.ts', import.meta.url));
  const script = await bundleForBrowser(entry);
  const there = await withPage(async (page) => {
    await page.addScriptTag({ content: script });
    return page.evaluate(`wavetank.shortLedger('${SEED}')`);
  });
  expect(there).toEqual(await shortLedger(SEED, drain));
});
