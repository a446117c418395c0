import { Projection } from '../executor/basic/projection.ts';
import { Selection } from '../executor/basic/selection.ts';
import type { Compiled } from '../executor/context.ts';
import { compile } from '../executor/expression/expression.ts';
import { columnAt } from '../executor/expression/expression-constant.ts';
import { type AppliedSubquery, Apply } from '../executor/join/apply.ts';
import type { Plan } from '../executor/plan.ts';
import type { LockedTable } from '../executor/read/select-lock.ts';
import type { ColumnReference, Expression } from '../sql/ast/ast.ts';
import { columnNode } from '../sql/ast/nodes.ts';
import { columnsIn, hasSubquery, rebuilt, shapeOf } from '../sql/ast/walk.ts';
import type { TableLeaf } from './reading/table-leaf.ts';
import {
  findColumn,
  newLabel,
  type PlanEnvironment,
  type Scope,
  type ScopeColumn,
  ScopeResolver,
} from './scope.ts';

/** A planned FROM clause, or a part of one. */
export interface Source {
  readonly plan: Plan;
  readonly scope: Scope;
  /** Positions in the scope of the columns of `*`, in that order. */
  readonly wildcard: readonly number[];
  /** Tables whose rows FOR UPDATE would lock. */
  readonly locks: readonly LockedTable[];
  /** Set if this is a single table and `plan` is just its reader. */
  readonly leaf?: TableLeaf | undefined;
}

/** The query's requirements on its tables. */
export interface Usage {
  /** All columns that are not hidden. */
  readonly all: boolean;
  /** Lower-case names of the columns that it references. */
  readonly names: ReadonlySet<string>;
  /** FROM has only this table, so every unqualified name refers to it. */
  readonly alone?: boolean;
  /** Handles are needed for locking or writing. */
  readonly handles: boolean;
}

/** The WHERE conditions not yet applied. A source removes those that it applies. */
export type Pool = Set<Expression>;

/** Whether an expression has no subquery and all its names resolve in a scope. */
export function onlyUses(expression: Expression, scope: Scope): boolean {
  if (hasSubquery(expression)) return false;
  return columnsIn(expression).every((reference) => findColumn(scope, reference) !== undefined);
}

/** Removes and returns the conditions of a pool that involve only this scope. */
export function takeOwn(pool: Pool, scope: Scope): Expression[] {
  const own = [...pool].filter((condition) => onlyUses(condition, scope));
  for (const condition of own) pool.delete(condition);
  return own;
}

/** Adds filter conditions to a source, pushing them down if it is a single table. */
export function filtered(source: Source, conditions: Expression[], env: PlanEnvironment): Source {
  if (conditions.length === 0) return source;
  const leaf = source.leaf?.with(conditions);
  const plan = leaf?.reader() ?? new PlanResolver(env, source).filter(conditions);
  return { ...source, leaf, plan };
}

/** A fully qualified reference to a scope column. */
export function referenceTo({ database, table, name }: ScopeColumn): ColumnReference {
  return columnNode(name, table, database);
}

/** Fully qualifies the names that resolve in a scope, so that they stay unambiguous after joins. */
export function qualified(expression: Expression, scope: Scope): Expression {
  return rebuilt(expression, (node) => {
    const at = node.kind === 'column' ? findColumn(scope, node) : undefined;
    return at === undefined ? undefined : referenceTo(scope[at] as ScopeColumn);
  });
}

/**
 * Resolves names over a plan that it can extend: each correlated subquery in a compiled expression
 * adds an `Apply` on top.
 */
export class PlanResolver extends ScopeResolver {
  /** Looks up a select item by name, in clauses whose subqueries can see aliases. */
  itemNamed: ((reference: ColumnReference) => Expression | undefined) | undefined;
  /** Columns of window functions and other once-evaluated expressions, by expression shape. */
  private readonly computed = new Map<string, Compiled>();

  /** The plan over whose rows the expressions are evaluated. */
  plan: Plan;

  constructor(
    env: PlanEnvironment,
    private readonly source: Pick<Source, 'plan' | 'scope' | 'leaf'>,
  ) {
    super(env, source.scope);
    this.plan = source.plan;
  }

  /** The table to push operators down to, while the plan is still just its reader. */
  get leaf(): TableLeaf | undefined {
    return this.plan === this.source.plan ? this.source.leaf : undefined;
  }

  /** Adds a Selection for these conditions. */
  filter(conditions: readonly Expression[]): Plan {
    if (conditions.length === 0) return this.plan;
    // Compile first: subqueries in the conditions extend the plan.
    const compiled = conditions.map((condition) => compile(condition, this));
    this.plan = new Selection(this.plan, compiled, this.describe(conditions));
    return this.plan;
  }

  /** Makes later occurrences of an expression resolve to this column. */
  substitute(expression: Expression, column: Compiled): void {
    this.computed.set(shapeOf(expression), column);
    this.env.texts?.addColumn(column);
  }

  override resolveForSubquery(reference: ColumnReference): Compiled | undefined {
    const item = this.itemNamed?.(reference);
    return item === undefined ? this.ownColumn(reference) : compile(item, this);
  }

  override replaced(expression: Expression): Compiled | undefined {
    return this.computedColumn(expression);
  }

  override label(expression: Expression): string | undefined {
    return this.computedColumn(expression)?.text ?? super.label(expression);
  }

  get hasComputed(): boolean {
    return this.computed.size > 0;
  }

  /** Appends columns for these values in one projection; their `text` is their EXPLAIN name. */
  compute(values: readonly Compiled[]): Compiled[] {
    if (values.length === 0) return [];
    const own = this.plan.types.map((type, at) => columnAt(at, type));
    const added = values.map(({ type }, i) => columnAt(own.length + i, type, newLabel(this.env)));
    const shown = own.map((_, at) => this.labelAt(at) ?? '');
    for (const { column, text = '' } of this.computed.values()) shown[column as number] = text;
    shown.push(...values.map(({ text }, i) => `${text}->${added[i]?.text}`));
    this.plan = new Projection(this.plan, [...own, ...values], shown.join(', '));
    return added;
  }

  /** The estimated distinct count of a plan column, if known. */
  distinctAt(column: number): number | undefined {
    return this.scope[column]?.distinct;
  }

  /** Name in EXPLAIN of a column that was there before any was added. */
  protected labelAt(column: number): string | undefined {
    return this.scope[column]?.label;
  }

  /** A reference to a plan column; undefined for -1. */
  protected output(at: number): Compiled | undefined {
    const type = this.plan.types[at];
    return type && columnAt(at, type);
  }

  private computedColumn(expression: Expression): Compiled | undefined {
    return this.computed.size === 0 ? undefined : this.computed.get(shapeOf(expression));
  }

  protected override applied(subquery: AppliedSubquery): Compiled {
    this.plan = new Apply(this.plan, subquery);
    return columnAt(this.plan.types.length - 1, subquery.value.type);
  }
}
