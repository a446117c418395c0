import type { QueryResult } from '../shared/session.ts';

export function okResult(affectedRows = 0, lastInsertId: number | bigint = 0): QueryResult {
  return { columns: [], rows: [], affectedRows, lastInsertId, warnings: 0 };
}
