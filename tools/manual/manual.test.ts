import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { describe, expect, test } from 'vitest';
import { packageRoot } from '../../package-root.ts';
import { repositoryFiles, repositoryText } from '../../testing/conventions/repository.ts';
import { withCopiedFiles } from './guides/steps.ts';
import { allMarkdown, pages, readPage } from './pages.ts';
import { fillTables } from './tables.ts';

const ALL = pages();
const INDEX = 'docs/README.md';

describe('the manual', () => {
  test.each(ALL)('$name has up-to-date tables and example files', ({ text }) => {
    expect(
      withCopiedFiles(fillTables(text)),
      'the page is out of date; regenerate it with: npm run docs',
    ).toBe(text);
  });

  test('the README links to the index, and the index to every page', () => {
    expect(linksOf(readPage('README.md').text)).toContain(INDEX);
    const linked = linksOf(readPage(INDEX).text).map((link) => `docs/${link}`);
    const names = ALL.map(({ name }) => name).filter((name) => name.startsWith('docs/'));
    expect(names.filter((name) => name !== INDEX && !linked.includes(name))).toEqual([]);
  });

  test.each(allMarkdown())('every internal link of $name resolves', ({ path, text }) => {
    const internal = linksOf(text).filter((link) => !link.startsWith('https://'));
    const broken = internal.filter((link) => !resolves(path, link));
    expect(broken).toEqual([]);
  });

  test('the package has every file that the manual links to', () => {
    const { files } = JSON.parse(repositoryText('package.json')) as { files: string[] };
    const linked = ALL.flatMap(({ name, text }) =>
      linksOf(text).flatMap((link) =>
        link.startsWith('#') ? [] : posix.join(dirname(name), link),
      ),
    );
    const roots = new Set(linked.map((path) => path.replace(/[/#].*/, '')));
    // npm always adds the README.
    expect([...roots].filter((root) => !files.includes(root))).toEqual(['README.md']);
  });

  test('every page that the code or a workflow names exists', () => {
    const named = repositoryFiles()
      .filter((file) => /\.(tsx?|ya?ml)$|^Dockerfile$/.test(file))
      .flatMap((file) => repositoryText(file).match(/\bdocs\/[\w/-]+\.md/g) ?? []);
    expect(named).not.toHaveLength(0);
    expect(named.filter((name) => !existsSync(join(packageRoot(), name)))).toEqual([]);
  });
});

/** The manual links only to files of the repository, so that each link can be followed here. */
function resolves(page: string, link: string): boolean {
  const [file = '', anchor] = link.split('#');
  const path = file === '' ? page : join(dirname(page), file);
  if (!path.startsWith(packageRoot()) || !existsSync(path)) return false;
  return anchor === undefined || anchorsOf(readFileSync(path, 'utf8')).includes(anchor);
}

/** Links of a page to other files and headings, as they are written. */
function linksOf(page: string): string[] {
  return [...withoutCode(page).matchAll(/\]\(([^)\s]+)\)/g)].map(([, link = '']) => link);
}

/** The anchors of a page's headings, as GitHub generates them. */
function anchorsOf(page: string): string[] {
  return [...withoutCode(page).matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

function withoutCode(page: string): string {
  return page.replaceAll(/^ *```.*?^ *```$/gms, '');
}
