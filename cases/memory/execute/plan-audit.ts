import { parseTidbSize } from '../../../base/size.ts';
import { type ExecutionRecord, withAccounting } from '../../../checker/contract/execution.ts';
import { operatorOf } from '../../../checker/contract/operators.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';

/**
 * These hold the rows of their first input, which is the build side of a join, and keep their
 * tracker attached when they close. EXPLAIN ANALYZE looks for it below the statement's tracker, so
 * it shows none that the quota does not see.
 */
const ALWAYS_TRACKED: readonly string[] = ['Sort', 'TopN', 'HashAgg', 'HashJoin'];

/**
 * An operator below one of these is opened repeatedly, or once for each worker. Each opening has a
 * tracker of its own, and EXPLAIN ANALYZE shows only one, which may have had no rows.
 */
const REPEATS_INPUT: readonly string[] = ['Apply', 'Shuffle', 'CTE'];

/** The record of EXPLAIN ANALYZE on a real TiDB, with the memory that its operators show. */
export function withPlanAudit(
  record: ExecutionRecord,
  analyzed: QueryResult | undefined,
): ExecutionRecord {
  if (record.accounting === undefined || !analyzed?.columns.includes('memory')) return record;
  const { columns, rows } = analyzed;
  const ancestors: { readonly operator: string; readonly depth: number }[] = [];
  const untracked = rows.flatMap((row, at) => {
    const cell = (column: string, of = row): string => String(of[columns.indexOf(column)]);
    const { 0: operator = '', index: depth = 0 } = /[A-Za-z]+/.exec(cell('id')) ?? {};
    while ((ancestors.at(-1)?.depth ?? -1) >= depth) ancestors.pop();
    const isRepeated = ancestors.some((above) => REPEATS_INPUT.includes(above.operator));
    ancestors.push({ operator, depth });
    // An outer or anti join returns rows although its build side, the next line, is empty.
    const hasRows = [row, rows[at + 1]].every((one) => Number(cell('actRows', one)) > 0);
    const hasHeldRows = cell('task') === 'root' && ALWAYS_TRACKED.includes(operator) && hasRows;
    return hasHeldRows && !isRepeated && /^(?:N\/A|0 Bytes)$/.test(cell('memory'))
      ? [operator]
      : [];
  });
  const untrackedOperators = [...new Set(untracked)];
  return withAccounting(record, { untrackedOperators, operatorBytes: bytesByOperator(analyzed) });
}

function bytesByOperator({ columns, rows }: QueryResult): Record<string, number> {
  const sums: Record<string, number> = {};
  for (const row of rows) {
    const cell = (column: string): string => String(row[columns.indexOf(column)]);
    const operator = operatorOf(cell('id'));
    if (operator === undefined || cell('task') !== 'root') continue;
    sums[operator] = (sums[operator] ?? 0) + (parseTidbSize(cell('memory')) ?? 0);
  }
  return sums;
}
