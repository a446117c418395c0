/**
 * Keeps generated SQL clear of known wrong results of MariaDB and MySQL, which would end every run
 * on them within minutes. Where possible, an expression is replaced by an equivalent one, so that
 * the server still checks the model. TiDB gets every expression unchanged.
 */
import type { ModelExpression } from '../model/expression.ts';
import { NUMERIC } from '../model/values.ts';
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
