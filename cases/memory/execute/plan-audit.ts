import { type ExecutionRecord, withAccounting } from '../../../checker/contract/execution.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';

/**
 * These hold a row before they return one, and keep their tracker attached when they close. EXPLAIN
 * ANALYZE looks for it below the statement's tracker, so it shows none that the quota does not see.
 */
const ALWAYS_TRACKED: readonly string[] = ['Sort', 'TopN', 'HashAgg', 'HashJoin'];

/** The record of EXPLAIN ANALYZE on a real TiDB, with the operators that show no memory. */
export function withPlanAudit(
  record: ExecutionRecord,
  analyzed: QueryResult | undefined,
): ExecutionRecord {
  if (record.accounting === undefined || !analyzed?.columns.includes('memory')) return record;
  const { columns, rows } = analyzed;
  const untracked = rows.flatMap((row) => {
    const cell = (column: string): string => String(row[columns.indexOf(column)]);
    const [operator = ''] = /[A-Za-z]+/.exec(cell('id')) ?? [];
    const hasHeldRows =
      cell('task') === 'root' && ALWAYS_TRACKED.includes(operator) && Number(cell('actRows')) > 0;
    return hasHeldRows && /^(?:N\/A|0 Bytes)$/.test(cell('memory')) ? [operator] : [];
  });
  return withAccounting(record, { untrackedOperators: [...new Set(untracked)] });
}
