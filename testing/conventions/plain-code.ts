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

const UNFINISHED = new RegExp(`\\b(${['TO' + 'DO', 'FIX' + 'ME', 'X' + 'XX'].join('|')})\\b`);

/** Work that is left to do belongs in an issue. */
export const nothingUnfinished: Convention = {
  title: 'no comment marks unfinished work',
  applies: isCode,
  check: (source) =>
    comments(source, UNFINISHED).map((comment) =>
      at(comment, 'unfinished work in a comment; instead: an issue'),
    ),
};

/** A skipped test checks nothing. The one exception is `testing/setup/skipping-runner.ts`. */
export const everyTestRuns: Convention = {
  title: 'no test is focused or skipped',
  applies: isTest,
  check(source) {
    const found: Offence[] = [];
    for (const node of nodes(source)) {
      if (isSkipFixture(node)) found.push(offenceAt(source, node, 'the `skip` of a test context'));
      if (!ts.isPropertyAccessExpression(node)) continue;
      const left = /^(only|skip|skipIf|runIf|todo|fails)$/.test(node.name.text);
      if (!left || !/^(test|it|describe|suite)\b/.test(node.expression.getText())) continue;
      found.push(offenceAt(source, node, node.getText()));
    }
    return found;
  },
};

/** `test('…', ({ skip }) => …)`. */
function isSkipFixture(node: ts.Node): boolean {
  if (!ts.isBindingElement(node) || !ts.isParameter(node.parent.parent)) return false;
  return (node.propertyName ?? node.name).getText() === 'skip';
}

interface Comment {
  readonly path: string;
  readonly line: number;
}

function at({ path, line }: Comment, message: string): Offence {
  return { path, line, message };
}

/**
 * The comments that match the pattern. Each is found through the token next to it. That walk is
 * slow, so it runs only on files in which the pattern occurs at all.
 */
function comments(source: RepositoryFile, pattern: RegExp): Comment[] {
  const { tree, path } = source;
  if (!pattern.test(tree.text)) return [];
  const found = new Map<number, Comment>();
  const collect = (node: ts.Node): void => {
    const { pos } = node;
    const ranges = [
      ...(ts.getLeadingCommentRanges(tree.text, pos) ?? []),
      ...(ts.getTrailingCommentRanges(tree.text, pos) ?? []),
    ];
    for (const range of node.kind === ts.SyntaxKind.JsxText ? [] : ranges) {
      const { line } = tree.getLineAndCharacterOfPosition(range.pos);
      if (!pattern.test(tree.text.slice(range.pos, range.end))) continue;
      found.set(range.pos, { path, line: line + 1 });
    }
    for (const child of node.getChildren(tree)) collect(child);
  };
  collect(tree);
  return [...found.values()];
}
