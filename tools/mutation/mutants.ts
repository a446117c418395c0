import { createHash } from 'node:crypto';
import ts from 'typescript';

/** The code that is mutated, by component. A sample takes its mutants from each in turn. */
export const COMPONENTS = {
  raft: 'cluster/raft',
  mvcc: 'cluster/mvcc',
  tikv: 'cluster/tikv',
  pd: 'cluster/pd',
  txn: 'cluster/tidb/txn',
  memory: 'cluster/tidb/memory',
  executor: 'cluster/tidb/executor',
} as const;

/** A range of characters in a source file. */
interface Span {
  readonly start: number;
  readonly end: number;
}

export type RelationalOperator = '<' | '<=' | '>' | '>=';

type Change =
  /** `<` becomes `<=`, and so on. */
  | { readonly kind: 'comparison'; readonly operator: RelationalOperator; readonly token: Span }
  /** A condition is replaced with the value that makes it irrelevant. */
  | { readonly kind: 'condition'; readonly value: boolean }
  | { readonly kind: 'statement' };

/** One small change to the source. */
export type Mutant = Span &
  Change & {
    /** File, function and code. It has no position, so it is the same in other commits. */
    readonly name: string;
    readonly file: string;
    readonly line: number;
  };

const COMPARISONS: ReadonlySet<string> = new Set<RelationalOperator>(['<', '<=', '>', '>=']);

/** Seeded defects, fault points and reports to the checks: the harness, not the database. */
const HARNESS =
  /\b(?:bugs|observer|watch|exchange|showRead|points|reach\w*|audit\w*)\??[.(]|\bthrow new \w*Error\b/;

/** All mutants of a source file. */
export function mutantsOf(file: string, text: string): Mutant[] {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const mutants: Mutant[] = [];
  const occurrences = new Map<string, number>();
  const add = (node: ts.Node, change: Change): void => {
    const owner = functionNameOf(node);
    if (owner === undefined || isHarness(node)) return;
    const label = `${file} ${owner}: ${describe(change)} ${node.getText().replace(/\s+/g, ' ')}`;
    const occurrence = (occurrences.get(label) ?? 0) + 1;
    occurrences.set(label, occurrence);
    const name = occurrence === 1 ? label : `${label} (${occurrence})`;
    const start = node.getStart();
    const line = source.getLineAndCharacterOfPosition(start).line + 1;
    mutants.push({ ...change, name, file, line, start, end: node.end });
  };
  const visit = (node: ts.Node): void => {
    for (const change of changesOf(node)) add(node, change);
    node.forEachChild(visit);
  };
  visit(source);
  return mutants;
}

function changesOf(node: ts.Node): Change[] {
  const changes: Change[] = [];
  const value = neutralValueOf(node);
  if (value !== undefined) changes.push({ kind: 'condition', value });
  if (ts.isBinaryExpression(node) && COMPARISONS.has(node.operatorToken.getText())) {
    const token = { start: node.operatorToken.getStart(), end: node.operatorToken.end };
    changes.push({
      kind: 'comparison',
      operator: node.operatorToken.getText() as RelationalOperator,
      token,
    });
  }
  if (ts.isExpressionStatement(node) && !node.getText().startsWith('super(')) {
    changes.push({ kind: 'statement' });
  }
  return changes;
}

/** The value that drops a condition: an operand of `&&` or `||`, or the whole test of an `if`. */
function neutralValueOf(node: ts.Node): boolean | undefined {
  const { parent } = node;
  if (!ts.isExpression(node) || isLogical(node)) return undefined;
  if (ts.isIfStatement(parent)) return !isExit(parent.thenStatement);
  // `...(condition && { field })` has a value, not a condition, on its right.
  if (!isLogical(parent) || ts.isObjectLiteralExpression(node)) return undefined;
  return parent.operatorToken.kind === ts.SyntaxKind.AmpersandAmpersandToken;
}

function isLogical(node: ts.Node): node is ts.BinaryExpression {
  return ts.isBinaryExpression(node) && ['&&', '||'].includes(node.operatorToken.getText());
}

/** A guard is dropped by never taking it; any other `if`, by always taking it. */
function isExit(statement: ts.Statement): boolean {
  const last = ts.isBlock(statement) ? statement.statements.at(-1) : statement;
  return (
    last !== undefined &&
    (ts.isReturnStatement(last) || ts.isThrowStatement(last) || ts.isBreakOrContinueStatement(last))
  );
}

/** Looks at the whole condition or statement, and at the single statement that it guards. */
function isHarness(node: ts.Node): boolean {
  const statement = ts.findAncestor(node, ts.isStatement) ?? node;
  if (!ts.isIfStatement(statement)) {
    return HARNESS.test(
      ts.isIterationStatement(statement, false) ? node.getText() : statement.getText(),
    );
  }
  const guarded = ts.isBlock(statement.thenStatement) ? '' : statement.thenStatement.getText();
  return HARNESS.test(`${statement.expression.getText()} ${guarded}`);
}

/** Undefined outside of functions: that code has run before a mutant can be switched on. */
function functionNameOf(node: ts.Node): string | undefined {
  if (ts.findAncestor(node, ts.isFunctionLike) === undefined) return undefined;
  const named = ts.findAncestor(
    node,
    (each): each is ts.SignatureDeclaration => ts.isFunctionLike(each) && each.name !== undefined,
  );
  return named?.name?.getText() ?? 'anonymous';
}

function describe(change: Change): string {
  if (change.kind === 'comparison') return `move the boundary of`;
  return change.kind === 'condition' ? `assume ${change.value} for` : 'drop';
}

/**
 * A random order that alternates between the components. A mutant's rank depends only on its name
 * and the sample's, so a change elsewhere in the source leaves the sample as it is.
 */
export function inSampleOrder(mutants: readonly Mutant[], sample: string): Mutant[] {
  const ranked = mutants
    .map((mutant) => ({
      mutant,
      rank: createHash('sha256').update(`${sample} ${mutant.name}`).digest('hex'),
    }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1));
  const queues = Object.values(COMPONENTS).map((folder) =>
    ranked.map(({ mutant }) => mutant).filter(({ file }) => file.startsWith(`${folder}/`)),
  );
  const length = Math.max(...queues.map((queue) => queue.length));
  return Array.from({ length }, (_, turn) => queues.flatMap((queue) => queue[turn] ?? [])).flat();
}
