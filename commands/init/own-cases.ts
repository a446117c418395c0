import { readdirSync, statSync } from 'node:fs';
import { posix, relative, sep } from 'node:path';
import { ifPossible } from '../../base/if-possible.ts';
import { textOf } from './project-setup.ts';

export interface OwnCase {
  /** Relative to the project, starting with `./`. */
  readonly file: string;
  readonly isApplication: boolean;
}

const SCRIPT = /(?<!\.(test|spec|d))\.[cm]?[jt]s$/;
const NOT_SOURCES = /^(\..*|node_modules|store|dist|build|coverage|vendor)$/;
const MOST_DEPTH = 6;
const MOST_BYTES = 1024 * 1024;
/** GitHub would evaluate an expression in the name of a file. */
const UNSAFE_NAME = /\$\{\{|\p{Cc}/u;

/**
 * The cases and applications below the current folder. They are recognised by their text, because
 * `init` must not execute a project's files.
 *
 * @param configured the file that the configuration names as its case
 */
export function findOwnCases(configured?: string): OwnCase[] {
  const named = configured && relative('.', configured).replaceAll(sep, '/');
  const found = scriptsIn('.', MOST_DEPTH).filter((file) => definesCase(textOf(file)));
  return [...new Set([...(named ? [named] : []), ...found])]
    .filter((file) => !UNSAFE_NAME.test(file))
    .map((file) => ({ file: `./${file}`, isApplication: /\bdefineApp\b/.test(textOf(file)) }));
}

function definesCase(text: string): boolean {
  const code = text.replace(/^\s*(\/\/|\/?\*).*/gm, '');
  if (!/['"]wavetank(\/app)?['"]/.test(code)) return false;
  const exported = /(?:export\s+default|module\.exports\s*=)\s*([\w$]+)/.exec(code)?.[1];
  const defined = [...code.matchAll(/([\w$]+)\s*(?::[^=\n]+)?=\s*define(?:Case|App)\b/g)];
  return ['defineCase', 'defineApp', ...defined.map(([, name]) => name)].includes(exported ?? '');
}

function scriptsIn(folder: string, depth: number): string[] {
  const entries = ifPossible(() => readdirSync(folder, { withFileTypes: true })) ?? [];
  return entries
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) => {
      const path = posix.join(folder, entry.name);
      if (entry.isDirectory())
        return depth > 0 && !NOT_SOURCES.test(entry.name) ? scriptsIn(path, depth - 1) : [];
      return entry.isFile() && SCRIPT.test(path) && statSync(path).size <= MOST_BYTES ? path : [];
    });
}
