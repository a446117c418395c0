import ts from 'typescript';
import {
  type Convention,
  isCode,
  isTest,
  nodes,
  type Offence,
  offenceAt,
  type RepositoryFile,
} from './rule.ts';

const FUNCTION_LINES = 70;
const FILE_LINES = 800;

/** A function fits on a screen. The callback of `describe` is a heading, not a function. */
export const functionSize: Convention = {
  title: `no function is longer than ${FUNCTION_LINES} lines`,
  applies: isCode,
  check(source) {
    const found: Offence[] = [];
    for (const node of nodes(source)) {
      if (!ts.isFunctionLike(node) || isDescribed(node)) continue;
      const lines = lineOf(source, node.end) - lineOf(source, node.getStart(source.tree)) + 1;
      if (lines > FUNCTION_LINES)
        found.push(offenceAt(source, node, `a function of ${lines} lines`));
    }
    return found;
  },
};

/**
 * Finds files that have grown to hold several concepts. The limit is generous, so that one concept
 * need not be split. The opening comment is not counted.
 */
export const fileSize: Convention = {
  title: `no file is longer than ${FILE_LINES} lines, except for its opening comment and for tests`,
  applies: (path) => isCode(path) && !isTest(path),
  check(source) {
    const all = source.text.trimEnd().split('\n').length;
    const opening = /^\s*\/\*\*.*?\*\/\n/s.exec(source.text)?.[0].split('\n').length ?? 1;
    const lines = all - (opening - 1);
    if (lines <= FILE_LINES) return [];
    return [{ path: source.path, line: 1, message: `a file of ${lines} lines` }];
  },
};

function lineOf(source: RepositoryFile, position: number): number {
  return source.tree.getLineAndCharacterOfPosition(position).line;
}

function isDescribed(node: ts.Node): boolean {
  const { parent } = node;
  return ts.isCallExpression(parent) && /^describe\b/.test(parent.expression.getText());
}
