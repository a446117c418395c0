import { ER } from '../../../../base/error-codes.ts';
import { notSimulated } from '../../../shared/errors.ts';
import type { Compiled } from '../../executor/context.ts';
import { comparisonType } from '../../executor/expression/coerce.ts';
import { compile } from '../../executor/expression/expression.ts';
import { HashJoin } from '../../executor/join/hash-join.ts';
import { IndexJoin } from '../../executor/join/index-join.ts';
import { MergeJoin } from '../../executor/join/merge-join.ts';
import type { Plan } from '../../executor/plan.ts';
import { Sort } from '../../executor/sort/sort.ts';
import { isWrapped } from '../../schema/catalog-type.ts';
import type { Expression } from '../../sql/ast/ast.ts';
import { isNotNull } from '../../sql/ast/nodes.ts';
import { columnsIn } from '../../sql/ast/walk.ts';
import { sortedTexts } from '../explain-text.ts';
import { inapplicable, type JoinHint } from '../hints.ts';
import { ascending } from '../order-by.ts';
import { costSettings, type PlanEnvironment, type Scope, ScopeResolver } from '../scope.ts';
import { filtered, onlyUses, referenceTo, type Source, takeOwn } from '../source.ts';
import { hashJoinCost, lookUpJoinCost, planCost } from './join-cost.ts';

type Side = 'left' | 'right';

/** `a = b` with one side on each input of a join. */
export type EqualPair = Readonly<Record<Side, Compiled>>;

interface JoinRequest extends Readonly<Record<Side, Source>> {
  readonly type: 'inner' | Side;
  /** Equalities known in advance, from USING and NATURAL. */
  readonly equal: readonly EqualPair[];
  /** All other conditions. */
  readonly conditions: readonly Expression[];
}

/** Joins two sources; the left columns come first. */
export function joined(request: JoinRequest, env: PlanEnvironment): Source {
  const { type } = request;
  const equal = [...request.equal];
  const conditions: Expression[] = [];
  for (const condition of request.conditions) {
    const pair = equalPair(condition, request, env);
    if (pair === undefined) conditions.push(condition);
    else equal.push(pair);
  }
  const input = (side: Side): Source =>
    type === side ? request[side] : withNonNullKeys(request[side], keysOf(equal, side), env);
  const [left, right] = [input('left'), input('right')];
  // Columns of the NULL-extended side become nullable.
  const columns = ({ scope }: Source, optional: boolean): Scope =>
    optional ? scope.map((column) => ({ ...column, notNull: false })) : scope;
  const scope = [...columns(left, type === 'right'), ...columns(right, type === 'left')];
  const plan = new JoinPlanner({ type, left, right, equal, conditions }, scope, env).plan();
  const shift = (at: number): number => at + left.scope.length;
  const shifted = right.locks.map((lock) => ({ ...lock, handle: lock.handle.map(shift) }));
  const wildcard = [...left.wildcard, ...right.wildcard.map(shift)];
  return { plan, scope, wildcard, locks: [...left.locks, ...shifted] };
}

function keysOf(equal: readonly EqualPair[], side: Side): Compiled[] {
  return equal.map((pair) => pair[side]);
}

function keysText(equal: readonly EqualPair[], side: Side): string {
  return equal.map((pair) => pair[side].text).join(', ');
}

/** Estimated join rows: the cross product divided by the largest distinct count of any key. */
export function joinRows(join: Omit<JoinRequest, 'conditions'>): number {
  const { type, left, right, equal } = join;
  const distinct = ({ scope, plan }: Source, { column = -1 }: Compiled): number =>
    Math.min(scope[column]?.distinct ?? plan.estimate, Math.max(1, plan.estimate));
  const values = equal.flatMap((pair) => [distinct(left, pair.left), distinct(right, pair.right)]);
  const rows = (left.plan.estimate * right.plan.estimate) / Math.max(1, ...values);
  return type === 'inner' ? rows : Math.max(rows, join[type].plan.estimate);
}

/** Recognizes `a = b` with one side on each input and types that key words can compare. */
export function equalPair(
  condition: Expression,
  { left: { scope: left }, right: { scope: right } }: Pick<JoinRequest, Side>,
  env: PlanEnvironment,
): EqualPair | undefined {
  if (condition.kind !== 'binary' || condition.operator !== '=') return undefined;
  const straight = onlyUses(condition.left, left) && onlyUses(condition.right, right);
  const crossed = onlyUses(condition.left, right) && onlyUses(condition.right, left);
  const constant =
    columnsIn(condition.left).length === 0 || columnsIn(condition.right).length === 0;
  if ((!straight && !crossed) || constant) return undefined;
  const [a, b] = straight ? [condition.left, condition.right] : [condition.right, condition.left];
  const pair = {
    left: new ScopeResolver(env, left).bind(a),
    right: new ScopeResolver(env, right).bind(b),
  };
  return comparableByWords(pair) ? pair : undefined;
}

function comparableByWords({ left, right }: EqualPair): boolean {
  if (left.type.collation !== right.type.collation) return false;
  if (left.type.bytes !== right.type.bytes) return false;
  if (left.type.json === true || right.type.json === true) return false;
  const same = comparisonType(left.type, right.type).kind;
  const words = same === 'int' || same === 'string' || same === 'real' || same === 'datetime';
  return (
    words &&
    left.type.kind === right.type.kind &&
    (left.type.scale === right.type.scale || same === 'string') &&
    isWrapped(left.type) === isWrapped(right.type)
  );
}

/**
 * Filters out a join side's rows with a NULL key, which cannot match. The filter is pushed down if
 * possible. Source: TiDB `LogicalJoin.deriveOtherConditions`.
 *
 * @param keys this side's join keys
 */
function withNonNullKeys(source: Source, keys: readonly Compiled[], env: PlanEnvironment): Source {
  const columns = new Set(keys.flatMap(({ column = -1 }) => source.scope[column] ?? []));
  const nullable = [...columns].filter(({ notNull }) => !notNull);
  return filtered(source, nullable.map(referenceTo).map(isNotNull), env);
}

/** In the older cost model, an index join must read this many times fewer rows than a scan. */
const LOOKUP_ADVANTAGE = 3;

/**
 * Chooses the join algorithm: merge or index join if hinted or cheaper, else hash join. Source:
 * TiDB `planner/core/exhaust_physical_plans.go`.
 */
class JoinPlanner {
  /** The non-key conditions, compiled for the joined row; `otherTexts` are their EXPLAIN texts. */
  private readonly other: readonly Compiled[];
  private readonly otherTexts: string[] = [];
  private readonly estimate: number;

  constructor(
    private readonly join: JoinRequest,
    scope: Scope,
    private readonly env: PlanEnvironment,
  ) {
    const resolver = new ScopeResolver(env, scope);
    this.other = join.conditions.map((condition) => compile(condition, resolver));
    this.estimate = joinRows(join);
    // EXPLAIN lists an outer join's one-sided conditions separately.
    const rest = new Set(join.conditions);
    const [left, right] = [takeOwn(rest, join.left.scope), takeOwn(rest, join.right.scope)];
    if (left.length > 0) this.otherTexts.push(`left cond:[${resolver.describe(left)}]`);
    if (right.length > 0) this.otherTexts.push(`right cond:${resolver.describe(right)}`);
    if (rest.size > 0) this.otherTexts.push(`other cond:${resolver.describe([...rest])}`);
  }

  plan(): Plan {
    const { env } = this;
    const joinHint = env.hints.joins.find(({ tables }) => this.sidesNamed(tables).length > 0);
    if (joinHint === undefined)
      return costSettings(env).model === 2 ? this.cheapest() : this.byRows();
    const plan = this.hinted(joinHint);
    if (plan === undefined)
      env.state.warn(ER.INTERNAL_ERROR, inapplicable(joinHint, this.join.equal.length > 0));
    return plan ?? this.hash();
  }

  private sidesNamed(tables: readonly string[]): Side[] {
    return RIGHT_FIRST.filter((side) => tables.includes(aliasOf(this.join[side]) ?? ''));
  }

  private hinted({ hint, tables }: JoinHint): Plan | undefined {
    const { equal } = this.join;
    if (hint === 'MERGE_JOIN') return equal.length > 0 ? this.merge(equal, true) : undefined;
    if (hint === 'INL_JOIN' || hint === 'INL_HASH_JOIN') {
      const joins = this.sidesNamed(tables).map((side) => this.lookUp(side, hint !== 'INL_JOIN'));
      return joins[0] ?? joins[1];
    }
    if (hint === 'HASH_JOIN' || !this.env.profile.planner.mergesLookUps) return this.hash();
    throw notSimulated('the hint INL_MERGE_JOIN');
  }

  private cheapest(): Plan {
    const { left, right, equal } = this.join;
    let best = this.hash();
    if (equal.length === 0) return best;
    const unhashed = this.sidesNamed(this.env.hints.noHashJoin).length > 0;
    let cost = unhashed ? Infinity : planCost(left.plan) + planCost(right.plan) + best.cost;
    // A merge join is considered only if both tables are already sorted by all join keys.
    const key = left.leaf?.keyOrder.slice(0, equal.length) ?? [];
    const sorted = key.flatMap((at) => equal.find((pair) => pair.left.column === at) ?? []);
    const merge = sorted.length === equal.length ? this.merge(sorted, false) : undefined;
    if (merge !== undefined && planCost(merge) <= cost) [best, cost] = [merge, planCost(merge)];
    for (const join of RIGHT_FIRST.flatMap((side) => this.lookUp(side) ?? [])) {
      if (planCost(join) < cost) [best, cost] = [join, planCost(join)];
    }
    return best;
  }

  private byRows(): Plan {
    const { join, estimate } = this;
    const inner = RIGHT_FIRST.find(
      (side) => estimate * LOOKUP_ADVANTAGE < join[side].plan.estimate,
    );
    return (inner && this.lookUp(inner)) ?? this.hash();
  }

  private hash(): Plan {
    const { left, right, equal } = this.join;
    const pairs = equal.map((pair) => `eq(${pair.left.text}, ${pair.right.text})`).join(' ');
    const join = new HashJoin(this.options(pairs === '' ? [] : [`equal:[${pairs}]`]));
    return join
      .withEstimate(this.estimate)
      .withCost(
        hashJoinCost(left.plan, right.plan, equal.length, costSettings(this.env).concurrency),
      );
  }

  /** @param sorts add a Sort to a side that is not already sorted */
  private merge(equal: readonly EqualPair[], sorts: boolean): Plan | undefined {
    const inOrder = (side: Side): Plan | undefined => {
      const { leaf, plan } = this.join[side];
      const keys = keysOf(equal, side).map(ascending);
      return leaf?.ordered(keys) ?? (sorts ? new Sort(plan, keys) : undefined);
    };
    const [left, right] = [inOrder('left'), inOrder('right')];
    if (left === undefined || right === undefined) return undefined;
    const texts = [`left key:${keysText(equal, 'left')}`, `right key:${keysText(equal, 'right')}`];
    return new MergeJoin({ ...this.options(texts), left, right, equal }).withEstimate(
      this.estimate,
    );
  }

  /** An index join with the given inner side; undefined if that side has no usable index. */
  private lookUp(inner: Side, hashes?: boolean): Plan | undefined {
    const { join, estimate } = this;
    const { type, equal } = join;
    if (type === inner) return undefined;
    const outer = inner === 'left' ? 'right' : 'left';
    const { plan } = join[outer];
    const matches = estimate / Math.max(1, plan.estimate);
    const found = join[inner].leaf?.lookedUp(keysOf(equal, inner), keysOf(equal, outer), matches);
    if (found === undefined) return undefined;
    const used = found.ranges.used.map((at) => equal[at] as EqualPair);
    const pairs = equal.map((pair) => `eq(${pair[outer].text}, ${pair[inner].text})`);
    const options = this.options([
      `outer key:${keysText(used, outer)}`,
      `inner key:${keysText(used, inner)}`,
      `equal cond:${sortedTexts(pairs).join(', ')}`,
    ]);
    options[inner] = found.plan;
    const { concurrency } = costSettings(this.env);
    const { cost, hashesOuter } = lookUpJoinCost(plan, found.plan, used.length, concurrency);
    const variant = { innerLeft: inner === 'left', hashesOuter: hashes ?? hashesOuter };
    return new IndexJoin({ ...options, ...variant, ranges: found.ranges })
      .withEstimate(estimate)
      .withCost(cost - planCost(plan) - planCost(found.plan));
  }

  private options(texts: readonly string[]) {
    const { type, left, right, equal } = this.join;
    const info = [...texts, ...this.otherTexts].join(', ');
    return { type, left: left.plan, right: right.plan, equal, other: this.other, info };
  }
}

const RIGHT_FIRST: readonly Side[] = ['right', 'left'];

/** The alias of a source, if it is a single table. */
function aliasOf({ scope }: Source): string | undefined {
  const [first] = scope;
  if (first === undefined || scope.some(({ table }) => table !== first.table)) return undefined;
  return first.table;
}
