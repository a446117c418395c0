import { read } from '../timestamps/accesses.ts';
import type { CaseKeys } from '../timestamps/of-run.ts';
import type { RowLayout } from '../timestamps/selection.ts';
import type { KeyAccess, RowAddress } from '../timestamps/transaction.ts';
import { LEDGER_F, type RecentValue, type TransferValue } from './ledger-ops.ts';
import type { LoadedLedger } from './loaded-ledger.ts';

/**
 * The ledger for the check of timestamps. The number of an account holds its latest causality id
 * and balance, which transfers read. The primary key of a row, a string, holds its other columns.
 */
export const LEDGER_KEYS: CaseKeys = {
  holds: 'register',
  initial: (key) => (typeof key === 'number' ? listOf([0, 0]) : null),
  staysInUse: (key) => typeof key === 'number',
  nameOf: (key) => (typeof key === 'number' ? `acc${key}` : `ledger_accounts(${key})`),
  valueName: (key) =>
    typeof key === 'number' ? 'causality_id, balance:' : 'causality_id, amount, balance:',
  rowOf: ({ row }) => row as RowAddress,
  lockedRowOf: ({ key, value }) => ({
    table: 'ledger_accounts',
    sql: `SELECT account_id, posting_group_id FROM ledger_accounts WHERE account_id = 'acc${key}' AND causality_id = ${Number.parseInt(String(value), 10)}`,
  }),
  accessesOf({ f, value }) {
    if (f === LEDGER_F.transfer) return ofTransfer(value as TransferValue);
    if (f !== LEDGER_F.recent || value === null) return undefined;
    const { transfers, byKey, byIndex } = value as RecentValue;
    return [
      ...readsOf(transfers, byKey, 'by primary key'),
      ...readsOf(transfers, byIndex, 'by index'),
    ];
  },
};

export const LEDGER_LAYOUT: RowLayout = {
  holds: 'register',
  key: ['account_id', 'posting_group_id'],
  values: ['causality_id', 'amount', 'balance'],
  keyOf: ({ account_id: account, posting_group_id: group }) => listOf([account, group]),
  valueIn({ causality_id: cid, amount, balance }) {
    const value = listOf([cid, amount, balance]);
    return value === listOf([0, 0, 0]) ? undefined : value;
  },
};

/** The keys of a ledger with a past, whose initial values are the loaded ones. */
export function agedKeys(aged: LoadedLedger): CaseKeys {
  return {
    ...LEDGER_KEYS,
    initial(key) {
      if (typeof key === 'number')
        return listOf([aged.latestCid[key] ?? 0, aged.latestBalance[key] ?? 0]);
      const [, account, group = 0] = /^acc(\d+), (\d+)$/.exec(String(key)) ?? [];
      const row = aged.find(Number(account), BigInt(group));
      if (row === undefined) return null;
      return listOf([aged.cid, aged.amount, aged.balance].map((column) => column[row] as number));
    },
  };
}

function ofTransfer({ group, a, b, amount, cidA, cidB, balances }: TransferValue): KeyAccess[] {
  if (cidA === null || balances === undefined) return [];
  if (cidB === null || balances[1] === undefined) return [readOfLast(a, cidA, balances[0])];
  const side = (account: number, cid: number, change: number, balance: number): KeyAccess[] => {
    const primaryKey = { account_id: `acc${account}`, posting_group_id: group };
    const row = { table: 'ledger_accounts', primaryKey };
    const columns = listOf([cid, change, balance + change]);
    return [
      readOfLast(account, cid, balance),
      { kind: 'write', key: account, value: listOf([cid, balance + change]), row },
      { kind: 'write', key: listOf([primaryKey.account_id, group]), value: columns, row },
    ];
  };
  return side(a, cidA, amount, balances[0]).concat(side(b, cidB, -amount, balances[1]));
}

function readOfLast(account: number, nextCid: number, balance: number): KeyAccess {
  return read('locked', account, listOf([nextCid - 1, balance]));
}

/** A row that is returned twice has both values, which no transfer has written. */
function readsOf(
  transfers: RecentValue['transfers'],
  rows: RecentValue['byKey'],
  path: string,
): KeyAccess[] {
  if (rows === undefined) return [];
  const found = new Map<string, string | null>();
  for (const { group, a, b } of transfers)
    for (const account of [a, b]) found.set(listOf([`acc${account}`, group]), null);
  for (const row of rows) {
    const [key, columns] = [listOf(row.slice(0, 2)), listOf(row.slice(2))];
    const earlier = found.get(key);
    found.set(key, earlier ? `${earlier} and ${columns}` : columns);
  }
  return [...found].map(([key, value]) => ({ kind: 'snapshot', key, value, path }));
}

function listOf(columns: readonly unknown[]): string {
  return columns.join(', ');
}
