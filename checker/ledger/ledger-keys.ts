import { read } from '../timestamps/accesses.ts';
import type { CaseKeys } from '../timestamps/of-run.ts';
import type { KeyAccess, RowAddress } from '../timestamps/transaction.ts';
import { LEDGER_F, type TransferValue } from './ledger-ops.ts';

/** The ledger for the check of timestamps: each account holds its latest causality id. */
export const LEDGER_KEYS: CaseKeys = {
  holds: 'register',
  initial: () => 0,
  nameOf: (account) => `the latest causality_id of acc${account}`,
  rowOf: ({ row }) => row as RowAddress,
  accessesOf({ f, value }) {
    return f === LEDGER_F.transfer ? ofTransfer(value as TransferValue) : undefined;
  },
};

function ofTransfer({ group, a, b, cidA, cidB }: TransferValue): KeyAccess[] {
  if (cidA === null || cidB === null) return [];
  return [
    read('locked', a, cidA - 1),
    read('locked', b, cidB - 1),
    ...writesOf(a, cidA, group),
    ...writesOf(b, cidB, group),
  ];
}

function writesOf(account: number, cid: number, group: string): KeyAccess[] {
  const primaryKey = { account_id: `acc${account}`, posting_group_id: group };
  const row = { table: 'ledger_accounts', primaryKey };
  return [{ kind: 'write', key: account, value: cid, row }];
}
