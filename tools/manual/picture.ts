/** `npm run docs:picture`: takes the README's screenshot from the report of a default run. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { packageRoot } from '../../reports/template.ts';
import { SILENT } from '../../runner/run/progress.ts';
import { run } from '../../runner/run/run.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { withPage } from '../../testing/browser.ts';

const SIZE = { width: 1280, height: 900 };
/** Leaves the verdict, the faults and the memory chart. The commands contain local paths. */
const CROP = `
  #page > :not(header, #timeline, #memory), #timeline .readout ~ *, #timeline .readout, .worst {
    display: none;
  }`;
const MARGIN = 16;

const out = mkdtempSync(join(tmpdir(), 'wavetank-picture-'));
try {
  const options = resolveOptions('ledger', {}, () => '1');
  const { summary } = await run({ options, out, progress: SILENT, stopping: () => false });
  await withPage(
    async (page) => {
      await page.goto(pathToFileURL(summary.report).href);
      await page.addStyleTag({ content: CROP });
      const last = await page.locator('#memory').boundingBox();
      if (last === null) throw new Error('the report has no memory section');
      const clip = { x: 0, y: 0, width: SIZE.width, height: last.y + last.height + MARGIN };
      const path = join(packageRoot(), 'docs', 'report.png');
      await page.screenshot({ path, clip, fullPage: true });
    },
    { viewport: SIZE, colorScheme: 'light' },
  );
} finally {
  rmSync(out, { recursive: true });
}
