/** `npm run bench:report -- <report.html>`: the size of a page, and its time to open. */
import { statSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { startBrowser } from '../../testing/programs/browser.ts';

const ROUNDS = 5;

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
  const devTools = await context.newCDPSession(page);
  await devTools.send('Performance.enable', { timeDomain: 'threadTicks' });
  await page.addInitScript(WHEN_DRAWN);
  await page.goto(pathToFileURL(path).href);
  const wallMs = await page.evaluate<number>('window.drawn');
  const { metrics } = await devTools.send('Performance.getMetrics');
  await context.close();
  return {
    wallMs,
    cpuMs: 1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? NaN),
  };
}

const [, , path] = process.argv;
if (path === undefined) throw new Error('usage: npm run bench:report -- <report.html>');
process.stdout.write(`${path}: ${(statSync(path).size / 1e6).toFixed(2)} MB\n`);
const browser = await startBrowser();
try {
  for (let round = 0; round < ROUNDS; round++) {
    const { wallMs, cpuMs } = await open(browser, path);
    process.stdout.write(
      `drawn after ${Math.round(wallMs)} ms, with ${Math.round(cpuMs)} ms of CPU\n`,
    );
  }
} finally {
  await browser.close();
}
