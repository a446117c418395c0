import type {
  AggregateCall,
  AggregateName,
  Expression,
  QueryExpression,
  Select,
} from '../../sql/ast/ast.ts';
import { binaryNode } from '../../sql/ast/nodes.ts';
import { aggregatesIn, columnsIn, contains, isPure, isQuery, rebuilt } from '../../sql/ast/walk.ts';
import { nameOf } from '../clause-names.ts';
import { isPlain } from '../rewrite.ts';
import { type PlanEnvironment, ScopeResolver } from '../scope.ts';
import type { Pool, Source } from '../source.ts';
import { correlationOf, innerColumn, isJoinable, planInner, returning } from './correlation.ts';
import { joined } from './join-plan.ts';

/** Over no rows these are NULL, like the columns of an unmatched row. */
const NULL_IF_EMPTY: readonly AggregateName[] = ['SUM', 'AVG', 'MIN', 'MAX'];

const ZERO: Expression = { kind: 'literal', type: 'int', value: 0, ordinal: undefined };

/**
 * Rewrites `(SELECT f(SUM(x)) FROM u WHERE u.k = t.k)` to `f(g.s)` over an outer join with
 * `(SELECT k, SUM(x) AS s FROM u GROUP BY k) g`. Source: TiDB `rule_decorrelate.go`.
 */
export class AggregateSubqueries {
  private count = 0;

  constructor(
    /** FROM, with the joins that have been added. */
    public source: Source,
    private readonly env: PlanEnvironment,
  ) {}

  /** Rewrites the conditions of the pool, and returns the query with a rewritten select list. */
  join(select: Select, pool: Pool): Select {
    const { from, lock, items } = select;
    if (this.env.outer !== undefined || from === undefined || lock !== undefined) return select;
    const conditions = [...pool].map((condition) => this.within(condition));
    pool.clear();
    for (const condition of conditions) pool.add(condition);
    // Above a grouping the subquery runs once per group, and sees the group's columns.
    if (!contains(items, 'subquery') || !isPlain({ ...select, limit: undefined })) return select;
    const rewritten = items.map((item) => {
      if (item.kind !== 'expression') return item;
      const expression = this.within(item.expression);
      return expression === item.expression ? item : { ...item, expression, alias: nameOf(item) };
    });
    return { ...select, items: rewritten };
  }

  private within(expression: Expression): Expression {
    if (!contains(expression, 'subquery')) return expression;
    const { count } = this;
    const rewritten = rebuilt(expression, (node) => {
      if (node.kind === 'subquery') return this.valueOf(node.query) ?? node;
      return isQuery(node) ? node : undefined;
    });
    return this.count === count ? expression : rewritten;
  }

  /** Joins the subquery's groups, and returns its value; undefined if it cannot be joined. */
  private valueOf(query: QueryExpression): Expression | undefined {
    const value = query.kind === 'select' ? aggregateValue(query) : undefined;
    if (query.kind !== 'select' || value === undefined) return undefined;
    const { env, source: left } = this;
    const outer = new ScopeResolver(env, left.scope);
    const correlation = correlationOf(query, outer);
    if (correlation === undefined || correlation.other.length > 0) return undefined;
    const { keys, innerKeys } = correlation;
    const calls = aggregatesIn(value);
    const groupBy = innerKeys.map((expression) => ({ expression, descending: false }));
    const grouped = { ...returning(correlation.query, [...innerKeys, ...calls]), groupBy };
    if (!isJoinable({ query: grouped, keys }, outer)) return undefined;
    const alias = `groups${this.count++}`;
    const conditions = keys.map((key, i) => binaryNode('=', key, innerColumn(alias, i)));
    const right = planInner(grouped, alias, env);
    this.source = joined({ type: 'left', left, right, equal: [], conditions }, env);
    return rebuilt(value, (node) => {
      if (node.kind !== 'aggregate') return undefined;
      const column = innerColumn(alias, keys.length + calls.indexOf(node));
      if (node.name !== 'COUNT') return column;
      return { kind: 'function', name: 'IFNULL', args: [column, ZERO] } satisfies Expression;
    });
  }
}

/** The select item of a query that always returns one row, computed from aggregates alone. */
function aggregateValue(query: Select): Expression | undefined {
  const [item, another] = query.items;
  if (item?.kind !== 'expression' || another !== undefined) return undefined;
  if (!isPlain({ ...query, items: [] }) || query.lock !== undefined) return undefined;
  const { expression } = item;
  const calls = aggregatesIn(expression);
  if (calls.length === 0 || !calls.every(isSupported)) return undefined;
  const around = rebuilt(expression, ({ kind }) => (kind === 'aggregate' ? ZERO : undefined));
  return isPure(around) && columnsIn(around).length === 0 ? expression : undefined;
}

function isSupported({ name }: AggregateCall): boolean {
  return name === 'COUNT' || NULL_IF_EMPTY.includes(name);
}
