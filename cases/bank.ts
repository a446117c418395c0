import { numberOf, UnexpectedAnswer } from './answers.ts';
import type { CaseRandom, Operation } from './case-definition.ts';
import { newTable, type TransactionOptions, type Workload } from './transactions/workload.ts';

const FIRST_BALANCE = 100;
/** Amounts are from 1 to this. */
const LARGEST_AMOUNT = 5;

export interface BankOptions extends TransactionOptions {
  /** Accounts 0 to this, exclusive. */
  readonly accounts: number;
}

/** How a bank keeps its accounts. */
interface Books {
  readonly name: string;
  readonly summary: string;
  /** Columns and indexes of the table beside `id` and `balance`; begins with a comma if any. */
  readonly more?: string;
  /** Further tables: statements that drop and make them, with a row for each account. */
  tables?(accounts: number): readonly string[];
  /** Every way to read id and balance of all accounts. */
  readonly readings: readonly string[];
  /** The statement that notes a transfer in the further tables. */
  note?(from: number, to: number, amount: number): string;
}

/**
 * Jepsen's bank: a transfer reads two balances and writes the new ones; the sum over all accounts,
 * read in one statement, never changes. A lost update makes money.
 */
export const BANK = bankWith({
  name: 'bank',
  summary: 'transfers that read and write two balances; the sum over all must never change',
  readings: ['SELECT id, balance FROM bank'],
});

/** A bank that also notes each transfer in a second table, whose sums are the balances. */
export const BANK2 = bankWith({
  name: 'bank2',
  summary: 'a bank with a second table of all transfers, whose sums must be the balances',
  readings: [
    'SELECT id, balance FROM bank2',
    'SELECT account, SUM(amount) FROM bank2_transfers GROUP BY account',
  ],
  tables: (accounts) => [
    ...newTable('bank2_transfers', 'account INT NOT NULL, amount BIGINT NOT NULL'),
    `INSERT INTO bank2_transfers VALUES ${firstRows(accounts)}`,
  ],
  note: (from, to, amount) =>
    `INSERT INTO bank2_transfers VALUES (${from}, ${-amount}), (${to}, ${amount})`,
});

/** A bank with an index on its balances, read by the table and by the index alone. */
export const PBANK = bankWith({
  name: 'pbank',
  summary: 'a bank whose sum by the index must be the sum by the table',
  more: ', KEY by_balance (balance)',
  readings: [
    'SELECT id, balance FROM pbank IGNORE INDEX (by_balance)',
    'SELECT id, balance FROM pbank FORCE INDEX (by_balance)',
  ],
});

function bankWith(books: Books): Workload<BankOptions> {
  const { name, summary, more = '', readings } = books;
  const reads = readings.map(reading);
  return {
    name,
    summary,
    judgedAs: 'bank',
    hints: ({ accounts }) => ({ total: accounts * FIRST_BALANCE }),
    defaults: { accounts: 8 },
    tables: ({ accounts }) => [
      ...newTable(name, `id INT PRIMARY KEY, balance BIGINT NOT NULL${more}`),
      `INSERT INTO ${name} VALUES ${firstRows(accounts)}`,
      ...(books.tables?.(accounts) ?? []),
    ],
    start: (options) => ({
      client: (random) => () =>
        random.nextInt(2) === 0
          ? (reads[random.nextInt(reads.length)] as Operation)
          : transfer(books, options, random),
      finalReads: reads.map((read) => () => read),
    }),
  };
}

function firstRows(accounts: number): string {
  return Array.from({ length: accounts }, (_, id) => `(${id}, ${FIRST_BALANCE})`).join(', ');
}

function reading(sql: string): Operation {
  return {
    f: 'read',
    value: null,
    async perform(session) {
      const { rows } = await session.execute(sql);
      return Object.fromEntries(rows.map(([id, balance]) => [String(id), numberOf(balance)]));
    },
  };
}

function transfer(books: Books, options: BankOptions, random: CaseRandom): Operation {
  const { name } = books;
  const { accounts, readLock } = options;
  const from = random.nextInt(accounts);
  const to = (from + 1 + random.nextInt(accounts - 1)) % accounts;
  const amount = 1 + random.nextInt(LARGEST_AMOUNT);
  const value = { from, to, amount };
  const lock = readLock === 'none' ? '' : ' FOR UPDATE';
  return {
    f: 'transfer',
    value,
    async perform(session) {
      const balanceOf = async (account: number): Promise<number> => {
        const sql = `SELECT balance FROM ${name} WHERE id = ${account}${lock}`;
        return numberOf((await session.execute(sql)).rows[0]?.[0]);
      };
      const left = (await balanceOf(from)) - amount;
      const right = (await balanceOf(to)) + amount;
      if (left < 0) throw new UnexpectedAnswer(`account ${from} has too little`);
      await session.execute(`UPDATE ${name} SET balance = ${left} WHERE id = ${from}`);
      await session.execute(`UPDATE ${name} SET balance = ${right} WHERE id = ${to}`);
      if (books.note !== undefined) await session.execute(books.note(from, to, amount));
      return value;
    },
  };
}
