/**
 * The ledger's statements as tipocket sends them: values written into the text, several
 * statements in one text, comments between values, arithmetic left to the server. A database that
 * only ever saw tidy prepared statements would not have been asked the same questions.
 */

import type { Dialect } from '../../cluster/shared/session.ts';
import type { PrimaryKey, VerifyFrom } from './ledger-options.ts';

export const DROP_TABLE = 'DROP TABLE IF EXISTS ledger_accounts';

/**
 * The table, then a TRUNCATE, in one text. `posting_group_id` makes a repeated posting collide.
 * MySQL gives a TIMESTAMP a value of its own unless it is told that there may be none.
 */
export function createLedger(primaryKey: PrimaryKey, dialect: Dialect = 'tidb'): string {
  const clustering = primaryKey === 'default' ? '' : ` ${primaryKey.toUpperCase()}`;
  const time = dialect === 'tidb' ? 'TIMESTAMP' : 'TIMESTAMP NULL';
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
  INDEX (posting_group_id)
);
TRUNCATE TABLE ledger_accounts;
`;
}

/** Makes every session opened from now on use `mode`, or only this one. */
export function setTxnMode(mode: string, scope: 'global' | 'session' = 'global'): string {
  return `set @@${scope}.tidb_txn_mode = '${mode}';`;
}

/** A row of accounts `from` to `until` (exclusive), each in a posting group of its own. */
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
  const columns = 'posting_group_id, amount,account_id, causality_id, balance';
  return `INSERT INTO ledger_accounts (${columns}) VALUES ${rows.join(',')}`;
}

/** The last row of an account, locked. No key covers it: only its own lock excludes others. */
export function selectLast(account: number): string {
  return `SELECT causality_id, balance FROM ledger_accounts
\t\tWHERE account_id = "acc${account}" ORDER BY causality_id DESC LIMIT 1 FOR UPDATE`;
}

/** One side of a posting: the account, the causality id to write, and the balance that was read. */
export interface PostingSide {
  readonly account: number;
  /** Causality ids count rows of an account: they stay far below 2^53. */
  readonly cid: number;
  readonly balance: number | bigint;
}

/** Both rows of a posting in one INSERT; the new balances are left to the server to compute. */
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

export const REPEATABLE_READ = 'SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ';

/** Keeps the verification off other engines; sent inside its transaction. */
export const READ_FROM_TIKV = "set @@session.tidb_isolation_read_engines='tikv'";

/** How far back a verification of the past reads. */
export const STALENESS_SECONDS = 5;

/** Has the reads of a session answered by other replicas than the leader, too. */
export function readFrom(replicas: VerifyFrom): string {
  if (replicas === 'stale') return `set @@session.tidb_read_staleness=-${STALENESS_SECONDS}`;
  return `set @@session.tidb_replica_read='${replicas}'`;
}

/** The sum over the last balance of every account. It is 0 as long as no money is made or lost. */
export const VERIFY = `
select sum(balance) total from
  (select account_id, max(causality_id) max_causality_id \
from ledger_accounts group by account_id) last
  join ledger_accounts
    on last.account_id = ledger_accounts.account_id \
and last.max_causality_id = ledger_accounts.causality_id`;

/** Compares every index with the rows it points to. */
export const ADMIN_CHECK = 'ADMIN CHECK TABLE ledger_accounts';

/** The same in MySQL's words; it answers with rows, of which the bad ones are errors. */
export const CHECK_TABLE = 'CHECK TABLE ledger_accounts EXTENDED';

/** The columns of {@link selectSlice}, in order. */
const SLICE = 'account_id, posting_group_id, causality_id, amount, balance';

/** Accounts from `from` to `until` (exclusive) by string order; undefined: no bound. */
export type AccountRange = readonly [from: string | undefined, until: string | undefined];

/** All rows of some accounts. */
export function selectSlice(...accounts: AccountRange): string {
  return `SELECT ${SLICE} FROM ledger_accounts${within('account_id', accounts)}`;
}

/** {@link VERIFY} for some accounts. They have too many rows to look each up by an index. */
export function verifyPart(accounts: AccountRange): string {
  return `
select sum(balance) total from
  (select account_id, max(causality_id) max_causality_id from ledger_accounts use index ()
  ${within('account_id', accounts)} group by account_id) last
  join ledger_accounts l use index ()
    on last.account_id = l.account_id and last.max_causality_id = l.causality_id
${within('l.account_id', accounts)}`;
}

function within(column: string, [from, until]: AccountRange): string {
  const bounds: string[] = [];
  if (from !== undefined) bounds.push(`${column} >= "${from}"`);
  if (until !== undefined) bounds.push(`${column} < "${until}"`);
  return bounds.length === 0 ? '' : ` WHERE ${bounds.join(' AND ')}`;
}
