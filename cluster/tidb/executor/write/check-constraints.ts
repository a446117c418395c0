/** Enforces CHECK constraints, which a table has only with MySQL's behaviour. */
import { ER } from '../../../../base/error-codes.ts';
import { SqlError } from '../../../shared/errors.ts';
import type { TableInfo } from '../../schema/catalog.ts';
import type { Row } from '../../schema/catalog-keys.ts';
import type { Compiled, SessionView, StatementContext } from '../context.ts';
import { truth } from '../expression/coerce.ts';
import { rowChunk } from './assign.ts';
import { compileOverRow } from './generate.ts';

export interface CompiledCheck {
  readonly name: string;
  readonly condition: Compiled;
}

export function compileChecks(table: TableInfo, session: SessionView): CompiledCheck[] {
  return (table.checks ?? [])
    .filter(({ enforced }) => enforced)
    .map(({ name, condition }) => ({ name, condition: compileOverRow(condition, table, session) }));
}

/** Whether no condition is false; NULL passes. Otherwise throws 3819, or with IGNORE warns. */
export function passesChecks(
  ctx: StatementContext,
  checks: readonly CompiledCheck[],
  row: Row,
): boolean {
  for (const { name, condition } of checks) {
    if (truth(condition.evaluate(ctx, rowChunk(row), 0), condition.type, ctx) !== false) continue;
    const message = `Check constraint '${name}' is violated.`;
    if (!ctx.ignores) throw new SqlError(ER.CHECK_CONSTRAINT_VIOLATED, message);
    ctx.warn(ER.CHECK_CONSTRAINT_VIOLATED, message);
    return false;
  }
  return true;
}
