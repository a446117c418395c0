/** Evidence about the entries of the ledger's table and the transfers that wrote them. */
import type { DifferingRow, Evidence, InvolvedTransaction } from '../../rules/evidence.ts';
import type { CheckCollector } from '../check.ts';
import { involved, symptom } from '../evidence-parts.ts';
import type { JoinedLedger } from './joined-ledger.ts';
import { LEDGER_F } from './ledger-ops.ts';

const COLUMNS = ['account', 'entry', 'amount', 'balance'];
/** Stands for a value that the checker cannot know. */
export const ANY = '…';

interface EntryFacts extends Pick<Evidence, 'expected' | 'observed'> {
  /** Postings with their roles; -1, for a row that no transfer wrote, is left out. */
  readonly postings: readonly (readonly [posting: number, role: string])[];
  readonly rows: readonly DifferingRow[];
}

/** The final read shows only the result of a wrong step, so this is always a symptom. */
export function entryEvidence(ledger: JoinedLedger, facts: EntryFacts): Evidence {
  const { expected, observed, postings, rows } = facts;
  const accounts = rows.map((row) => (row.observed ?? row.expected)?.[0] ?? '');
  const transactions = postings.flatMap(([posting, role]): InvolvedTransaction[] => {
    const f = ledger.isLoaded(posting) ? LEDGER_F.load : LEDGER_F.transfer;
    return posting < 0 ? [] : [involved({ f, index: ledger.postings.op.at(posting) }, role)];
  });
  const title = 'Entries in the final read';
  return {
    ...symptom(expected, observed),
    keys: [...new Set(accounts)],
    transactions,
    rows: { title, columns: COLUMNS, rows, total: rows.length },
  };
}

/** Counts a posting towards the damage, unless no transfer wrote it. */
export function countAffected(
  collector: CheckCollector,
  ledger: JoinedLedger,
  posting: number,
): void {
  if (posting < 0) return;
  const id = ledger.isLoaded(posting) ? -1 - posting : ledger.postings.op.at(posting);
  collector.affects(id, LEDGER_F.transfer);
}

/** A row of the final read; `balance` replaces its own. */
export function cellsOf(
  { table }: JoinedLedger,
  row: number,
  balance = table.balance.at(row),
): string[] {
  const account = table.accountName(table.account.at(row));
  return [account, ...[table.cid.at(row), table.amount.at(row), balance].map(shown)];
}

/** The first two rows of a posting group; none for -1. */
export function foundCells(ledger: JoinedLedger, group: number): string[][] {
  const rows = [ledger.firstRow[group] ?? -1, ledger.secondRow[group] ?? -1];
  return rows.filter((row) => row >= 0).map((row) => cellsOf(ledger, row));
}

/** The two rows that a transfer requested. */
export function requestedCells({ postings }: JoinedLedger, posting: number): string[][] {
  const { a, b, cidA, cidB, amount } = postings;
  return [
    [`acc${a.at(posting)}`, `${cidA.at(posting)}`, `${amount.at(posting)}`, ANY],
    [`acc${b.at(posting)}`, `${cidB.at(posting)}`, `${-amount.at(posting)}`, ANY],
  ];
}

/** Pairs rows by account, and leaves out the pairs that agree. */
export function pairedByAccount(
  expected: readonly string[][],
  found: readonly string[][],
): DifferingRow[] {
  const left = [...found];
  const rows = expected.flatMap((row): DifferingRow[] => {
    const at = left.findIndex(([account]) => account === row[0]);
    const [observed] = at < 0 ? [] : left.splice(at, 1);
    if (observed === undefined) return [{ expected: row }];
    const agrees = row.every((cell, column) => cell === ANY || cell === observed[column]);
    return agrees ? [] : [{ expected: row, observed }];
  });
  return [...rows, ...left.map((observed) => ({ observed }))];
}

export function shown(value: number): string {
  return Number.isNaN(value) ? 'NULL' : String(value);
}
