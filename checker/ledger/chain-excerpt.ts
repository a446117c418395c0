import type { LedgerEvidence } from './ledger-evidence.ts';

/** An entry of an account, as the final read found it. Null stands for NULL. */
export interface ChainEntry {
  /** Its number in the account, from 0: the causality id. */
  readonly entry: number | null;
  readonly amount: number | null;
  readonly balance: number | null;
  /** Index of the transfer that asked for it; absent if none did. */
  readonly op?: number;
  /** `wrong` breaks the rule, `missing` is one that should be there. */
  readonly state: 'sound' | 'wrong' | 'missing';
}

/** Entries of one account around those that break a rule, for the drawing in a report. */
export interface ChainExcerpt {
  readonly account: string;
  readonly entries: readonly ChainEntry[];
}

/** Sound entries shown on each side. */
const NEIGHBOURS = 2;

/** The entries around some rows of one account. */
export function excerptAround(evidence: LedgerEvidence, rows: readonly number[]): ChainExcerpt {
  const { table, order, starts } = evidence;
  const account = table.account.at(rows[0] as number);
  const begin = starts[account] as number;
  const end = starts[account + 1] as number;
  const places = rows.map((row) => order.indexOf(row, begin));
  const from = Math.max(begin, Math.min(...places) - NEIGHBOURS);
  const until = Math.min(end, Math.max(...places) + NEIGHBOURS + 1);
  const entries = [...order.subarray(from, until)].map((row) =>
    entryOf(evidence, row, rows.includes(row) ? 'wrong' : 'sound'),
  );
  return { account: table.accountName(account), entries };
}

/** The end of an account whose entry for a posting is not there. */
export function excerptWithout(evidence: LedgerEvidence, posting: number): ChainExcerpt {
  const { table, order, starts, postings } = evidence;
  const account = postings.a.at(posting);
  const entry = postings.cidA.at(posting);
  const rows = [...order.subarray(starts[account], starts[account + 1])];
  const before = rows.filter((row) => table.cid.at(row) < entry).slice(-NEIGHBOURS);
  const after = rows.filter((row) => table.cid.at(row) >= entry).slice(0, NEIGHBOURS);
  const missing: ChainEntry = {
    entry,
    amount: postings.amount.at(posting),
    balance: null,
    op: postings.op.at(posting),
    state: 'missing',
  };
  const sound = (row: number): ChainEntry => entryOf(evidence, row, 'sound');
  return {
    account: table.accountName(account),
    entries: [...before.map(sound), missing, ...after.map(sound)],
  };
}

function entryOf(evidence: LedgerEvidence, row: number, state: ChainEntry['state']): ChainEntry {
  const { cid, amount, balance } = evidence.table;
  const [op] = evidence.opsOfRows([row]);
  return {
    entry: orNull(cid.at(row)),
    amount: orNull(amount.at(row)),
    balance: orNull(balance.at(row)),
    ...(op === undefined ? {} : { op }),
    state,
  };
}

function orNull(value: number): number | null {
  return Number.isNaN(value) ? null : value;
}
