/**
 * Subqueries in expressions. Their rows are computed before the expression is evaluated: once per
 * statement, or by `Apply` for each row.
 */

import { ER } from '../../../../base/error-codes.ts';
import { SqlError } from '../../../shared/errors.ts';
import { BIGINT, type SqlType } from '../../schema/catalog-type.ts';
import type { ComparisonOperator } from '../../sql/ast/ast.ts';
import type { Compiled, StatementContext, SubqueryResult } from '../context.ts';
import { comparer, satisfies } from './comparison.ts';
import { computed, constant } from './expression-constant.ts';
import type { Value } from './value.ts';

/** A planned subquery: its index and its column types. */
export interface Subquery {
  readonly index: number;
  readonly types: readonly SqlType[];
}

function rowsOf(ctx: StatementContext, query: Subquery): SubqueryResult['rows'] {
  return (ctx.subqueries[query.index] as SubqueryResult).rows;
}

function oneColumn(query: Subquery): SqlType {
  const [type] = query.types;
  if (type === undefined || query.types.length !== 1) {
    throw new SqlError(ER.OPERAND_COLUMNS, 'Operand should contain 1 column(s)');
  }
  return type;
}

/** `(SELECT …)` as a value: NULL without a row, error 1242 with more than one. */
export function scalarSubquery(query: Subquery): Compiled {
  return constant(oneColumn(query), (ctx) => {
    const rows = rowsOf(ctx, query);
    if (rows.length > 1)
      throw new SqlError(ER.SUBQUERY_NO_1_ROW, 'Subquery returns more than 1 row');
    return rows[0]?.[0] ?? null;
  });
}

export function exists(query: Subquery): Compiled {
  return constant(BIGINT, (ctx) => (rowsOf(ctx, query).length > 0 ? 1 : 0));
}

export function inSubquery(operands: readonly Compiled[], query: Subquery): Compiled {
  if (operands.length !== query.types.length) {
    throw new SqlError(ER.OPERAND_COLUMNS, `Operand should contain ${operands.length} column(s)`);
  }
  const comparers = operands.map((operand, i) =>
    comparer(operand.type, query.types[i] as SqlType, '='),
  );
  return computed(BIGINT, operands, (ctx, chunk, row) => {
    const values = operands.map((operand) => operand.evaluate(ctx, chunk, row));
    let unknown = false;
    for (const candidate of rowsOf(ctx, query)) {
      let same: boolean | null = true;
      for (let i = 0; i < values.length && same !== false; i++) {
        const sign = comparers[i]?.(values[i] as Value, candidate[i] as Value, ctx);
        if (sign !== 0) same = sign === null ? null : false;
      }
      if (same === true) return 1;
      if (same === null) unknown = true;
    }
    return unknown ? null : 0;
  });
}

export function quantified(
  left: Compiled,
  query: Subquery,
  operator: ComparisonOperator,
  quantifier: 'ANY' | 'ALL',
): Compiled {
  const compare = comparer(left.type, oneColumn(query), operator);
  const decisive = quantifier === 'ANY';
  return computed(BIGINT, [left], (ctx, chunk, row) => {
    const value = left.evaluate(ctx, chunk, row);
    let unknown = false;
    for (const [candidate] of rowsOf(ctx, query)) {
      const sign = compare(value, candidate ?? null, ctx);
      if (sign === null) unknown = true;
      else if (satisfies(operator, sign) === decisive) return decisive ? 1 : 0;
    }
    return unknown ? null : decisive ? 0 : 1;
  });
}
