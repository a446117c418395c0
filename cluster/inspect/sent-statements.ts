/** The text and the outcome of a recorded statement. */

import { counted } from '../../base/counted.ts';
import { kindOf } from '../../base/sql-text/kind.ts';
import type { InvolvedStatement } from '../../rules/evidence.ts';
import type { QueryResult } from '../shared/session.ts';
import { textOf } from '../tidb/language.ts';
import { withValues } from '../wire/bound-values.ts';
import type { SentStatement } from './traffic.ts';

/** Maximum number of characters shown of a result's rows. */
const RESULT_CHARS = 160;
/** Maximum number of characters shown of a statement. */
const SQL_CHARS = 600;

/** On one line, with its bound values. */
export function sqlOf({ sql, params = [] }: Pick<SentStatement, 'sql' | 'params'>): string {
  const line = withValues(sql, params);
  return line.length > SQL_CHARS ? `${line.slice(0, SQL_CHARS)}…` : line;
}

export function involvedStatement(statement: SentStatement): InvolvedStatement {
  const { to: node, connection, atUs: beganUs } = statement;
  return { sql: sqlOf(statement), node, connection, beganUs };
}

/** The result that reached the client, if the statement succeeded. */
export function resultOf({ response, end }: SentStatement): QueryResult | undefined {
  const hasArrived = end !== undefined && end.error === undefined;
  return hasArrived && response?.reply.kind === 'result' ? response.reply.result : undefined;
}

/** The outcome that the client received; undefined while it waits. */
export function endOf(statement: SentStatement) {
  const { response, end } = statement;
  if (end === undefined) return undefined;
  const { atUs } = end;
  const result = resultOf(statement);
  if (result !== undefined)
    return { atUs, outcome: 'ok', text: resultText(result, sqlOf(statement)) } as const;
  if (end.error !== undefined || response?.reply.kind !== 'error') {
    return { atUs, outcome: 'lost', text: 'the connection was lost' } as const;
  }
  const { code, message } = response.reply.error;
  return { atUs, outcome: 'error', text: `${code} ${message}` } as const;
}

function resultText({ columns, rows, affectedRows }: QueryResult, sql: string): string {
  // A write that has changed nothing may be the very defect.
  if (columns.length === 0)
    return affectedRows > 0 || kindOf(sql) === 'write'
      ? `${counted(affectedRows, 'row')} changed`
      : 'ok';
  if (rows.length === 0) return 'no rows';
  const texts: string[] = [];
  let chars = 0;
  for (const row of rows) {
    const text = `(${row.map((datum) => (datum === null ? 'NULL' : textOf(datum))).join(', ')})`;
    chars += text.length;
    if (texts.length > 0 && chars > RESULT_CHARS) break;
    texts.push(text);
  }
  const left = rows.length - texts.length;
  return `${columns.join(', ')}: ${texts.join(' ')}${left === 0 ? '' : ` and ${counted(left, 'more row')}`}`;
}
