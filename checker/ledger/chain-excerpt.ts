import type { ChainEntry, ChainExcerpt } from '../../rules/evidence.ts';
import type { JoinedLedger } from './joined-ledger.ts';

/** Number of correct entries shown on each side. */
const NEIGHBOURS = 2;

/** The entries around some rows of one account. */
export function excerptAround(ledger: JoinedLedger, rows: readonly number[]): ChainExcerpt {
  const { table, order, starts } = ledger;
  const account = table.account.at(rows[0] as number);
  const begin = starts[account] as number;
  const end = starts[account + 1] as number;
  const positions = rows.map((row) => order.indexOf(row, begin));
  const from = Math.max(begin, Math.min(...positions) - NEIGHBOURS);
  const until = Math.min(end, Math.max(...positions) + NEIGHBOURS + 1);
  const entries = [...order.subarray(from, until)].map((row) =>
    chainEntryOf(ledger, row, rows.includes(row) ? 'wrong' : 'sound'),
  );
  return { account: table.accountName(account), entries };
}

/** The entries around the position where a transfer's entry is missing. */
export function excerptWithout(ledger: JoinedLedger, posting: number): ChainExcerpt {
  const { table, order, starts, postings } = ledger;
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
  const sound = (row: number): ChainEntry => chainEntryOf(ledger, row, 'sound');
  return {
    account: table.accountName(account),
    entries: [...before.map(sound), missing, ...after.map(sound)],
  };
}

function chainEntryOf(ledger: JoinedLedger, row: number, state: ChainEntry['state']): ChainEntry {
  const { cid, amount, balance } = ledger.table;
  const [op] = ledger.opsOfRows([row]);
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
