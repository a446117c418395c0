import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { packageRoot } from '../../reports/template.ts';
import { SILENT } from '../../runner/run/progress.ts';
import { run } from '../../runner/run/run.ts';
import { SECOND_US } from '../../runner/settings/duration.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { withPage } from '../../testing/browser.ts';

/** The first run of the README: transfers overwrite each other. */
const SETTINGS = { runTimeUs: 10 * SECOND_US, bugs: ['txn.pointGetSkipsLock'] } as const;
const SIZE = { width: 1280, height: 900 };
/** First text below the cause and its evidence; commands with paths of the machine follow. */
const BELOW = 'Run it again';

/** `npm run docs:picture`: runs it and photographs the cause in its report. */
const out = mkdtempSync(join(tmpdir(), 'wavetank-picture-'));
try {
  const options = resolveOptions('bank', SETTINGS, () => '1');
  const { summary } = await run({ options, out, progress: SILENT, stopping: () => false });
  await withPage(
    async (page) => {
      await page.goto(pathToFileURL(summary.report).href);
      const below = await page.getByText(BELOW).first().boundingBox();
      if (below === null) throw new Error(`the report does not say "${BELOW}"`);
      const clip = { x: 0, y: 0, width: SIZE.width, height: below.y - 8 };
      await page.screenshot({ path: join(packageRoot(), 'docs', 'report.png'), clip });
    },
    { viewport: SIZE, colorScheme: 'light' },
  );
} finally {
  rmSync(out, { recursive: true });
}
