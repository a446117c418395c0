/**
 * `npm run bench:operations -- <folder of a long run>`: opens 100,000 operations in the tab
 * Operations of its page, and measures how long each kind of search takes until its list is drawn.
 * A shorter history is repeated.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { median } from 'simple-statistics';
import type { Op } from '../../checker/history.ts';
import { shortened } from '../../reports/drawing/operations/excerpt.ts';
import { readHistory } from '../../runner/store/history-files.ts';
import { withPage } from '../../testing/programs/browser.ts';
import { cpuClockOf } from './page-cpu.ts';

const OPERATIONS = 100_000;
const ROUNDS = 5;
const SEARCHES = [
  '#47800',
  'acc7',
  'client 12',
  'start_ts 6199705601',
  '0:41:11',
  'timeout',
  '478',
];

/** Runs in the page: types a search, and gives the time until the frame after its rendering. */
const timeOf = (search: string): string => `new Promise((resolve) => {
  const field = document.querySelector('#history input[type=search]');
  const began = performance.now();
  field.value = ${JSON.stringify(search)};
  field.dispatchEvent(new Event('input'));
  requestAnimationFrame(() => setTimeout(() => resolve(performance.now() - began)));
})`;

const [folder] = process.argv.slice(2);
if (folder === undefined)
  throw new Error('usage: npm run bench:operations -- <folder of a long run>');
const history: Op[] = [];
for await (const op of readHistory(folder)) history.push(shortened(op));
const lines = Array.from(
  { length: OPERATIONS },
  (_, index) => `${JSON.stringify({ ...history[index % history.length], index })}\n`,
);
const file = { name: 'history.ndjson.gz', mimeType: '', buffer: gzipSync(lines.join('')) };
await withPage(async (page) => {
  await page.goto(`${pathToFileURL(join(folder, 'report.html')).href}#operations`);
  await page.locator('.operation').first().waitFor();
  await page.locator('input[type=file]').setInputFiles(file);
  await page.getByText(/operations from \d+ files?:/).waitFor({ timeout: 300_000 });
  process.stdout.write(`${await page.locator('#operations-found').textContent()}\n`);
  const cpuClock = await cpuClockOf(page);
  const searches = SEARCHES.map((words) => ({ words, wall: [] as number[], cpu: [] as number[] }));
  for (let round = 0; round < ROUNDS; round++) {
    for (const { words, wall, cpu } of searches) {
      const before = await cpuClock();
      wall.push(await page.evaluate<number>(timeOf(words)));
      cpu.push((await cpuClock()) - before);
    }
  }
  for (const { words, wall, cpu } of searches) {
    const times = `${Math.round(median(wall))} ms, with ${Math.round(median(cpu))} ms of CPU`;
    process.stdout.write(`${words}: ${times}\n`);
  }
});
