/** `npm run docs:picture`: takes the README's screenshot from the report of a default run. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { formatPlace } from '../../reports/moment-link.ts';
import { packageRoot } from '../../reports/template.ts';
import { SILENT } from '../../runner/run/progress.ts';
import { run } from '../../runner/run/run.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { withPage } from '../../testing/browser.ts';

/** The first screen: the verdict, the two results and the faults. */
const SIZE = { width: 1280, height: 786 };

const out = mkdtempSync(join(tmpdir(), 'wavetank-picture-'));
try {
  const options = resolveOptions('ledger', {}, () => '1');
  const { summary, memory } = await run({ options, out, progress: SILENT, stopping: () => false });
  // The cursor is on a spill, so that the side panel has something to show.
  const spills = memory?.actions.filter(({ action }) => action === 'spill') ?? [];
  const link = formatPlace({ moment: spills[spills.length >> 1] });
  await withPage(
    async (page) => {
      await page.goto(pathToFileURL(summary.report).href + link);
      await page.locator('#memory canvas').waitFor();
      await page.screenshot({ path: join(packageRoot(), 'docs', 'images', 'report.png') });
    },
    { viewport: SIZE, colorScheme: 'light' },
  );
} finally {
  rmSync(out, { recursive: true });
}
