import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { packageRoot } from '../../package-root.ts';

export interface Page {
  /** From the root of the repository: `docs/3-reference/soak.md`. */
  readonly name: string;
  readonly path: string;
  readonly text: string;
}

/** README.md and every page under docs/. */
export function pages(): Page[] {
  return ['README.md', ...markdownIn('docs', true).map((name) => `docs/${name}`)].map(readPage);
}

/** The pages of the manual, and the other Markdown files in the root of the repository. */
export function allMarkdown(): Page[] {
  const others = markdownIn('.', false).filter((name) => name !== 'README.md');
  return [...pages(), ...others.map(readPage)];
}

export function readPage(name: string): Page {
  const path = join(packageRoot(), name);
  return { name, path, text: readFileSync(path, 'utf8') };
}

function markdownIn(folder: string, recursive: boolean): string[] {
  return readdirSync(join(packageRoot(), folder), { recursive, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => name.replaceAll(sep, '/'))
    .sort();
}
