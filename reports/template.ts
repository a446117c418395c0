import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';

/**
 * The folder of the package, whether this file runs from source or from `dist`: both have
 * package.json as their nearest one above.
 */
export function packageRoot(): string {
  let folder = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(folder, 'package.json'))) {
    const parent = dirname(folder);
    if (parent === folder) throw new Error('no package.json above reports/: broken installation');
    folder = parent;
  }
  return folder;
}

/** The pages, by name: that of one run, of a store, and of the runs of a known issue. */
export const PAGES = {
  report: { entry: 'index.tsx', file: 'page.html' },
  store: { entry: 'store.tsx', file: 'store.html' },
  reproduction: { entry: 'reproduction.tsx', file: 'reproduction.html' },
} as const;

export type PageName = keyof typeof PAGES;

/** Path of a page that `npm run build` writes. */
export function templatePath(page: PageName): string {
  return join(packageRoot(), 'dist', 'reports', PAGES[page].file);
}

/** A page, built; throws with the remedy if it is not there. */
export function readTemplate(page: PageName): string {
  const path = templatePath(page);
  if (!existsSync(path)) throw new Error(`report page not built: ${path} (run: npm run build)`);
  return readFileSync(path, 'utf8');
}

/** Path of the simulation that `npm run build` writes as a packed script for a page. */
export function simulationPath(): string {
  return join(packageRoot(), 'dist', 'reports', 'simulation.txt');
}

export interface PageContent {
  readonly title: string;
  /** Text for a reader without scripts. */
  readonly plain: string;
  /** Any JSON value; the page’s own script draws it. */
  readonly data: unknown;
  /** The simulation, packed; absent: the page cannot run anything. */
  readonly simulation?: string;
}

/** Puts each part where the template has its mark, such as `%WAVETANK_TITLE%`. */
export function fillPage(template: string, content: PageContent): string {
  const { title, plain, data, simulation = '' } = content;
  // Functions, because a replacement that is a text gives "$" a meaning.
  return template
    .replace('%WAVETANK_DATA%', () => pack(data))
    .replace('%WAVETANK_SIMULATION%', () => simulation)
    .replace('%WAVETANK_PLAIN%', () => escapeHtml(plain))
    .replace('%WAVETANK_TITLE%', () => escapeHtml(title));
}

export function escapeHtml(text: string): string {
  return text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');
}

/**
 * Any JSON value as base64 of gzip. Its alphabet has neither `<` nor quotes, so that the text may
 * stand inside a script element. The page reads it by DecompressionStream.
 */
export function pack(value: unknown): string {
  return gzipSync(JSON.stringify(value)).toString('base64');
}
