import { notSimulated } from '../../../../shared/errors.ts';
import type { Compiled } from '../../../executor/context.ts';
import { comparisonType } from '../../../executor/expression/coerce.ts';
import { compile } from '../../../executor/expression/expression.ts';
import { HashJoin } from '../../../executor/join/hash-join.ts';
import { IndexJoin } from '../../../executor/join/index-join.ts';
import { MergeJoin } from '../../../executor/join/merge-join.ts';
import type { Plan } from '../../../executor/plan.ts';
import { Sort } from '../../../executor/sort/sort.ts';
import { isWrapped } from '../../../schema/catalog-type.ts';
import type { Expression } from '../../ast/ast.ts';
import { isNotNull } from '../../ast/nodes.ts';
import { inapplicable, type JoinHint } from '../hints.ts';
import { ascending } from '../order-by.ts';
import { rowWidth } from '../reading/estimate.ts';
import { costSettings, type PlanEnvironment, type Scope, ScopeResolver } from '../scope.ts';
import { filtered, onlyUses, referenceTo, type Source, takeOwn } from '../source.ts';
import { sortedTexts } from '../texts.ts';
import { columnsIn } from '../walk.ts';

type Side = 'left' | 'right';

/** `a = b` with one side on each input of a join. */
export type EqualPair = Readonly<Record<Side, Compiled>>;

interface JoinRequest extends Readonly<Record<Side, Source>> {
  readonly type: 'inner' | Side;
  /** Known to be equal, as by USING and NATURAL. */
  readonly equal: readonly EqualPair[];
  /** All other conditions. */
  readonly conditions: readonly Expression[];
}

/** Joins two sources, columns of the left before those of the right. */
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
    type === side ? request[side] : withFilledKeys(request[side], keysOf(equal, side), env);
  const [left, right] = [input('left'), input('right')];
  // Columns of the optional side may be NULL from now on.
  const columns = ({ scope }: Source, optional: boolean): Scope =>
    optional ? scope.map((column) => ({ ...column, filled: false })) : scope;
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

/** Without equal values every row meets every row. Of several keys that with most values counts. */
export function joinRows(join: Omit<JoinRequest, 'conditions'>): number {
  const { type, left, right, equal } = join;
  const distinct = ({ scope, plan }: Source, { column = -1 }: Compiled): number =>
    Math.min(scope[column]?.distinct ?? plan.estimate, Math.max(1, plan.estimate));
  const values = equal.flatMap((pair) => [distinct(left, pair.left), distinct(right, pair.right)]);
  const rows = (left.plan.estimate * right.plan.estimate) / Math.max(1, ...values);
  return type === 'inner' ? rows : Math.max(rows, join[type].plan.estimate);
}

/** `a = b` with one side on each input, of types that words can compare. */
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
 * A side of a join without the rows whose key is NULL, since those match no row: the stores leave
 * them out, or a Selection does. Source: TiDB `LogicalJoin.deriveOtherConditions`.
 *
 * @param keys the columns that the other side's must equal
 */
function withFilledKeys(source: Source, keys: readonly Compiled[], env: PlanEnvironment): Source {
  const columns = new Set(keys.flatMap(({ column = -1 }) => source.scope[column] ?? []));
  const nullable = [...columns].filter(({ filled }) => !filled);
  return filtered(source, nullable.map(referenceTo).map(isNotNull), env);
}

/** In the older cost model an index join has to look up so much less than there is. */
const LOOKUP_ADVANTAGE = 3;

/**
 * Picks the algorithm of a join: merging or looking up, where a hint wants it or it is plainly
 * cheaper, and otherwise hashing. Source: TiDB `planner/core/exhaust_physical_plans.go`.
 */
class JoinPlanner {
  /** Conditions beside the keys, compiled for the joined row, and as EXPLAIN shows them. */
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
    // An outer join tests those on one side only by themselves.
    const rest = new Set(join.conditions);
    const [left, right] = [takeOwn(rest, join.left.scope), takeOwn(rest, join.right.scope)];
    if (left.length > 0) this.otherTexts.push(`left cond:[${resolver.describe(left)}]`);
    if (right.length > 0) this.otherTexts.push(`right cond:${resolver.describe(right)}`);
    if (rest.size > 0) this.otherTexts.push(`other cond:${resolver.describe([...rest])}`);
  }

  plan(): Plan {
    const { env } = this;
    const wish = env.hints.joins.find(({ tables }) => this.sidesNamed(tables).length > 0);
    if (wish === undefined) return costSettings(env).model === 2 ? this.cheapest() : this.byRows();
    const plan = this.wished(wish);
    if (plan === undefined) env.state.warn(1815, inapplicable(wish, this.join.equal.length > 0));
    return plan ?? this.hash();
  }

  private sidesNamed(tables: readonly string[]): Side[] {
    return RIGHT_FIRST.filter((side) => tables.includes(aliasOf(this.join[side]) ?? ''));
  }

  private wished({ hint, tables }: JoinHint): Plan | undefined {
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
    const unhashed = this.sidesNamed(this.env.hints.unhashed).length > 0;
    let cost = unhashed ? Infinity : planCost(left.plan) + planCost(right.plan) + best.cost;
    // Merging is considered where both tables have the order of all pairs by themselves.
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
      .withCost(hashJoinCost(left.plan, right.plan, equal.length));
  }

  /** @param sorts a side that is not in order is sorted */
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

  /** The inner side's rows by the keys of the outer side's; undefined without an index for it. */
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
    const { cost, hashesOuter } = lookUpJoinCost(plan, found.plan, equal.length);
    const way = { innerLeft: inner === 'left', hashesOuter: hashes ?? hashesOuter };
    return new IndexJoin({ ...options, ...way, ranges: found.ranges })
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

/** Name of a source in the statement, if it is one table. */
function aliasOf({ scope }: Source): string | undefined {
  const [first] = scope;
  if (first === undefined || scope.some(({ table }) => table !== first.table)) return undefined;
  return first.table;
}

/**
 * Costs of the ways to join: the cheapest wins. Source: TiDB `plan_cost_ver2.go`. In the older
 * model hashing is left where looking up does not cost plainly less.
 */

/** Nanoseconds of one step on one row, and of keeping one byte. */
const CPU_FACTOR = 49.9;
const MEMORY_FACTOR = 0.2;
const START = 30 * CPU_FACTOR;
const WORKERS = 5;
/** Steps for each outer row of an index join. */
const TASK_STEPS = 10;
/** Outer rows are looked up together: a batch costs less than its rows by this factor. */
const BATCH_RATIO = 6;
/** Texts are mostly as short as this. */
const TEXT_BYTES = 10;

/** Cost of a plan with all below it: that of the rows which its readers read. */
function planCost(plan: Plan): number {
  return plan.inputs.reduce((sum, input) => sum + planCost(input), plan.cost);
}

/** A hash join beyond its inputs. */
function hashJoinCost(left: Plan, right: Plan, keys: number): number {
  const [build, probe] = left.estimate < right.estimate ? [left, right] : [right, left];
  const probing = CPU_FACTOR * (keys + 1) * probe.estimate;
  return START + tableCost(build.estimate, build, keys) + probing / WORKERS;
}

function tableCost(rows: number, { types }: Plan, keys: number): number {
  const bytes = types.reduce((sum, type) => {
    return sum + (type.kind === 'string' ? Math.min(type.length, TEXT_BYTES) : rowWidth([type]));
  }, 0);
  return rows * (CPU_FACTOR * (keys + 1) + MEMORY_FACTOR * bytes);
}

/**
 * An index join with all below it, and of which side's rows it makes its hash table.
 *
 * @param inner reads the rows that one outer row leads to
 */
function lookUpJoinCost(outer: Plan, inner: Plan, keys: number) {
  const { estimate: rows } = outer;
  const ofOuter = tableCost(rows, outer, keys);
  const ofInner = tableCost(rows * inner.estimate, inner, keys);
  const probing = (planCost(inner) * rows) / BATCH_RATIO;
  const own = START + CPU_FACTOR * TASK_STEPS * rows;
  const table = Math.min(ofOuter, ofInner);
  return {
    cost: planCost(outer) + own + (probing + table) / WORKERS,
    hashesOuter: ofOuter < ofInner,
  };
}
