/**
 * The ledger's statements as tipocket sends them: with inline values, multi-statement queries,
 * comments between values and server-side arithmetic. Prepared statements would exercise other code
 * paths. These texts are part of the trace hash.
 */

import type { LoadValue, RecentValue } from '../../checker/ledger/ledger-ops.ts';
import type { LoadedLedger } from '../../checker/ledger/loaded-ledger.ts';
import { ONE_ROW } from '../../checker/statements/deviation.ts';
import type { PossibleRows } from '../../checker/statements/record.ts';
import { ABSENT } from '../shared/statements/affected-rows.ts';
import { INTEGERS, NON_NEGATIVE, stringsLike } from '../shared/statements/domains.ts';
import type { RowWrite } from '../shared/styles/write-forms.ts';
import {
  clausesOf,
  type PrimaryKey,
  type SqlRow,
  type TableFeature,
  type TableOptions,
  type TableTarget,
  type WorkloadTable,
} from '../shared/workload-table.ts';
import type { VerifyFrom } from './ledger-options.ts';

/**
 * MODIFY COLUMN rewrites `amount`, because the checker knows its value in every row. The probe
 * compares only sums of that column, which have the same type before and after.
 */
export const LEDGER_TABLE: WorkloadTable = {
  name: 'ledger_accounts',
  key: ['account_id', 'posting_group_id'],
  indexed: ['posting_group_id', 'balance'],
  ownIndex: 'posting_group_id',
  widened: ['amount BIGINT', 'amount DECIMAL(30)'],
  strayOf: ({ posting_group_id: group = 0, ...row }) => ({
    ...row,
    posting_group_id: String(BigInt(group) ^ 1n),
  }),
};

export const DROP_TABLE = 'DROP TABLE IF EXISTS ledger_accounts';

/**
 * CREATE TABLE and TRUNCATE in one query. `posting_group_id` makes a repeated transfer a duplicate
 * key. MySQL auto-initializes a TIMESTAMP column unless it is declared NULL.
 */
export function createLedger(
  primaryKey: PrimaryKey,
  target: TableTarget = {},
  tableFeatures: readonly TableFeature[] = [],
): string {
  const { clustering, indexes, partitions } = clausesOf(
    LEDGER_TABLE,
    { primaryKey, tableFeatures },
    target,
  );
  const time = target.dialect === 'mysql' ? 'TIMESTAMP NULL' : 'TIMESTAMP';
  return `
CREATE TABLE IF NOT EXISTS ledger_accounts (
  causality_id BIGINT NOT NULL,
  posting_group_id BIGINT NOT NULL,
  amount BIGINT,
  balance BIGINT,
  currency VARCHAR(32),
  created ${time},
  value_date ${time},
  account_id VARCHAR(32),
  transaction_id VARCHAR(32),
  scheme VARCHAR(32),
  PRIMARY KEY (account_id, posting_group_id)${clustering},
  INDEX (transaction_id),
  INDEX (posting_group_id)${indexes}
)${partitions};
TRUNCATE TABLE ledger_accounts;
`;
}

/** The CREATE TABLE alone and on one line, for a bug report. */
export function ledgerDefinition({ primaryKey, tableFeatures }: TableOptions): string {
  const [create = ''] = createLedger(primaryKey, {}, tableFeatures).split(';');
  return create.replace('IF NOT EXISTS ', '').replaceAll(/\s+/g, ' ').trim();
}

/** Sets the transaction mode for all new sessions, or only for this one. */
export function setTxnMode(mode: string, scope: 'global' | 'session' = 'global'): string {
  return `set @@${scope}.tidb_txn_mode = '${mode}';`;
}

/** Inserts one row for each account from `from` to `until` (exclusive), each in its own group. */
export function insertAccounts(
  from: number,
  until: number,
  group: () => bigint,
  causality = 0,
): string {
  const rows: string[] = [];
  for (let account = from; account < until; account++) {
    rows.push(`(${group()}, 0, "acc${account}", ${causality}, 0)`);
  }
  return insertOf(rows);
}

/** Inserts the loaded rows from `from` to `until` (exclusive), which count from 1. */
export function insertLoaded(loaded: LoadedLedger, { from, until }: LoadValue): string {
  const { amount, account, cid, balance } = loaded;
  const rows: string[] = [];
  for (let i = from - 1; i < until - 1; i++) {
    rows.push(`(${loaded.group(i)}, ${amount[i]}, "acc${account[i]}", ${cid[i]}, ${balance[i]})`);
  }
  return insertOf(rows);
}

function insertOf(rows: readonly string[]): string {
  const columns = 'posting_group_id, amount,account_id, causality_id, balance';
  return `INSERT INTO ledger_accounts (${columns}) VALUES ${rows.join(',')}`;
}

/** Locks the latest row of an account. No unique key covers `causality_id`; only this lock does. */
export function selectLast(account: number): string {
  return `SELECT causality_id, balance FROM ledger_accounts
\t\tWHERE account_id = "acc${account}" ORDER BY causality_id DESC LIMIT 1 FOR UPDATE`;
}

export const LAST_ROW: PossibleRows = { ...ONE_ROW, columns: [NON_NEGATIVE, INTEGERS] };

/**
 * One side of a transfer: the account, the causality id to write, and the balance that was read.
 */
export interface PostingSide {
  readonly account: number;
  /** Causality ids count the rows of an account, so they stay far below 2^53. */
  readonly cid: number;
  readonly balance: number | bigint;
}

/** Inserts both rows of a transfer in one statement; the server computes the new balances. */
export function insertPosting(
  group: string,
  amount: number,
  a: PostingSide,
  b: PostingSide,
): string {
  return `
INSERT INTO ledger_accounts (
  posting_group_id,
  amount,
  account_id,
  causality_id,
  balance
)
VALUES (
  ${group},\t-- the group, shared by both rows
  ${amount}, \t-- what A receives
  "acc${a.account}", \t-- A
  ${a.cid}, \t-- next in A's chain
  ${a.balance}+${amount}\t-- A's balance from here on
), (
  ${group},   -- the group again
 -${amount},   -- what B gives
  "acc${b.account}", -- B
  ${b.cid},   -- next in B's chain
  ${b.balance}-${amount} -- B's balance from here on
)`;
}

/** That statement, and its rows for the other forms of a write. */
export function postingWrite(
  group: string,
  amount: number,
  a: PostingSide,
  b: PostingSide,
): RowWrite {
  const rowOf = ({ account, cid, balance }: PostingSide, change: number): SqlRow => ({
    posting_group_id: group,
    amount: change,
    account_id: `"acc${account}"`,
    causality_id: cid,
    balance: `${balance}+${change}`,
  });
  const sql = insertPosting(group, amount, a, b);
  const rows = [rowOf(a, amount), rowOf(b, -amount)] as const;
  return { sql, verb: 'insert', before: ABSENT, table: LEDGER_TABLE, rows };
}

/**
 * Changes an unused column of the two locked rows. unistore records the commit of an
 * unchanged row only if it is the transaction's primary key (`unistore/tikv/write.go`), so a
 * transaction that waited for another lock would miss the conflict, and reuse the causality id.
 */
export function updateLocked(group: string, ...sides: readonly PostingSide[]): string {
  const rows = sides.map(
    ({ account, cid }) => `(account_id = "acc${account}" AND causality_id = ${cid - 1})`,
  );
  return `UPDATE ledger_accounts SET scheme = "${group}" WHERE ${rows.join(' OR ')}`;
}

export const REPEATABLE_READ = 'SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ';

/** Keeps the verification off TiFlash and other engines; sent inside its transaction. */
export const READ_FROM_TIKV = "set @@session.tidb_isolation_read_engines='tikv'";

/** The staleness of a verification with `--verify-from=stale`. */
export const STALENESS_SECONDS = 5;

/** Lets replicas other than the leader serve the session's reads. */
export function readFrom(replicas: VerifyFrom): string {
  if (replicas === 'stale') return `set @@session.tidb_read_staleness=-${STALENESS_SECONDS}`;
  return `set @@session.tidb_replica_read='${replicas}'`;
}

/** The sum of the latest balances of all accounts. It is 0 as long as money is conserved. */
export const VERIFY = `
select sum(balance) total from
  (select account_id, max(causality_id) max_causality_id \
from ledger_accounts group by account_id) last
  join ledger_accounts
    on last.account_id = ledger_accounts.account_id \
and last.max_causality_id = ledger_accounts.causality_id`;

/** `ledger.total-zero` judges the sum, which is NULL without rows. */
export const TOTAL_ROW: PossibleRows = {
  ...ONE_ROW,
  columns: [{ ...INTEGERS, has: (sum) => sum === null || INTEGERS.has(sum) }],
};

/** Compares every index with the rows it points to. */
export const ADMIN_CHECK = 'ADMIN CHECK TABLE ledger_accounts';

/** The MySQL equivalent. It reports corruption in its result rows instead of failing. */
export const CHECK_TABLE = 'CHECK TABLE ledger_accounts EXTENDED';

/** The columns of {@link selectSlice}, in order. */
const SLICE = 'account_id, posting_group_id, causality_id, amount, balance';

export const SLICE_ROWS: PossibleRows = {
  least: 0,
  most: Number.POSITIVE_INFINITY,
  columns: [stringsLike(/^acc/, 'an account'), INTEGERS, NON_NEGATIVE, INTEGERS, INTEGERS],
};

/** Accounts from `from` to `until` (exclusive) by string order; undefined: no bound. */
type AccountRange = readonly [from: string | undefined, until: string | undefined];

/** All rows of some accounts. */
export function selectSlice(...accounts: AccountRange): string {
  return `SELECT ${SLICE} FROM ledger_accounts${within(accounts)}`;
}

/** The rows of some transfers, by point gets on the primary key. */
export function selectByKey(transfers: RecentValue['transfers']): string {
  const accounts = transfers.map(({ a, b }) => `"acc${a}", "acc${b}"`).join(', ');
  // The simulated planner would scan the table for a list of pairs.
  return `SELECT ${SLICE} FROM ledger_accounts FORCE INDEX (PRIMARY) WHERE account_id IN (${accounts}) AND ${ofGroups(transfers)}`;
}

/** The same rows, through the coprocessor and a secondary index. */
export function selectByGroup(transfers: RecentValue['transfers']): string {
  return `SELECT ${SLICE} FROM ledger_accounts FORCE INDEX (posting_group_id) WHERE ${ofGroups(transfers)}`;
}

function ofGroups(transfers: RecentValue['transfers']): string {
  return `posting_group_id IN (${transfers.map(({ group }) => group).join(', ')})`;
}

function within([from, until]: AccountRange): string {
  const bounds: string[] = [];
  if (from !== undefined) bounds.push(`account_id >= "${from}"`);
  if (until !== undefined) bounds.push(`account_id < "${until}"`);
  return bounds.length === 0 ? '' : ` WHERE ${bounds.join(' AND ')}`;
}
