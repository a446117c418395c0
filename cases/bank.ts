import type { BankTransfer } from '../checker/workload/bank-losses.ts';
import type { CaseRandom } from './case-definition.ts';
import { numberOf, UnexpectedAnswer } from './responses.ts';
import { SINGLE_READ } from './styles/index.ts';
import { writeRows } from './styles/styled-transaction.ts';
import type { RowWrite } from './styles/write-forms.ts';
import {
  BEYOND_ALL_KEYS,
  integersIn,
  type KeyedTable,
  newTable,
} from './transactions/keyed-table.ts';
import type { TransactionOptions, Workload, WorkloadOperation } from './transactions/workload.ts';

const FIRST_BALANCE = 100;
/** Amounts range from 1 to this. */
const LARGEST_AMOUNT = 5;

export interface BankOptions extends TransactionOptions {
  /** Number of accounts; ids start at 0. */
  readonly accounts: number;
}

/** The schema and queries of one variant of the bank. */
interface BankSchema {
  readonly name: string;
  readonly summary: string;
  /** Columns and indexes in addition to `id` and `balance`, with a leading comma. */
  readonly extraDefinitions?: string;
  /** Statements that recreate additional tables, with one row per account. */
  tables?(accounts: number): readonly string[];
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
    `INSERT INTO bank2_transfers VALUES ${firstRows(accounts)}`,
  ],
  logTransfer: (from, to, amount) =>
    `INSERT INTO bank2_transfers VALUES (${from}, ${-amount}), (${to}, ${amount})`,
});

/** A bank with an index on the balance. Reads use either the table or the covering index. */
export const PBANK = bankWith({
  name: 'pbank',
  summary: 'a bank whose total must be the same through the index and through the table',
  extraDefinitions: ', KEY by_balance (balance)',
  readQueries: [
    'SELECT id, balance FROM pbank IGNORE INDEX (by_balance)',
    'SELECT id, balance FROM pbank FORCE INDEX (by_balance)',
  ],
});

function bankWith(schema: BankSchema): Workload<BankOptions> {
  const { name, summary, extraDefinitions = '', readQueries } = schema;
  const reads = readQueries.map(readOperation);
  const balances = integersIn(name, {
    id: 'INT',
    value: 'balance',
    strayDistance: BEYOND_ALL_KEYS,
  });
  const table: KeyedTable = {
    ...balances,
    columns: (key) => balances.columns(key) + extraDefinitions,
  };
  return {
    name,
    summary,
    checkedAs: 'bank',
    table,
    // A sum over another table is not the value of any write.
    ...(schema.tables === undefined && { rows: { initial: FIRST_BALANCE } }),
    hints: ({ accounts }) => ({ total: accounts * FIRST_BALANCE }),
    defaults: { accounts: 8 },
    tables: ({ accounts }) => [
      `INSERT INTO ${name} VALUES ${firstRows(accounts)}`,
      ...(schema.tables?.(accounts) ?? []),
    ],
    start: (options) => ({
      client: (random) => () =>
        random.nextInt(2) === 0
          ? (reads[random.nextInt(reads.length)] as WorkloadOperation)
          : transfer(schema, table, options, random),
      finalReads: reads.map((read) => () => read),
    }),
  };
}

function firstRows(accounts: number): string {
  return Array.from({ length: accounts }, (_, id) => `(${id}, ${FIRST_BALANCE})`).join(', ');
}

function readOperation(sql: string): WorkloadOperation {
  return {
    f: 'read',
    value: null,
    ...SINGLE_READ,
    async perform(session) {
      const { rows } = await session.execute(sql);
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
    async perform(session) {
      const balanceOf = async (account: number): Promise<number> => {
        const sql = `SELECT balance FROM ${name} WHERE id = ${account}${lock}`;
        return numberOf((await session.execute(sql)).rows[0]?.[0]);
      };
      const left = (await balanceOf(from)) - amount;
      const right = (await balanceOf(to)) + amount;
      value.balances = [left + amount, right - amount];
      if (left < 0) throw new UnexpectedAnswer(`account ${from} has insufficient funds`);
      await writeRows(session, setBalance(table, from, left));
      await writeRows(session, setBalance(table, to, right));
      if (schema.logTransfer !== undefined)
        await session.execute(schema.logTransfer(from, to, amount));
      return value;
    },
  };
}

function setBalance(table: KeyedTable, id: number, balance: number): RowWrite {
  const sql = `UPDATE ${table.name} SET balance = ${balance} WHERE id = ${id}`;
  return { sql, table, rows: [{ id, balance }] };
}
