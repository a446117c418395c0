import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { packageRoot } from '../../package-root.ts';
import type { HistoryExcerpt } from '../model/history-excerpt.ts';

/** The pages: of a run, a store, a soak, a reproduction, a quota sweep and a comparison. */
export const PAGES = {
  report: { entry: 'index.tsx', file: 'page.html' },
  store: { entry: 'store.tsx', file: 'store.html' },
  soak: { entry: 'soak.tsx', file: 'soak.html' },
  reproduction: { entry: 'reproduction.tsx', file: 'reproduction.html' },
  quota: { entry: 'quota.tsx', file: 'quota.html' },
  comparison: { entry: 'comparison.tsx', file: 'comparison.html' },
} as const;

export type PageName = keyof typeof PAGES;

/** Path of a page that `npm run build` writes. */
export function templatePath(page: PageName): string {
  return join(packageRoot(), 'dist', 'reports', PAGES[page].file);
}

/** Reads a built page; if it is missing, the error says how to build it. */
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
  /** Fallback text for browsers with scripts disabled. */
  readonly plain: string;
  /** Any JSON value; the page's own script renders it. */
  readonly data: unknown;
  /** Only the tab Operations reads them. */
  readonly operations?: HistoryExcerpt;
  /** The simulation, packed; absent: the page cannot run anything. */
  readonly simulation?: string;
}

/** Fills the placeholders of a template, such as `%WAVETANK_TITLE%`. */
export function fillPage(template: string, content: PageContent): string {
  const { title, plain, data, operations, simulation = '' } = content;
  // Functions, because "$" is special in a replacement string.
  return template
    .replace('%WAVETANK_DATA%', () => pack(data))
    .replace('%WAVETANK_OPERATIONS%', () => (operations ? pack(operations) : ''))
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
 * Any JSON value as base64 of gzip. Its alphabet has neither `<` nor quotes, so it is safe inside
 * a script element. The page reads it with DecompressionStream.
 */
export function pack(value: unknown): string {
  return gzipSync(JSON.stringify(value)).toString('base64');
}
