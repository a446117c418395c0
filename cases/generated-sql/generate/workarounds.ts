/**
 * Keeps generated SQL clear of known wrong results of MariaDB and MySQL, which would end every run
 * on them within minutes. Where possible, an expression is replaced by an equivalent one, so that
 * the server still checks the model. TiDB gets every expression unchanged, but not every order.
 */
import type { ModelExpression } from '../model/expression.ts';
import type { ModelSelect, Relation } from '../model/select.ts';
import { COLLATED, NUMERIC } from '../model/values.ts';
import type { ColumnScope } from './scope.ts';

/** Hides an expression from the optimizer's rewrites and index lookups, and makes it nullable. */
export function opaque({ statement }: ColumnScope, expression: ModelExpression): ModelExpression {
  if (statement.dialect === 'tidb') return expression;
  return { ...expression, sql: `IF(TRUE, ${expression.sql}, NULL)` };
}

/**
 * Makes an integer a DECIMAL, and removes the sign of a zero. With `+ 0`, MariaDB would miss index
 * entries above the signed range once it has replaced the column with a constant.
 */
export function widened({ statement }: ColumnScope, expression: ModelExpression): ModelExpression {
  if (statement.dialect === 'tidb' || !NUMERIC.includes(expression.kind)) return expression;
  return { ...expression, sql: `(${expression.sql} + 0.0)` };
}

/** MariaDB modifies these literals as it evaluates them, so only the first row is right. */
export function withSafeLiterals({ statement }: ColumnScope, sql: string): string {
  if (statement.dialect === 'tidb') return sql;
  return sql.replaceAll('$[last]', '$[1]').replace(/\bx'(\w+)'/g, "UNHEX('$1')");
}

/** TiDB merges its write buffer with such a table in the collation of another column. */
export function hasCollatedHandle({ table, columns }: Relation): boolean {
  const handle = table?.indexes.find(({ kind }) => kind === 'CLUSTERED')?.columns ?? [];
  return columns.some(({ kind }, at) => handle.includes(at) && COLLATED.includes(kind));
}

/** For a transaction on a real TiDB, which also confuses the ranges of a descending index read. */
export function inSafeOrder(select: ModelSelect): ModelSelect {
  const { from, where, orderBy } = select;
  if (from.some(({ relation }) => hasCollatedHandle(relation)))
    return { ...select, orderBy: undefined, limit: undefined };
  const ascending = orderBy?.map(({ at }) => ({ at, descending: false }));
  return where ? { ...select, orderBy: ascending } : select;
}
