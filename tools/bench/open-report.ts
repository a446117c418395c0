/**
 * `npm run bench:report -- <page>…`: the size of each page, and the median time until its first
 * screen is drawn. Several pages are opened in turn, so that a busy machine slows them alike.
 */
import { statSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { median } from 'simple-statistics';
import { startBrowser } from '../../testing/programs/browser.ts';
import { cpuClockOf } from './page-cpu.ts';

const ROUNDS = 9;

/** Runs in the page: gives the time of the first frame with the headline and all charts. */
const WHEN_DRAWN = `window.drawn = new Promise((resolve) => {
  const look = () => {
    const [charts, drawn] = ['.chart', '.chart canvas'].map((s) => document.querySelectorAll(s));
    if (!document.querySelector('h1') || drawn.length < charts.length) requestAnimationFrame(look);
    else requestAnimationFrame(() => resolve(performance.now()));
  };
  look();
})`;

/** Opens the page with an empty cache. The CPU time is that of the page's main thread. */
async function open(browser: Browser, path: string): Promise<{ wallMs: number; cpuMs: number }> {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
  const page = await context.newPage();
  const cpuClock = await cpuClockOf(page);
  await page.addInitScript(WHEN_DRAWN);
  await page.goto(pathToFileURL(path).href);
  const wallMs = await page.evaluate<number>('window.drawn');
  const cpuMs = await cpuClock();
  await context.close();
  return { wallMs, cpuMs };
}

const paths = process.argv.slice(2);
if (paths.length === 0) throw new Error('usage: npm run bench:report -- <page>…');
const pages = paths.map((path) => ({ path, wall: [] as number[], cpu: [] as number[] }));
const browser = await startBrowser();
try {
  for (let round = 0; round < ROUNDS; round++) {
    for (const { path, wall, cpu } of pages) {
      const { wallMs, cpuMs } = await open(browser, path);
      wall.push(wallMs);
      cpu.push(cpuMs);
    }
  }
} finally {
  await browser.close();
}
for (const { path, wall, cpu } of pages) {
  const size = `${(statSync(path).size / 1e6).toFixed(2)} MB`;
  const times = `${Math.round(median(wall))} ms, with ${Math.round(median(cpu))} ms of CPU`;
  process.stdout.write(`${path}: ${size}, drawn after ${times}\n`);
}
