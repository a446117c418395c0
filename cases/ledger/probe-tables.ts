/**
 * The tables on which the quota probe runs the search of the case `memory`.
 *
 * That search compares executions on different connections, so its rows must not change. The ledger
 * only appends to the chain of an account, so the entries of some accounts up to a causality id
 * that all of them have reached never change. Each round takes such a slice at a random place.
 * Writes go to a small copy of it, and are rolled back.
 */

import { SECOND_US } from '../../base/time-units.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { type ColumnFormula, tablesOver } from '../memory/generate/tables.ts';
import { type SearchProfile, smallSearch } from '../memory/search-profile.ts';
import type { Choices } from '../shared/choices.ts';
import { numberOf } from '../shared/responses.ts';
import type { LedgerOptions } from './ledger-options.ts';

/** Rows of a slice, however large the table has grown. */
const ROWS = [120, 200, 200, 400];

/** Each range of a slice is a chunk of its own, so that an operator has input still to come. */
const RANGES = [1, 3, 4, 6];

/** The accounts whose chains show how many accounts a slice needs. */
const SAMPLED_ACCOUNTS = 8;

const NUMBER = 'CAST(SUBSTRING(account_id, 4) AS SIGNED)';

/** Consecutive accounts whose numbers have as many digits, so that their names sort alike. */
type Accounts = readonly [first: number, last: number];

/** @param definition of the table, if its rows are to be saved; a seed repeats them anyway */
export function overLedger(
  { accounts, search }: Pick<LedgerOptions, 'accounts' | 'search'>,
  definition?: string,
): SearchProfile {
  return {
    ...smallSearch(search),
    analyzes: false,
    statementsPerRound: 8,
    delayUs: 60 * SECOND_US,
    retryUs: 20 * SECOND_US,
    async tables(choices, execute) {
      const wanted = choices.pick(ROWS);
      const around = choices.between(1, accounts);
      const sampled = await shortestChain(execute, accountsAt(around, SAMPLED_ACCOUNTS, accounts));
      const range = accountsAt(around, Math.ceil(wanted / sampled), accounts);
      const width = range[1] - range[0] + 1;
      const depth = Math.min(await shortestChain(execute, range), Math.ceil(wanted / width));
      const rows = width * depth;
      const tables = tablesOver(choices, slice(choices, range, depth), rows, formulas(rows));
      if (definition === undefined) return tables;
      return { ...tables, savedRows: [definition, await insertOf(execute, range, depth)] };
    },
  };
}

function accountsAt(account: number, count: number, accounts: number): Accounts {
  const least = Number('1'.padEnd(String(account).length, '0'));
  const last = Math.min(account + count - 1, 10 * least - 1, accounts);
  return [Math.max(least, last - count + 1), last];
}

function entriesOf([first, last]: Accounts): string {
  return (
    `FROM ledger_accounts USE INDEX (PRIMARY) WHERE account_id BETWEEN 'acc${first}' AND 'acc${last}' ` +
    `AND LENGTH(account_id) = ${`acc${last}`.length}`
  );
}

async function shortestChain(execute: Session['execute'], accounts: Accounts): Promise<number> {
  const chains = `SELECT COUNT(*) entries ${entriesOf(accounts)} GROUP BY account_id`;
  const { rows } = await execute(`SELECT MIN(entries) FROM (${chains}) chains`);
  return numberOf(rows[0]?.[0]);
}

async function insertOf(
  execute: Session['execute'],
  range: Accounts,
  depth: number,
): Promise<string> {
  const columns = 'account_id, posting_group_id, causality_id, balance';
  const { rows } = await execute(
    `SELECT ${columns} ${entriesOf(range)} AND causality_id < ${depth}`,
  );
  const values = rows.map(([account, ...numbers]) => `('${account}', ${numbers.join(', ')})`);
  return `INSERT INTO ledger_accounts (${columns}) VALUES ${values.join(', ')}`;
}

/** The first entries of each account, numbered from 0 in the column `i`. */
function slice(choices: Choices, [first, last]: Accounts, depth: number): string {
  const step = Math.ceil((last - first + 1) / choices.pick(RANGES));
  const columns = `(${NUMBER} - ${first}) * ${depth} + causality_id i, account_id, posting_group_id, balance`;
  const parts: string[] = [];
  for (let from = first; from <= last; from += step) {
    const entries = entriesOf([from, Math.min(last, from + step - 1)]);
    parts.push(`SELECT ${columns} ${entries} AND causality_id < ${depth}`);
  }
  return `(${parts.join(' UNION ALL ')}) s`;
}

/** The columns that generated statements name. */
function formulas(rows: number): ColumnFormula[] {
  return [
    ['k', 'integer', 'INT', `posting_group_id % ${Math.ceil(rows / 2)}`],
    ['skew', 'integer', 'BIGINT', 'NULLIF(balance, 0)'],
    ['n', 'small', 'TINYINT', 'i * 31 % 97'],
    ['amount', 'fraction', 'DECIMAL(20,2)', '(balance + i) / 100'],
    ['label', 'string', 'VARCHAR(40)', 'CONCAT(posting_group_id)'],
    ['code', 'string', 'VARCHAR(32)', 'account_id'],
    ['note', 'wide', 'TEXT', 'REPEAT(posting_group_id, 4 + i % 24)'],
  ];
}
