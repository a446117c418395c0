import { type ExecutionRecord, withAccounting } from '../../../checker/contract/execution.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';

/**
 * These hold a row before they return one, and keep their tracker attached when they close. EXPLAIN
 * ANALYZE looks for it below the statement's tracker, so it shows none that the quota does not see.
 */
const ALWAYS_TRACKED: readonly string[] = ['Sort', 'TopN', 'HashAgg', 'HashJoin'];

/**
 * An operator below one of these is opened repeatedly, or once for each worker. Each opening has a
 * tracker of its own, and EXPLAIN ANALYZE shows only one, which may have had no rows.
 */
const REPEATS_INPUT: readonly string[] = ['Apply', 'Shuffle', 'CTE'];

/** The record of EXPLAIN ANALYZE on a real TiDB, with the operators that show no memory. */
export function withPlanAudit(
  record: ExecutionRecord,
  analyzed: QueryResult | undefined,
): ExecutionRecord {
  if (record.accounting === undefined || !analyzed?.columns.includes('memory')) return record;
  const { columns, rows } = analyzed;
  const ancestors: { readonly operator: string; readonly depth: number }[] = [];
  const untracked = rows.flatMap((row) => {
    const cell = (column: string): string => String(row[columns.indexOf(column)]);
    const { 0: operator = '', index: depth = 0 } = /[A-Za-z]+/.exec(cell('id')) ?? {};
    while ((ancestors.at(-1)?.depth ?? -1) >= depth) ancestors.pop();
    const isRepeated = ancestors.some((above) => REPEATS_INPUT.includes(above.operator));
    ancestors.push({ operator, depth });
    const hasHeldRows =
      cell('task') === 'root' && ALWAYS_TRACKED.includes(operator) && Number(cell('actRows')) > 0;
    return hasHeldRows && !isRepeated && /^(?:N\/A|0 Bytes)$/.test(cell('memory'))
      ? [operator]
      : [];
  });
  return withAccounting(record, { untrackedOperators: [...new Set(untracked)] });
}
