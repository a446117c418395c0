/**
 * A browser for tests: the core must produce the same trace in one, and reports must render in one.
 * Playwright drives the system's Chromium and downloads no browser.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import { missingPackage } from './system-package.ts';

const NAMES = ['chromium', 'chromium-browser', 'google-chrome', 'Google Chrome'];
const FOLDERS = [
  '/usr/bin',
  '/usr/lib/chromium',
  '/snap/bin',
  '/Applications/Google Chrome.app/Contents/MacOS',
];

/**
 * Tests run as root in containers, without a sandbox or a GPU, and the browser must make no
 * background network requests.
 */
const FLAGS = [
  '--headless',
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/** Path of the first Chromium-based browser in these folders; by default PATH comes first. */
export function findChromium(folders: readonly string[] = searchFolders()): string | undefined {
  const paths = NAMES.flatMap((name) => folders.map((folder) => join(folder, name)));
  return paths.find((path) => existsSync(path));
}

/**
 * Runs `use` with a page of a fresh browser with an empty profile, and always closes the browser.
 * `options` are the page's, such as `viewport` and `colorScheme`.
 */
export async function withPage<T>(
  use: (page: Page) => Promise<T>,
  options: BrowserContextOptions = {},
): Promise<T> {
  const browser = await startBrowser();
  try {
    const context = await browser.newContext(options);
    return await use(await context.newPage());
  } finally {
    await browser.close();
  }
}

/** Starts a headless browser. */
export function startBrowser(): Promise<Browser> {
  const executablePath = findChromium();
  if (executablePath === undefined) throw missingPackage('Chromium', 'chromium');
  return chromium.launch({ executablePath, args: FLAGS });
}

function searchFolders(): string[] {
  const { PATH = '' } = process.env;
  return [...PATH.split(':'), ...FOLDERS].filter((folder) => folder !== '');
}
