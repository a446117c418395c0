import type { Browser } from 'playwright-core';
import { afterAll } from 'vitest';
import { startBrowser, type withPage } from './browser.ts';

/**
 * Shares one browser among the tests of a file; each gets a page with an empty profile. Call it at
 * the top of the file.
 */
export function shareBrowser(): typeof withPage {
  let started: Promise<Browser> | undefined;
  afterAll(async () => (await started)?.close());
  return async (use, options) => {
    started ??= startBrowser();
    const context = await (await started).newContext(options);
    try {
      return await use(await context.newPage());
    } finally {
      await context.close();
    }
  };
}
