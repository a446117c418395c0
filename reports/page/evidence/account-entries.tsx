import type { JSX } from 'preact';
import type { ChainEntry, ChainExcerpt } from '../../../rules/evidence.ts';
import { OperationLink } from '../operations/operation-link.tsx';
import { Card } from '../parts/card.tsx';
import { type Columns, Table } from '../parts/table.tsx';

const STATES = { sound: '', wrong: '✗ wrong', missing: '✗ missing' } as const;

/** Columns for the account's entries around the incorrect one. */
const CHAIN_COLUMNS: Columns<ChainEntry> = [
  ['entry', 'num', ({ entry }) => entry ?? 'NULL'],
  [
    'amount',
    'num',
    ({ amount }) => (amount === null ? 'NULL' : `${amount < 0 ? '' : '+'}${amount}`),
  ],
  ['balance', 'num', ({ state, balance }) => (state === 'missing' ? '–' : (balance ?? 'NULL'))],
  ['written by', 'tight', writerOf],
  ['', 'wide invalid', ({ state }) => STATES[state]],
];

/** Entry 0 of each account is written by the loader. */
function writerOf({ op, entry }: ChainEntry): JSX.Element | string {
  if (op !== undefined) return <OperationLink search={`transfer #${op}`} />;
  return entry === 0 ? 'the loader' : 'no transfer';
}

/** The entries of a ledger account around the incorrect one. */
export function AccountEntries({ account, entries }: ChainExcerpt): JSX.Element {
  return (
    <Card title={`Account ${account}`} hint="as returned by the final read">
      <Table columns={CHAIN_COLUMNS} rows={entries} rowProps={({ state }) => ({ class: state })} />
    </Card>
  );
}
