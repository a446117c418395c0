import { Projection } from '../../executor/basic/projection.ts';
import { Selection } from '../../executor/basic/selection.ts';
import type { Compiled } from '../../executor/context.ts';
import { compile } from '../../executor/expression/expression.ts';
import { columnAt } from '../../executor/expression/expression-constant.ts';
import { type AppliedSubquery, Apply } from '../../executor/join/apply.ts';
import type { Plan } from '../../executor/plan.ts';
import type { LockedTable } from '../../executor/write/select-lock.ts';
import type { ColumnReference, Expression } from '../ast/ast.ts';
import { columnNode } from '../ast/nodes.ts';
import type { TableLeaf } from './reading/table-leaf.ts';
import {
  findColumn,
  newLabel,
  type PlanEnvironment,
  type Scope,
  type ScopeColumn,
  ScopeResolver,
} from './scope.ts';
import { columnsIn, hasSubquery, rebuilt, shapeOf } from './walk.ts';

/** A planned FROM clause, or a part of one. */
export interface Source {
  readonly plan: Plan;
  readonly scope: Scope;
  /** Positions in the scope of the columns of `*`, in that order. */
  readonly wildcard: readonly number[];
  /** Tables whose rows FOR UPDATE would lock. */
  readonly locks: readonly LockedTable[];
  /** Set where this is one table and `plan` nothing but its reader. */
  readonly leaf?: TableLeaf | undefined;
}

/** Columns and rows that the query wants of its tables. */
export interface Usage {
  /** All columns that are not hidden. */
  readonly all: boolean;
  /** Lower-case names of the columns that it mentions. */
  readonly names: ReadonlySet<string>;
  /** FROM names nothing else: a bare name can mean nothing but its columns. */
  readonly alone?: boolean;
  /** Handles are needed, to lock by or to write to. */
  readonly handles: boolean;
}

/** Conditions of WHERE; those that a source has taken over are removed. */
export type Pool = Set<Expression>;

/** Whether all names of an expression lead into a scope, and it holds no subquery. */
export function onlyUses(expression: Expression, scope: Scope): boolean {
  if (hasSubquery(expression)) return false;
  return columnsIn(expression).every((reference) => findColumn(scope, reference) !== undefined);
}

/** Takes the conditions out of a pool that speak of nothing but a scope. */
export function takeOwn(pool: Pool, scope: Scope): Expression[] {
  const own = [...pool].filter((condition) => onlyUses(condition, scope));
  for (const condition of own) pool.delete(condition);
  return own;
}

/** A source with further conditions, which the stores check where it is one table. */
export function filtered(source: Source, conditions: Expression[], env: PlanEnvironment): Source {
  if (conditions.length === 0) return source;
  const leaf = source.leaf?.with(conditions);
  const plan = leaf?.reader() ?? new PlanResolver(env, source).filter(conditions);
  return { ...source, leaf, plan };
}

/** A reference that leads to this column of a scope, also beside columns of the same name. */
export function referenceTo({ database, table, name }: ScopeColumn): ColumnReference {
  return columnNode(name, table, database);
}

/** The expression with the names that lead into a scope spelled out: they lead there anywhere. */
export function qualified(expression: Expression, scope: Scope): Expression {
  return rebuilt(expression, (node) => {
    const at = node.kind === 'column' ? findColumn(scope, node) : undefined;
    return at === undefined ? undefined : referenceTo(scope[at] as ScopeColumn);
  });
}

/**
 * Resolves names over the rows of a plan that can be given more columns: correlated subqueries of
 * the expressions compiled are run by an `Apply` on top of it.
 */
export class PlanResolver extends ScopeResolver {
  /** The select list's item of a name, where subqueries see those. */
  itemNamed: ((reference: ColumnReference) => Expression | undefined) | undefined;
  /** Window functions, and others to be computed once, by their text. */
  private readonly computed = new Map<string, Compiled>();

  /** The plan whose rows the expressions are computed on. */
  plan: Plan;

  constructor(
    env: PlanEnvironment,
    private readonly source: Pick<Source, 'plan' | 'scope' | 'leaf'>,
  ) {
    super(env, source.scope);
    this.plan = source.plan;
  }

  /** The table whose stores may help, as long as the plan is nothing but its reader. */
  get leaf(): TableLeaf | undefined {
    return this.plan === this.source.plan ? this.source.leaf : undefined;
  }

  /** Lets only rows pass for which all conditions hold. */
  filter(conditions: readonly Expression[]): Plan {
    if (conditions.length === 0) return this.plan;
    // Subqueries among them change the plan.
    const compiled = conditions.map((condition) => compile(condition, this));
    this.plan = new Selection(this.plan, compiled, this.describe(conditions));
    return this.plan;
  }

  /** From now on a column of the plan stands for expressions that read alike. */
  stand(expression: Expression, column: Compiled): void {
    this.computed.set(shapeOf(expression), column);
    this.env.texts?.addColumn(column);
  }

  override shownBelow(reference: ColumnReference): Compiled | undefined {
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

  /** Makes columns of values by one projection; their texts are their names in EXPLAIN. */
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

  /** Different values of a column of the plan, if known. */
  distinctAt(column: number): number | undefined {
    return this.scope[column]?.distinct;
  }

  /** Name in EXPLAIN of a column that was there before any was added. */
  protected labelAt(column: number): string | undefined {
    return this.scope[column]?.label;
  }

  /** A column of the plan; none for -1. */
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
