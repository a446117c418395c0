/**
 * Finds the branches of a module in its syntax tree, and makes each record that it was taken.
 * V8's block coverage has no fixed number of branches, and slows a soak down several times.
 */
import ts from 'typescript';

/** The global array that has a 1 at the index of each branch that was taken. */
export const TAKEN = 'takenBranches';

export interface CodeBranch {
  readonly file: string;
  readonly line: number;
  /** Its condition and its code, in one line. */
  readonly text: string;
  /** The index of the enclosing branch. */
  readonly parent: number | undefined;
}

/** Code that runs only if a condition has this value, or on something else if that is absent. */
type Arm = readonly [code: ts.Node | undefined, condition?: ts.Expression, value?: boolean];

const { AmpersandAmpersandToken: AND, BarBarToken: OR, QuestionQuestionToken } = ts.SyntaxKind;

const TEXT_LENGTH = 160;

/** Returns the new source, and adds its branches, except those that only a seeded defect takes. */
export function instrument(file: string, source: string, branches: CodeBranch[]): string {
  const tree = ts.createSourceFile(file, source, ts.ScriptTarget.Latest, true);
  let instrumented = '';
  let copied = 0;
  const insert = (offset: number, text: string): void => {
    instrumented += source.slice(copied, offset) + text;
    copied = offset;
  };
  const visit = (node: ts.Node, parent: number | undefined): void => {
    const arms = armsOf(node);
    ts.forEachChild(node, (child) => {
      const [code, condition, value = true] = arms.find(([each]) => each === child) ?? [];
      if (code === undefined) return visit(child, parent);
      if (condition !== undefined && needsDefect(condition, value)) return;
      const line = tree.getLineAndCharacterOfPosition(code.getStart()).line + 1;
      const index = branches.length;
      branches.push({ file, line, text: describe(code, condition, value), parent });
      const [offset, before, after] = marksOf(code, `${TAKEN}[${index}] = 1`);
      insert(offset, before);
      visit(code, index);
      insert(code.end, after);
    });
  };
  visit(tree, undefined);
  return instrumented + source.slice(copied);
}

function marksOf(code: ts.Node, mark: string): [offset: number, before: string, after: string] {
  const start = code.getStart();
  if (ts.isBlock(code)) return [start + 1, `${mark};`, ''];
  if (ts.isExpression(code)) return [start, `(${mark}, `, ')'];
  return ts.isCaseBlock(code.parent.parent) ? [start, `${mark};`, ''] : [start, `{${mark};`, '}'];
}

function armsOf(node: ts.Node): Arm[] {
  if (ts.isIfStatement(node))
    return either(node.expression, node.thenStatement, node.elseStatement);
  if (ts.isConditionalExpression(node))
    return either(node.condition, node.whenTrue, node.whenFalse);
  if (ts.isBinaryExpression(node)) {
    const { left, operatorToken, right } = node;
    const { kind } = operatorToken;
    if (kind === AND || kind === OR) return [[right, left, kind === AND]];
    return kind === QuestionQuestionToken ? [[right]] : [];
  }
  if (ts.isCaseClause(node) || ts.isDefaultClause(node)) return [[node.statements[0]]];
  if (ts.isCatchClause(node)) return [[node.block]];
  if (ts.isIterationStatement(node, false)) return [[node.statement]];
  return ts.isFunctionLike(node) && 'body' in node ? [[node.body]] : [];
}

function either(condition: ts.Expression, ifTrue: ts.Node, ifFalse: ts.Node | undefined): Arm[] {
  return [
    [ifTrue, condition, true],
    [ifFalse, condition, false],
  ];
}

/** Whether the condition has this value only with a seeded defect. */
function needsDefect(condition: ts.Expression, value: boolean): boolean {
  if (ts.isParenthesizedExpression(condition)) return needsDefect(condition.expression, value);
  if (ts.isPrefixUnaryExpression(condition)) return needsDefect(condition.operand, !value);
  if (ts.isCallExpression(condition))
    return value && /\bbugs\.has$/.test(condition.expression.getText());
  if (!ts.isBinaryExpression(condition)) return false;
  const { left, operatorToken, right } = condition;
  const { kind } = operatorToken;
  if (kind !== AND && kind !== OR) return false;
  const sides = [left, right].map((side) => needsDefect(side, value));
  return (kind === AND) === value ? sides.includes(true) : !sides.includes(false);
}

function describe(code: ts.Node, condition: ts.Expression | undefined, value: boolean): string {
  const text =
    condition === undefined
      ? code.parent.getText()
      : `${value ? 'if' : 'unless'} (${condition.getText()}) ${code.getText()}`;
  return text.replaceAll(/\s+/g, ' ').slice(0, TEXT_LENGTH);
}
