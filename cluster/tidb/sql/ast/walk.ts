/** Queries over syntax trees. `nodesIn` is the only visitor and `rebuilt` the only transformer. */
import type {
  AggregateCall,
  ColumnReference,
  Expression,
  QueryExpression,
  SelectItem,
  Statement,
  TableReference,
  WindowCall,
} from './ast.ts';
import { partsOfFrom } from './nodes.ts';

type Node = Statement | TableReference | SelectItem | Expression;
type Test = (node: Node) => boolean;

/** Splits a condition at its ANDs, and a row equality into member equalities. */
export function conjuncts(condition: Expression | undefined): Expression[] {
  if (condition === undefined) return [];
  if (condition.kind !== 'binary') return [condition];
  const { operator, left, right } = condition;
  if (operator === 'AND') return [...conjuncts(left), ...conjuncts(right)];
  const rows = operator === '=' && left.kind === 'row' && right.kind === 'row';
  if (!rows || left.members.length !== right.members.length) return [condition];
  return left.members.flatMap((member, i) =>
    conjuncts({ ...condition, left: member, right: right.members[i] as Expression }),
  );
}

/** The two sides of `a = b`. */
export function equalSides(condition: Expression): [Expression, Expression] | [] {
  const isEqual = condition.kind === 'binary' && condition.operator === '=';
  return isEqual ? [condition.left, condition.right] : [];
}

/** Copies a tree, replacing each node for which `change` returns a value. */
export function rebuilt<T>(tree: T, change: (node: Node) => unknown): T {
  const copy = (node: unknown): unknown => {
    if (Array.isArray(node)) return node.map(copy);
    if (typeof node !== 'object' || node === null) return node;
    const other = 'kind' in node ? change(node as Node) : undefined;
    if (other !== undefined) return other;
    return Object.fromEntries(Object.entries(node).map(([name, each]) => [name, copy(each)]));
  };
  return copy(tree) as T;
}

/** A key that is equal for structurally equal trees, whatever their source formatting. */
export function shapeOf(tree: unknown): string {
  return JSON.stringify(tree, (name, value) => {
    if (typeof value === 'bigint') return `${value}n`;
    return name === 'ordinal' || name === 'text' ? undefined : value;
  });
}

/** The nodes of a tree in pre-order, descending only where `enters` allows. */
export function nodesIn(tree: unknown, enters: Test = () => true): Node[] {
  const found: Node[] = [];
  const visit = (part: unknown): void => {
    if (typeof part !== 'object' || part === null) return;
    if ('kind' in part) {
      found.push(part as Node);
      if (!enters(part as Node)) return;
    }
    for (const member of Array.isArray(part) ? part : Object.values(part)) visit(member);
  };
  visit(tree);
  return found;
}

/**
 * Like `nodesIn`, but stops at subqueries and aggregates. SUM(x) OVER () is not an aggregate,
 * though x may contain one.
 */
export function aboveGroups(tree: unknown, enters: Test = () => true): Node[] {
  const isOpen: Test = (node) =>
    !isQuery(node) && node.kind !== 'aggregate' && node.kind !== 'window' && enters(node);
  return nodesIn(tree, isOpen).flatMap((node) =>
    node.kind === 'window' ? aboveGroups([node.call.args, node.over], enters) : node,
  );
}

export function isQuery(node: Node): node is QueryExpression {
  return node.kind === 'select' || node.kind === 'set-operation';
}

export function columnsIn(tree: unknown, enters?: Test): ColumnReference[] {
  return nodesIn(tree, enters).filter((node) => node.kind === 'column');
}

/** References to columns outside of aggregates, ANY_VALUE, VALUES(column) and subqueries. */
export function looseColumns(tree: unknown): ColumnReference[] {
  const enters: Test = (node) =>
    node.kind === 'function' ? node.name !== 'ANY_VALUE' : node.kind !== 'inserted-value';
  return aboveGroups(tree, enters).filter((node) => node.kind === 'column');
}

/** Aggregates of this query, not of its subqueries. */
export function aggregatesIn(tree: unknown): AggregateCall[] {
  return aboveGroups(tree).filter((node) => node.kind === 'aggregate');
}

/** Window functions of this query, not of its subqueries. */
export function windowsIn(tree: unknown): WindowCall[] {
  const nodes = nodesIn(tree, (node) => !isQuery(node) && node.kind !== 'window');
  return nodes.filter((node) => node.kind === 'window');
}

export function hasSubquery(tree: unknown): boolean {
  return nodesIn(tree).some(isQuery);
}

export function contains(tree: unknown, ...kinds: readonly Node['kind'][]): boolean {
  return nodesIn(tree).some(({ kind }) => kinds.includes(kind));
}

/** Functions that cannot be pushed down: they read session state or are non-deterministic. */
const SESSION_FUNCTIONS: ReadonlySet<string> = new Set([
  'RAND',
  'UUID',
  'SLEEP',
  'BENCHMARK',
  'CONNECTION_ID',
  'LAST_INSERT_ID',
  'ROW_COUNT',
  'FOUND_ROWS',
  'USER',
  'CURRENT_USER',
  'DATABASE',
  'VERSION',
  'TIDB_VERSION',
  'GET_LOCK',
  'RELEASE_LOCK',
  'RELEASE_ALL_LOCKS',
  'IS_FREE_LOCK',
  'IS_USED_LOCK',
]);

/** Whether evaluating an expression again may give another value or have a side effect. */
export function isVolatile(expression: Expression): boolean {
  const isVolatileCall: Test = (node) =>
    node.kind === 'function' && /^(?:RAND|UUID|SLEEP|\w+_LOCKS?)$/.test(node.name);
  return (
    contains(expression, 'user-variable', 'variable-assignment') ||
    nodesIn(expression).some(isVolatileCall)
  );
}

const IMPURE: ReadonlySet<string> = new Set([
  'user-variable',
  'variable-assignment',
  'system-variable',
  'subquery',
  'exists',
  'in-subquery',
  'quantified',
  'inserted-value',
  'window',
  'aggregate',
  'default',
]);

/** Whether an expression can be pushed down: it depends only on the row and constants. */
export function isPure(expression: Expression): boolean {
  return !nodesIn(expression).some((node) =>
    node.kind === 'function' ? SESSION_FUNCTIONS.has(node.name) : IMPURE.has(node.kind),
  );
}

/** The aliases or names of the tables in FROM, in lower case. */
export function aliasesIn(from: TableReference | undefined): string[] {
  return partsOfFrom(from)
    .filter((part) => part.kind !== 'join')
    .map((part) => (part.kind === 'table' ? (part.alias ?? part.table.name) : part.alias))
    .map((name) => name.toLowerCase());
}
