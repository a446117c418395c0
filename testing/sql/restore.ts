/** Converts expressions back to SQL text ("restore" is TiDB's term). */
import type { Expression } from '../../cluster/tidb/sql/ast/ast.ts';
import { restoreExpression as restoreExpressionWith } from './restore-expression.ts';
import { createRestorer } from './restore-query.ts';

/** Print options. */
export interface RestoreOptions {
  /** One pair of parentheses around every operator; off by default. */
  readonly parenthesise?: boolean;
}

/** The canonical text of an expression. */
export function restoreExpression(expression: Expression, options: RestoreOptions = {}): string {
  return restoreExpressionWith(createRestorer(options.parenthesise ?? false), expression);
}
