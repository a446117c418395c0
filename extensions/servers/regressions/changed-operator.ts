import type { QueryResult } from '../../../cluster/shared/session.ts';

/** The units of `FormatBytes` in TiDB's `util/memory`. */
const UNITS = ['Bytes', 'KB', 'MB', 'GB'];

/**
 * The operator whose memory has grown most from one EXPLAIN ANALYZE to another. Undefined unless it
 * has grown by both `factor` and `leastBytes`.
 */
export function changedOperator(
  from: QueryResult | undefined,
  to: QueryResult | undefined,
  factor: number,
  leastBytes: number,
): string | undefined {
  if (from === undefined || to === undefined) return undefined;
  const before = memoryByOperator(from);
  const growths = [...memoryByOperator(to)].flatMap(([operator, bytes]) => {
    const earlier = before.get(operator) ?? 0;
    const isClear = bytes >= factor * earlier && bytes - earlier >= leastBytes;
    return isClear ? [{ operator, bytes: bytes - earlier }] : [];
  });
  return growths.sort((a, b) => b.bytes - a.bytes)[0]?.operator;
}

function memoryByOperator({ columns, rows }: QueryResult): Map<string, number> {
  const sums = new Map<string, number>();
  for (const row of rows) {
    const cell = (column: string): string => String(row[columns.indexOf(column)]);
    const [operator = ''] = /[A-Za-z]+(?:_[A-Za-z]+)*/.exec(cell('id')) ?? [];
    const [amount, unit = ''] = cell('memory').split(' ');
    const bytes = UNITS.includes(unit) ? Number(amount) * 1024 ** UNITS.indexOf(unit) : 0;
    sums.set(operator, (sums.get(operator) ?? 0) + bytes);
  }
  return sums;
}
