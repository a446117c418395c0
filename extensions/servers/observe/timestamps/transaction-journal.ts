import { createHash } from 'node:crypto';
import { counted } from '../../../../base/counted.ts';
import type { StatementListener } from '../../../../cases/shared/statements/recorded-session.ts';
import type { SentTransaction, StatementRecord } from '../../../../checker/statements/record.ts';
import type { TimedTransaction } from '../../../../checker/timestamps/transaction.ts';
import type { QueryResult } from '../../../../cluster/shared/session.ts';
import { datumText } from '../../../../cluster/wire/rows.ts';

export const TRANSACTIONS_KEPT = 32_768;
const STATEMENTS_KEPT = 32;
const ROWS_COMPARED = 1000;
const RESULT_CHARS = 400;

/** The statements of the latest transactions, because a real failure cannot be replayed. */
export class TransactionJournal implements StatementListener {
  /** Only for a case whose timestamps are checked. */
  isOn = false;
  private readonly ring: SentTransaction[] = [];
  private added = 0;

  constructor(readonly nowUs: () => number) {}

  ended({ sql, possible, transaction, fromUs, untilUs, result, failure }: StatementRecord): void {
    if (transaction === undefined || possible === undefined) return;
    const { statements } = transaction;
    if (statements.length === 0) this.add(transaction);
    if (statements.length >= STATEMENTS_KEPT) return;
    const sent = { sql, fromUs, untilUs };
    if (result) statements.push({ ...sent, outcome: 'ok', result: resultText(result) });
    else if (failure)
      statements.push({
        ...sent,
        outcome: failure.sqlState === undefined ? 'lost' : 'error',
        result: failure.error,
      });
  }

  add(transaction: SentTransaction): void {
    if (this.isOn) this.ring[this.added++ % TRANSACTIONS_KEPT] = transaction;
  }

  /** By its operation if it has no start_ts, as a point get under autocommit. */
  of({ startTs, process, invokedAt }: TimedTransaction): SentTransaction | undefined {
    const text = startTs?.toString();
    return (
      this.ring.find(
        ({ operation }) => operation?.process === process && operation.invokedAtUs === invokedAt,
      ) ?? this.ring.find(({ info }) => info !== undefined && info.startTs === text)
    );
  }
}

/** A short text that is equal for the same rows in any order. A large result has only its size. */
export function resultText({ columns, rows, affectedRows }: QueryResult): string {
  if (columns.length === 0) return affectedRows === 0 ? 'ok' : counted(affectedRows, 'row');
  if (rows.length === 0 || rows.length > ROWS_COMPARED) return counted(rows.length, 'row');
  const text = rows
    .map(
      (row) => `(${row.map((value) => (value === null ? 'null' : datumText(value))).join(', ')})`,
    )
    .sort()
    .join(' ');
  if (text.length <= RESULT_CHARS) return text;
  const digest = createHash('sha256').update(text).digest('hex').slice(0, 8);
  return `${text.slice(0, RESULT_CHARS)}… (${counted(rows.length, 'row')}, digest ${digest})`;
}
