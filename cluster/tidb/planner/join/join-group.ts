import type { Plan } from '../../executor/plan.ts';
import type { Expression } from '../../sql/ast/ast.ts';
import { columnsIn, equalSides, rebuilt, shapeOf } from '../../sql/ast/walk.ts';
import { MIRRORED } from '../reading/bounding.ts';
import type { TableLeaf } from '../reading/table-leaf.ts';
import { columnOf, type PlanEnvironment, type ScopeColumn } from '../scope.ts';
import { filtered, type Pool, type Source, takeOwn } from '../source.ts';
import { equalPair, joined, joinRows } from './join-plan.ts';

/**
 * Inner-joined tables and their conditions, which the planner may join in any order. The resulting
 * wildcard keeps the source order.
 */
export interface JoinGroup {
  readonly members: readonly Source[];
  /** With fully qualified column names. */
  readonly conditions: readonly Expression[];
}

/** Joins two sources on all pending conditions that involve only them. */
type Join = (left: Source, right: Source) => Source;

export function joinAll(group: JoinGroup, env: PlanEnvironment): Source {
  const { members, conditions } = propagated(group, env);
  const pending = new Set(conditions);
  const join: Join = (left, right) => {
    const own = takeOwn(pending, [...left.scope, ...right.scope]);
    return joined({ type: 'inner', left, right, conditions: own, equal: [] }, env);
  };
  const whole = env.hints.keepsOrder ? members.reduce(join) : greedily(members, pending, join, env);
  const written = members.flatMap(({ wildcard, scope }) => wildcard.map((at) => scope[at]));
  return { ...whole, wildcard: written.map((each) => whole.scope.indexOf(each as ScopeColumn)) };
}

/**
 * Starts with the cheapest member and repeatedly adds the connected member that gives the cheapest
 * join. Unconnected trees are then joined pairwise. Source: TiDB
 * `planner/core/rule_join_reorder_greedy.go`.
 */
function greedily(
  members: readonly Source[],
  pending: Pool,
  join: Join,
  env: PlanEnvironment,
): Source {
  const led = [...new Set(env.hints.leading)].flatMap(
    (name) => members.find(({ scope }) => scope[0]?.table === name) ?? [],
  );
  const rest = members
    .filter((member) => !led.includes(member))
    .sort((a, b) => cumulativeRows(a.plan) - cumulativeRows(b.plan));
  if (led.length > 0) rest.unshift(led.reduce(join));
  const cost = (left: Source, right: Source): number => {
    const equal = [...pending].flatMap((each) => equalPair(each, { left, right }, env) ?? []);
    const rows = equal.length === 0 ? Infinity : joinRows({ type: 'inner', left, right, equal });
    return rows + cumulativeRows(left.plan) + cumulativeRows(right.plan);
  };
  const grown = (tree: Source): Source => {
    const costs = rest.map((member) => cost(tree, member));
    const least = Math.min(...costs);
    const [next] = least < Infinity ? rest.splice(costs.indexOf(least), 1) : [];
    return next === undefined ? tree : grown(join(tree, next));
  };
  let parts: Source[] = [];
  while (rest.length > 0) parts.push(grown(rest.shift() as Source));
  while (parts.length > 1) {
    parts = parts.flatMap((_, at, all) => (at % 2 === 0 ? all.slice(at, at + 2).reduce(join) : []));
  }
  return parts[0] as Source;
}

/** The cost of a join order: the total estimated rows of a plan and its descendants. */
function cumulativeRows(plan: Plan): number {
  return plan.inputs.reduce((sum, input) => sum + cumulativeRows(input), plan.estimate);
}

/**
 * Constant propagation: a comparison with constants also applies to every equated column. If both
 * columns become fixed, their equality is dropped. Source: TiDB `PropagateConstant`.
 */
function propagated(written: JoinGroup, env: PlanEnvironment): JoinGroup {
  const members = [...written.members];
  const tableOf = (operand: Expression): number =>
    members.findIndex(({ scope, leaf }) => columnOf(scope, operand)?.type.kind === 'int' && leaf);
  /** Copies the single-column conditions on `from` to the table of `to`. */
  const spread = (from: Expression, to: Expression): Expression[] => {
    const target = members[tableOf(to)] as Source;
    const known = boundsOf(to, target, to).map(shapeOf);
    const bounds = boundsOf(from, written.members[tableOf(from)] as Source, to);
    const added = bounds.filter((condition) => !known.includes(shapeOf(condition)));
    members[tableOf(to)] = filtered(target, added, env);
    return added;
  };
  const conditions = written.conditions.filter((condition) => {
    const [a, b] = equalSides(condition);
    if (!a || !b || tableOf(a) < 0 || tableOf(b) < 0 || tableOf(a) === tableOf(b)) return true;
    return [...spread(a, b), ...spread(b, a)].every((each) => equalSides(each).length === 0);
  });
  return { members, conditions };
}

/** A table's conditions that bound only `column`, rewritten to refer to `other`. */
function boundsOf(column: Expression, { leaf, scope }: Source, other: Expression): Expression[] {
  const bounds = (leaf as TableLeaf).request.conditions.filter((condition) => {
    const [first, ...more] = columnsIn(condition);
    if (first === undefined || more.length > 0) return false;
    return boundOperand(condition) === first && columnOf(scope, first) === columnOf(scope, column);
  });
  return rebuilt(bounds, ({ kind }) => (kind === 'column' ? other : undefined));
}

/** Operand that a condition compares with constants. */
function boundOperand(condition: Expression): Expression | undefined {
  if (condition.kind === 'in-list' || condition.kind === 'between') return condition.operand;
  if (condition.kind !== 'binary' || MIRRORED[condition.operator] === undefined) return undefined;
  const { left, right } = condition;
  if (left.kind === 'literal') return right;
  return right.kind === 'literal' ? left : undefined;
}
