import type { Offence, RepositoryFile } from './rule.ts';

const SOME_SOURCE = /^(?:\.\/)?(?:[\w.-]+\/)*[\w.-]*\.(?:tsx?|cjs|mjs)$/;
const GENERATED = new Set(['dist', 'store', 'node_modules']);

/**
 * Finds paths in a document that do not exist. A path is a source file name, or a word with a slash
 * that begins with a top-level folder. It may be relative to the root or to any folder.
 */
export function missingPaths(document: RepositoryFile, files: readonly string[]): Offence[] {
  const folders = new Set(files.flatMap(ancestors));
  const roots = new Set(files.map((file) => file.split('/')[0] ?? ''));
  const known = [...files, ...folders];
  const exists = (path: string): boolean =>
    known.some((file) => file === path || file.endsWith(`/${path}`));
  const claims = (word: string): boolean => {
    const root = word.split('/')[0] ?? '';
    if (GENERATED.has(root)) return false;
    return SOME_SOURCE.test(word) || (word.includes('/') && roots.has(root));
  };
  return document.text.split('\n').flatMap((line, index) =>
    (line.replace(/\w+:\/\/\S+/g, '').match(/[\w.-]+(?:\/[\w.*<>-]*)*/g) ?? [])
      .map((word) => word.replace(/[./]+$/, '').replace(/^\.\//, ''))
      .filter((word) => !/[*<>]/.test(word) && claims(word) && !exists(word))
      .map((word) => ({ path: document.path, line: index + 1, message: `${word} does not exist` })),
  );
}

function ancestors(file: string): string[] {
  const parts = file.split('/').slice(0, -1);
  return parts.map((_, index) => parts.slice(0, index + 1).join('/'));
}
