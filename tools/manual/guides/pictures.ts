import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { packageRoot } from '../../../package-root.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import { withPage } from '../../../testing/browser.ts';
import { PROGRAM } from '../../../testing/program.ts';
import { readPage } from '../pages.ts';
import type { Followed } from './follow.ts';

interface Picture {
  /** In `docs/images/`. */
  readonly file: string;
  /** The picture is of the report of the guide's command that matches. */
  readonly command: RegExp;
  /** From the top of the page; pixels. */
  readonly height: number;
}

const WIDTH = 1200;

const PICTURES: readonly Picture[] = [
  { file: 'ledger.webp', command: /run ledger --run-time 6h/, height: 760 },
  { file: 'panic.webp', command: /run ledger .*v5\.5\.0-nightly/, height: 760 },
  { file: 'soak.webp', command: /soak bank .*--bug/, height: 586 },
  { file: 'failure.webp', command: /run bank .*--bug/, height: 900 },
  { file: 'shrunk.webp', command: /wavetank shrink/, height: 900 },
  { file: 'application.webp', command: /vitest run/, height: 900 },
  { file: 'real-server.webp', command: /run ledger .*mariadb\.yaml/s, height: 760 },
];

/** The session panic after hours. No guide has its command, which cannot be shortened. */
const README_PICTURE: Picture = {
  file: 'memory-growth.webp',
  command: /^npx wavetank (run ledger .*v5\.5\.0-nightly.*)$/m,
  height: 760,
};

/** A third of the size of a PNG, and text stays sharp. */
const FORMAT = { format: 'webp', quality: 80 } as const;

/** Takes the screenshot of a command that has just run in `folder`, if it has one. */
export async function takePicture({ step, output }: Followed, folder: string): Promise<void> {
  const picture = PICTURES.find(({ command }) => command.test(step.command));
  const [, report] = /^report: (\S+)$/im.exec(output) ?? [];
  if (picture !== undefined && report !== undefined)
    await capture(resolve(folder, report), picture);
}

/** Runs the command that the README gives for its picture. The run stays in `store/`. */
export async function takeReadmePicture(): Promise<void> {
  const [, words] = README_PICTURE.command.exec(readPage('README.md').text) ?? [];
  if (words === undefined) throw new Error('the README lacks the command of its picture');
  const cwd = packageRoot();
  const args = [PROGRAM, ...words.split(' '), '--no-config', '--json'];
  const { stdout } = await execa(process.execPath, args, { cwd, reject: false, stderr: 'inherit' });
  const { check, report }: RunSummary = JSON.parse(stdout);
  if (check !== 'quota.no-panic') throw new Error(`the run did not end in a panic: see ${report}`);
  await capture(resolve(cwd, report), README_PICTURE);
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
