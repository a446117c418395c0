import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { packageRoot } from '../../../package-root.ts';
import { withPage } from '../../../testing/programs/browser.ts';
import type { Followed } from './follow.ts';

interface Picture {
  /** In `docs/images/`. */
  readonly file: string;
  /** The picture is of the report of the guide's command that matches. */
  readonly command: RegExp;
  /** From the top of the page; pixels. */
  readonly height: number;
}

const WIDTH = 1280;

const PICTURES: readonly Picture[] = [
  { file: 'ledger.webp', command: /small-ledger --seed 1$/, height: 800 },
  { file: 'scenarios.webp', command: /^npx wavetank soak$/, height: 720 },
  { file: 'comparison.webp', command: /wavetank report \$\(/, height: 760 },
  { file: 'soak.webp', command: /soak bank .*--bug/, height: 680 },
  { file: 'failure.webp', command: /run bank .*--bug/, height: 900 },
  { file: 'shrunk.webp', command: /^npx wavetank shrink$/, height: 900 },
  { file: 'application.webp', command: /vitest run/, height: 900 },
  { file: 'real-server.webp', command: /run ledger .*mariadb\.yaml/s, height: 620 },
];

/** A third of the size of a PNG, and text stays sharp. */
const FORMAT = { format: 'webp', quality: 80 } as const;

/** Takes the screenshot of a command that has just run in `folder`, if it has one. */
export async function takePicture({ step, output }: Followed, folder: string): Promise<void> {
  const picture = PICTURES.find(({ command }) => command.test(step.command));
  const [, report] = /^report: (\S+)$/im.exec(output) ?? [];
  if (picture !== undefined && report !== undefined)
    await capture(resolve(folder, report), picture);
}

async function capture(report: string, picture: Picture): Promise<void> {
  await withPage(
    async (page) => {
      await page.goto(pathToFileURL(report).href);
      await page.locator('h1').first().waitFor();
      // Charts are drawn when the browser is idle.
      await page.evaluate('new Promise((go) => setTimeout(() => requestIdleCallback(go), 1000))');
      const browser = await page.context().newCDPSession(page);
      const { data } = await browser.send('Page.captureScreenshot', FORMAT);
      writeFileSync(join(packageRoot(), 'docs', 'images', picture.file), data, 'base64');
    },
    { viewport: { width: WIDTH, height: picture.height }, colorScheme: 'light' },
  );
}
