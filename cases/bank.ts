import { ONE_ROW } from '../checker/statements/deviation.ts';
import type { PossibleRows } from '../checker/statements/record.ts';
import { write } from '../checker/timestamps/accesses.ts';
import type { BankTransfer } from '../checker/workload/bank-losses.ts';
import type { CaseRandom } from './shared/case-definition.ts';
import { numberOf, UnexpectedAnswer } from './shared/responses.ts';
import { PRESENT } from './shared/statements/affected-rows.ts';
import { INTEGERS, NON_NEGATIVE } from './shared/statements/domains.ts';
import type { SetupStatement } from './shared/statements/setup.ts';
import { SINGLE_READ } from './shared/styles/index.ts';
import type { RowWrite } from './shared/styles/write-forms.ts';
import {
  allRows,
  BEYOND_ALL_KEYS,
  firstRows,
  integersIn,
  type KeyedTable,
  newTable,
} from './shared/transactions/keyed-table.ts';
import type {
  TransactionOptions,
  Workload,
  WorkloadOperation,
} from './shared/transactions/workload.ts';

const FIRST_BALANCE = 100;
/** Amounts range from 1 to this. */
const LARGEST_AMOUNT = 5;
const BALANCE: PossibleRows = { ...ONE_ROW, columns: [NON_NEGATIVE] };

export interface BankOptions extends TransactionOptions {
  /** Number of accounts; ids start at 0. */
  readonly accounts: number;
}

/** The schema and queries of one variant of the bank. */
interface BankSchema {
  readonly name: string;
  readonly summary: string;
  /** The name of an index on the balance. */
  readonly ownIndex?: string;
  /** Statements that recreate additional tables, with one row per account. */
  tables?(accounts: number): readonly SetupStatement[];
  /** Alternative queries that each return the id and balance of all accounts. */
  readonly readQueries: readonly string[];
  /** The statement that records a transfer in the additional tables. */
  logTransfer?(from: number, to: number, amount: number): string;
}

/**
 * Jepsen's bank: a transfer reads two balances and writes the new ones. The total of all accounts,
 * read in one statement, must never change. A lost update creates or destroys money.
 */
export const BANK = bankWith({
  name: 'bank',
  summary: 'transfers that read and write two balances; the total must never change',
  readQueries: ['SELECT id, balance FROM bank'],
});

/** A bank that also records each transfer in a second table, whose sums must equal the balances. */
export const BANK2 = bankWith({
  name: 'bank2',
  summary: 'a bank with a second table of all transfers, whose sums must equal the balances',
  readQueries: [
    'SELECT id, balance FROM bank2',
    'SELECT account, SUM(amount) FROM bank2_transfers GROUP BY account',
  ],
  tables: (accounts) => [
    ...newTable('bank2_transfers', 'account INT NOT NULL, amount BIGINT NOT NULL'),
    firstRows('bank2_transfers', accounts, FIRST_BALANCE),
  ],
  logTransfer: (from, to, amount) =>
    `INSERT INTO bank2_transfers VALUES (${from}, ${-amount}), (${to}, ${amount})`,
});

/** A bank with an index on the balance. Reads use either the table or the covering index. */
export const PBANK = bankWith({
  name: 'pbank',
  summary: 'a bank whose total must be the same through the index and through the table',
  ownIndex: 'by_balance',
  readQueries: [
    'SELECT id, balance FROM pbank IGNORE INDEX (by_balance)',
    'SELECT id, balance FROM pbank FORCE INDEX (by_balance)',
  ],
});

function bankWith(schema: BankSchema): Workload<BankOptions> {
  const { name, summary, ownIndex, readQueries } = schema;
  const balances = integersIn(name, {
    id: 'INT',
    value: 'balance',
    strayDistance: BEYOND_ALL_KEYS,
  });
  const table: KeyedTable = {
    ...balances,
    columns: (key) => balances.columns(key) + (ownIndex ? `, KEY ${ownIndex} (balance)` : ''),
    ownIndex,
  };
  return {
    name,
    summary,
    checkedAs: 'bank',
    table,
    // After a lost update, a sum over another table is not the value of any write.
    rows: {
      count: ({ accounts }) => accounts,
      initial: FIRST_BALANCE,
      needsReadLocks: schema.tables !== undefined,
    },
    hints: ({ accounts }) => ({ total: accounts * FIRST_BALANCE }),
    readsBeforeWrites: true,
    defaults: { accounts: 8 },
    tables: ({ accounts }) => [
      firstRows(name, accounts, FIRST_BALANCE),
      ...(schema.tables?.(accounts) ?? []),
    ],
    start(options) {
      const reads = readQueries.map((sql) => readOperation(sql, options.accounts));
      return {
        client: (random) => () =>
          random.nextInt(2) === 0
            ? (reads[random.nextInt(reads.length)] as WorkloadOperation)
            : transfer(schema, table, options, random),
        finalReads: reads.map((read) => () => read),
      };
    },
  };
}

function readOperation(sql: string, accounts: number): WorkloadOperation {
  const possible = allRows(accounts, INTEGERS);
  return {
    f: 'read',
    value: null,
    ...SINGLE_READ,
    scansTable: true,
    async perform(txn) {
      const rows = await txn.query(sql, possible);
      return Object.fromEntries(rows.map(([id, balance]) => [String(id), numberOf(balance)]));
    },
  };
}

function transfer(
  schema: BankSchema,
  table: KeyedTable,
  options: BankOptions,
  random: CaseRandom,
): WorkloadOperation {
  const { name } = schema;
  const { accounts, readLock } = options;
  const from = random.nextInt(accounts);
  const to = (from + 1 + random.nextInt(accounts - 1)) % accounts;
  const amount = 1 + random.nextInt(LARGEST_AMOUNT);
  const value: BankTransfer = { from, to, amount };
  const lock = readLock === 'none' ? '' : ' FOR UPDATE';
  return {
    f: 'transfer',
    value,
    locksItsReads: lock !== '',
    rows: () => [{ id: from }, { id: to }],
    async perform(txn) {
      const balanceOf = async (account: number): Promise<number> => {
        const sql = `SELECT balance FROM ${name} WHERE id = ${account}${lock}`;
        const [row] = await txn.query(sql, BALANCE);
        return txn.saw(String(account), numberOf(row?.[0]), lock !== '');
      };
      const left = (await balanceOf(from)) - amount;
      const right = (await balanceOf(to)) + amount;
      value.balances = [left + amount, right - amount];
      if (left < 0) throw new UnexpectedAnswer(`account ${from} has insufficient funds`);
      await txn.write(setBalance(table, from, left));
      await txn.write(setBalance(table, to, right));
      if (schema.logTransfer !== undefined)
        await txn.send(schema.logTransfer(from, to, amount), { affectedRows: [2] });
      return value;
    },
  };
}

function setBalance(table: KeyedTable, id: number, balance: number): RowWrite {
  const sql = `UPDATE ${table.name} SET balance = ${balance} WHERE id = ${id}`;
  const access = write(String(id), balance);
  return { sql, verb: 'update', before: PRESENT, access, table, rows: [{ id, balance }] };
}
