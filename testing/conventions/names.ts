import ts from 'typescript';
import { cached } from '../../base/cached.ts';
import { type Convention, isCode, type RepositoryFile } from './rule.ts';

const KEBAB_CASE = /^[a-z][a-z0-9]*(-[a-z0-9]+)*(\.[a-z]+)*\.tsx?$/;
const GENERIC_NAME = /^(utils?|helpers?|types|common|misc|shared)\./;

/** A file is named after the one concept it holds. */
export const fileNames: Convention = {
  title: 'every file has a name in kebab-case that names its content',
  applies: isCode,
  check({ path }) {
    const name = path.split('/').at(-1) ?? path;
    if (KEBAB_CASE.test(name) && !GENERIC_NAME.test(name)) return [];
    return [{ path, line: 1, message: `${name} is generic, or not in kebab-case` }];
  },
};

/** The names that several files export for a type, with those files. */
export function ambiguousTypeNames(files: readonly RepositoryFile[]): Record<string, string[]> {
  const paths = new Map<string, string[]>();
  for (const { path, tree } of files) {
    for (const name of tree.statements.flatMap(exportedTypeName)) {
      cached(paths, name, () => []).push(path);
    }
  }
  return Object.fromEntries([...paths].filter(([, found]) => found.length > 1));
}

function exportedTypeName(node: ts.Statement): string[] {
  const isType =
    ts.isInterfaceDeclaration(node) ||
    ts.isTypeAliasDeclaration(node) ||
    ts.isClassDeclaration(node);
  if (!isType || node.name === undefined) return [];
  return ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Export ? [node.name.text] : [];
}
