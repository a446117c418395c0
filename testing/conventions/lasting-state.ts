import ts from 'typescript';
import { isCore } from './bans.ts';
import { type Convention, nodes, type Offence, offenceAt, type RepositoryFile } from './rule.ts';

/**
 * A process runs many seeds, and no run may see the state of another. These variables outlive a run
 * but are harmless, for the reason given.
 */
const HARMLESS: ReadonlyMap<string, string> = new Map([
  ['cluster/tidb/settings/catalog.ts catalogs', 'a version has one catalog in all runs'],
  ['cluster/tidb/sql/parser/parser.ts shared', 'the parser is the same in all runs'],
  ['cluster/tikv/columns/settled-rows.ts selection', 'written before it is read'],
  ['cluster/shared/key.ts bytes', 'written before it is read'],
  ['cluster/tikv/columns/bound.ts view', 'written before it is read'],
  ['cluster/raft/quorum.ts scratch', 'emptied before it is used'],
  ['cluster/tidb/executor/expression/expression-function.ts FUNCTIONS', 'filled on loading'],
  ['cluster/tidb/decimal.ts POWERS', 'powers of ten are the same in all runs'],
]);

/** Methods that change a collection, an array or a view. */
const CHANGES = /^(set\w*|add|delete|clear|push|pop|shift|unshift|splice|sort|reverse|fill)$/;

/**
 * No function may modify a module-level variable. A `WeakMap` is exempt, because its entries are
 * collected with the objects of the run.
 */
export const lastingState: Convention = {
  title: 'nothing in the core outlives a run',
  applies: isCore,
  check(source) {
    const lasting = lastingNames(source);
    const found: Offence[] = [];
    for (const node of nodes(source)) {
      const name = changedName(node);
      if (name === undefined || !lasting.has(name.text) || !isInFunction(node)) continue;
      if (HARMLESS.has(`${source.path} ${name.text}`)) continue;
      const message = `${name.text} outlives the run; instead: a field of an object of the run`;
      found.push(offenceAt(source, node, message));
    }
    return [...found, ...staticFields(source)];
  },
};

/**
 * V8 allocates a prototype and a hidden class in the old generation for each generator function.
 * One that is created per statement keeps that whole statement alive.
 */
export const noNestedGenerator: Convention = {
  title: 'no generator of the cluster is declared inside a function',
  applies: (path) => isCore(path) && path.startsWith('cluster/'),
  check: (source) =>
    nodes(source)
      .filter((node) => ts.isFunctionLike(node) && 'asteriskToken' in node && node.asteriskToken)
      .filter(isInFunction)
      .map((node) => offenceAt(source, node, 'a nested generator; instead: pass it arguments')),
};

/** Module-level variables, except weak collections. */
function lastingNames({ tree }: RepositoryFile): Set<string> {
  const names = new Set<string>();
  for (const statement of tree.statements) {
    if (!ts.isVariableStatement(statement)) continue;
    for (const { name, initializer } of statement.declarationList.declarations) {
      const weak = initializer !== undefined && /^new Weak(Map|Set)\b/.test(initializer.getText());
      if (ts.isIdentifier(name) && !weak) names.add(name.text);
    }
  }
  return names;
}

/** The variable that an assignment, `++`, or a call such as `x.push(…)` changes. */
function changedName(node: ts.Node): ts.Identifier | undefined {
  if (ts.isBinaryExpression(node)) {
    const { kind } = node.operatorToken;
    const assigns = kind >= ts.SyntaxKind.FirstAssignment && kind <= ts.SyntaxKind.LastAssignment;
    return assigns ? ownerOf(node.left) : undefined;
  }
  if (ts.isPostfixUnaryExpression(node)) return ownerOf(node.operand);
  if (ts.isPrefixUnaryExpression(node)) {
    const { operator } = node;
    const steps =
      operator === ts.SyntaxKind.PlusPlusToken || operator === ts.SyntaxKind.MinusMinusToken;
    return steps ? ownerOf(node.operand) : undefined;
  }
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression))
    return undefined;
  const { name, expression } = node.expression;
  return CHANGES.test(name.text) ? ownerOf(expression) : undefined;
}

/** `x` of `x`, `x[i]` and `x.length`. */
function ownerOf(place: ts.Expression): ts.Identifier | undefined {
  if (ts.isIdentifier(place)) return place;
  const inside = ts.isElementAccessExpression(place) || ts.isPropertyAccessExpression(place);
  return inside && ts.isIdentifier(place.expression) ? place.expression : undefined;
}

function isInFunction(node: ts.Node): boolean {
  for (let at = node.parent; at !== undefined; at = at.parent)
    if (ts.isFunctionLike(at)) return true;
  return false;
}

/** A static field that can be assigned to. */
function staticFields(source: RepositoryFile): Offence[] {
  return nodes(source).flatMap((node) => {
    if (!ts.isPropertyDeclaration(node)) return [];
    const kinds = node.modifiers?.map(({ kind }) => kind) ?? [];
    const changes =
      kinds.includes(ts.SyntaxKind.StaticKeyword) && !kinds.includes(ts.SyntaxKind.ReadonlyKeyword);
    return changes ? [offenceAt(source, node, 'a static field that is not readonly')] : [];
  });
}
