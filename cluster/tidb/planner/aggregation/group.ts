import { ER } from '../../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../../shared/errors.ts';
import { type Aggregate, aggregateType } from '../../executor/aggregate/aggregate.ts';
import type { Compiled } from '../../executor/context.ts';
import type {
  AggregateCall,
  ColumnReference,
  Expression,
  Select,
  SelectExpression,
} from '../../sql/ast/ast.ts';
import {
  aboveGroups,
  aggregatesIn,
  columnsIn,
  isQuery,
  nodesIn,
  shapeOf,
} from '../../sql/ast/walk.ts';
import { inClause } from '../clause.ts';
import { refuseParameter } from '../clause-names.ts';
import { outerColumnsOf } from '../outer-columns.ts';
import { distinctOf } from '../reading/estimate.ts';
import {
  findColumn,
  type PlanEnvironment,
  type Scope,
  type ScopeResolver,
  soleColumn,
} from '../scope.ts';
import { PlanResolver, type Source } from '../source.ts';
import { AggregationPlanner, type GroupKey } from './aggregation.ts';

/**
 * Plans GROUP BY and aggregates; undefined if the query has neither. The aliases and positions in
 * its clauses must already be resolved.
 */
export function group(
  { groupBy, having, orderBy, windows }: Select,
  items: readonly SelectExpression[],
  resolver: PlanResolver,
  source: Source,
): PlanResolver | undefined {
  const above = [items, having ?? [], orderBy, windows];
  const calls = aggregatesIn(above);
  if (calls.length === 0 && groupBy.length === 0) return undefined;
  const { scope, env } = resolver;
  const expressions = groupBy.map(({ expression }) => expression);
  const compiled = inClause('group statement', () => expressions.map((key) => resolver.bind(key)));
  const free = ungroupedColumns(above, expressions, items, resolver);
  for (const { column = -1 } of compiled) free.delete(column);
  const byShape = new Map([...calls, ...free.values()].map((call) => [shapeOf(call), call]));
  const unique = [...byShape.values()];
  const isReferenced = referencedKeys(above, scope);
  const kept = expressions.map((key, i) => isReferenced(key, compiled[i]?.column));
  // The output needs at least one column to carry the row count.
  if (unique.length === 0 && !kept.includes(true)) kept[0] = true;
  const keys = compiled.map((key, i): GroupKey => {
    const distinct = scope[key.column ?? -1]?.distinct ?? distinctOf(source.plan.estimate);
    const expression = expressions[i] as Expression;
    return { expression, compiled: key, kept: kept[i] === true, distinct };
  });
  const aggregates = unique.map((call) => aggregate(call, resolver));
  const planner = new AggregationPlanner({ keys, calls: unique, aggregates }, resolver);
  const { plan, labels } = planner.plan();
  const firstRows = new Map([...free].map(([column, call]) => [shapeOf(call), column]));
  const outputs = [...byShape.keys()].map((shape) => ({ shape, input: firstRows.get(shape) }));
  for (const key of keys) {
    if (key.kept) outputs.push({ shape: shapeOf(key.expression), input: key.compiled.column });
  }
  return new GroupedResolver(env, { scope, plan }, outputs, labels);
}

/**
 * Which keys the parent operators reference; TiDB keeps a FIRST_ROW of each. A subquery counts as
 * referencing every key that its names could mean.
 */
function referencedKeys(
  above: unknown,
  scope: Scope,
): (key: Expression, column?: number) => boolean {
  const nodes = aboveGroups(above);
  const shapes = nodes.map(shapeOf);
  const columns = nodes.map((node) => node.kind === 'column' && findColumn(scope, node));
  const names = columnsIn(nodes.filter(isQuery)).map(({ name }) => name.toLowerCase());
  return (key, column = -1) =>
    columns.includes(column) ||
    names.some((name) => name === scope[column]?.name) ||
    shapes.includes(shapeOf(key));
}

/** Rejects an aggregate over only outer columns, which would belong to the outer query. */
function rejectOuterAggregate({ args }: AggregateCall, { scope, env }: ScopeResolver): void {
  const columns = columnsIn(args);
  const areOuter = columns.every(
    (each) => soleColumn(scope, each) === undefined && env.outer?.label(each) !== undefined,
  );
  if (columns.length === 0 || !areOuter) return;
  throw notSimulated('an aggregate over columns of the surrounding query');
}

/** Compiles an aggregate. SUM and AVG add a quotient at its full precision. */
function aggregate(call: AggregateCall, resolver: ScopeResolver): Aggregate {
  rejectOuterAggregate(call, resolver);
  const keys = call.orderBy.map(({ expression }) => {
    refuseParameter(expression);
    if (expression.kind !== 'literal' || expression.type !== 'int') return expression;
    const argument = call.args[Number(expression.value) - 1];
    if (argument !== undefined) return argument;
    throw new SqlError(
      ER.BAD_FIELD_ERROR,
      `Unknown column '${expression.value}' in 'order clause'`,
    );
  });
  const args = [...call.args, ...keys].map((arg) => {
    const compiled = resolver.bind(arg);
    const sums = call.name === 'SUM' || call.name === 'AVG';
    const divides = nodesIn(arg).some((node) => node.kind === 'binary' && node.operator === '/');
    return sums && compiled.type.kind === 'decimal' && divides
      ? { ...compiled, type: { ...compiled.type, ownDigits: true as const } }
      : compiled;
  });
  const name: Aggregate['name'] = call.name === 'ANY_VALUE' ? 'FIRST_ROW' : call.name;
  const { distinct, separator } = call;
  const known = { name, distinct, args, separator: separator ?? ',' };
  const type = aggregateType(name, args);
  if (keys.length === 0) return { ...known, type };
  return { ...known, type, order: call.orderBy.map(({ descending }) => descending) };
}

/** Resolves aggregates and keys to their columns in an aggregation's output. */
class GroupedResolver extends PlanResolver {
  constructor(
    env: PlanEnvironment,
    grouped: Pick<Source, 'scope' | 'plan'>,
    /** For each output column, its expression and the input column that it copies, if any. */
    private readonly outputs: readonly { shape: string; input: number | undefined }[],
    private readonly labels: readonly string[],
  ) {
    super(env, grouped);
  }

  override replaced(expression: Expression): Compiled | undefined {
    return this.output(this.outputIndexOf(expression)) ?? super.replaced(expression);
  }

  override label(expression: Expression): string | undefined {
    return this.labels[this.outputIndexOf(expression)] ?? super.label(expression);
  }

  override ownColumn(reference: ColumnReference): Compiled | undefined {
    const column = findColumn(this.scope, reference) ?? -1;
    return this.output(this.outputs.findLastIndex(({ input }) => input === column));
  }

  override distinctAt(): undefined {
    return undefined;
  }

  protected override labelAt(column: number): string | undefined {
    return this.labels[column];
  }

  private outputIndexOf(expression: Expression): number {
    if (expression.kind === 'literal' || expression.kind === 'parameter') return -1;
    const wanted = shapeOf(expression);
    return this.outputs.findLastIndex(({ shape }) => shape === wanted);
  }
}

/**
 * Non-key columns that are referenced above an aggregation, by input position. Each takes the value
 * from its group's first row.
 *
 * @param items the select list, whose aliases subqueries in HAVING and ORDER BY may reference
 */
function ungroupedColumns(
  above: readonly unknown[],
  keys: readonly Expression[],
  items: readonly SelectExpression[],
  input: ScopeResolver,
): Map<number, AggregateCall> {
  const shapes = new Set(keys.map(shapeOf));
  const isFree = (node: unknown): boolean => !shapes.has(shapeOf(node));
  const columns = aboveGroups(above, isFree).flatMap((node) => {
    if (isQuery(node)) return outerColumnsOf(node, items, input);
    return node.kind === 'column' && isFree(node) ? node : [];
  });
  const found = new Map<number, AggregateCall>();
  for (const column of columns) {
    const at = soleColumn(input.scope, column);
    if (at !== undefined && !found.has(at)) found.set(at, anyValue(column));
  }
  return found;
}

function anyValue(column: ColumnReference): AggregateCall {
  return {
    kind: 'aggregate',
    name: 'ANY_VALUE',
    distinct: false,
    args: [column],
    orderBy: [],
    separator: undefined,
  };
}
