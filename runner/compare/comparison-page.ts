import { createHash } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { ifPossible } from '../../base/if-possible.ts';
import type { ComparisonPageData } from '../../reports/comparison/comparison-data.ts';
import { renderComparisonHtml } from '../../reports/html/comparison-html.ts';
import { linkTo } from '../../reports/html/link.ts';
import type { ResultComparison } from '../../reports/model/comparison.ts';
import { FILES } from '../store/run-folder.ts';

/** Folder of all comparisons inside the store. */
const COMPARISONS = 'compare';

/** Two names of this length fit a file name on every file system, also in UTF-8. */
const NAME_CHARS = 28;

/** The same pair has the same page. Folders with equal names differ in the digest. */
export function comparisonPath(out: string, { a, b }: ResultComparison): string {
  const folders = [a, b].map(({ folder }) => resolve(folder));
  const names = folders.map((folder) => basename(folder).slice(0, NAME_CHARS));
  const places = folders.map((folder) => linkTo(folder, out));
  const digest = createHash('sha256').update(places.join('\n')).digest('hex').slice(0, 6);
  return join(out, COMPARISONS, `${names.join('_')}_${digest}.html`);
}

/** The saved comparisons of a store, as links from its index. */
export function savedComparisons(out: string): string[] {
  const folder = join(out, COMPARISONS);
  const names = ifPossible(() => readdirSync(folder)) ?? [];
  return names
    .filter((name) => name.endsWith('.html'))
    .map((name) => linkTo(join(folder, name), out));
}

/** The page that is to be saved at `path`. */
export function comparisonPage(
  path: string,
  data: Omit<ComparisonPageData, 'links' | 'index'>,
): string {
  const linkOf = (side: 'a' | 'b'): string => {
    const report = join(data.comparison[side].folder, FILES.html);
    return existsSync(report) ? linkTo(report, dirname(path)) : '';
  };
  return renderComparisonHtml({
    ...data,
    links: [linkOf('a'), linkOf('b')],
    index: '../index.html',
  });
}
