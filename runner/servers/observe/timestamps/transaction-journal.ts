import { createHash } from 'node:crypto';
import { counted } from '../../../../base/counted.ts';
import type { QueryResult, TxnInfo } from '../../../../cluster/shared/session.ts';
import { datumText } from '../../../../cluster/wire/rows.ts';
import type { ServerStatement } from '../../../../rules/server-evidence.ts';

export const TRANSACTIONS_KEPT = 32_768;
const ROWS_COMPARED = 1000;
const RESULT_CHARS = 400;

export interface SentTransaction {
  readonly node: string | undefined;
  info: TxnInfo;
  readonly statements: ServerStatement[];
}

/** The statements of the latest transactions, because a real failure cannot be replayed. */
export class TransactionJournal {
  /** Only for a case whose timestamps are checked. */
  isOn = false;
  private readonly ring: SentTransaction[] = [];
  private added = 0;

  constructor(readonly nowUs: () => number) {}

  add(transaction: SentTransaction): void {
    if (this.isOn) this.ring[this.added++ % TRANSACTIONS_KEPT] = transaction;
  }

  find(startTs: string | undefined): SentTransaction | undefined {
    return this.ring.find(({ info }) => info.startTs === startTs);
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
