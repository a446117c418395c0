/** Finds what an application used that TiDB and MySQL do differently, for a note on its failure. */

import { assignmentsIn } from '../../../base/sql-text/assignments.ts';
import { beginsWith } from '../../../base/sql-text/kind.ts';
import { columnsOf, tablesOf } from '../../../base/sql-text/tables.ts';
import { codeTokensOf, mentions } from '../../../base/sql-text/tokens.ts';
import type { Database } from '../../../cluster/shared/profiles.ts';
import { errorCodeOf, FIRST_TIDB_CODE } from './failures.ts';
import { type AppStatement, kindOf, shapeOf } from './statement.ts';

/** The statements of the whole run, and those of each activity that the failure names. */
interface Usage {
  readonly all: readonly AppStatement[];
  readonly involved: readonly (readonly AppStatement[])[];
}

interface Difference {
  /** The feature, as an object of "used". */
  readonly feature: string;
  /** Its behaviour in TiDB, as a clause. */
  readonly inTidb: string;
  isUsed(usage: Usage): boolean;
}

const SHARED_LOCKS = ['for share', 'lock in share mode'];

/** Locks act on other transactions than those that a check can name, so the whole run counts. */
const DIFFERENCES: readonly Difference[] = [
  {
    feature: 'SKIP LOCKED',
    inTidb: 'locks nothing',
    isUsed: ({ all }) => all.some((each) => has(each, 'skip locked')),
  },
  {
    feature: 'a shared lock',
    inTidb: 'does not exist',
    isUsed: ({ all }) => all.some((each) => has(each, ...SHARED_LOCKS)),
  },
  {
    feature: 'SERIALIZABLE',
    inTidb: 'does not exist',
    isUsed: ({ all }) => all.some(setsSerializable),
  },
  {
    feature: 'the order of AUTO_INCREMENT values',
    inTidb: 'is not that of the inserts',
    isUsed: ({ all }) => reliesOnIdOrder(all),
  },
  {
    feature: 'a first plain read after a lock',
    inTidb: 'sees the rows as of BEGIN',
    isUsed: ({ involved }) => involved.flatMap(transactionsOf).some(readsFirstAfterLock),
  },
];

/** One line on the differences that may bear on a failure; undefined if there is none. */
export function differenceNote(database: Database, usage: Usage): string | undefined {
  const used = database === 'tidb' ? DIFFERENCES.filter(({ isUsed }) => isUsed(usage)) : [];
  const clauses = used.map(({ feature, inTidb }) => `${feature}, which ${inTidb} in TiDB`);
  const codes = new Set(usage.involved.flat().map(errorCodeOf));
  const own = [...codes].filter((code) => code >= FIRST_TIDB_CODE);
  const facts = [
    ...(used.length === 0 ? [] : [`used ${clauses.join(', and ')}`]),
    ...(own.length === 0 ? [] : [`got TiDB's error ${own.join(' and ')}`]),
  ];
  const advice = "If it runs on MySQL, set database: 'mysql' in its definition.";
  const sentences = [
    ...(facts.length === 0 ? [] : [`The application ${facts.join('; it also ')}. ${advice}`]),
    ...(needsGapLocks(usage)
      ? ['MySQL would also lock gaps between rows; Wavetank does not.']
      : []),
    ...(matches(usage.all, /^\s*lock\s+tables?\b/i)
      ? ['LOCK TABLES locks nothing in Wavetank, unlike in MySQL.']
      : []),
  ];
  return sentences.length === 0 ? undefined : sentences.join(' ');
}

function has({ sql }: AppStatement, ...keywords: readonly string[]): boolean {
  return mentions(codeTokensOf(sql), ...keywords);
}

function autoColumnsOf(sql: string): string[] {
  const columns = beginsWith(sql, 'create table') ? columnsOf(codeTokensOf(sql)) : [];
  return columns.flatMap(
    (column) => (mentions(column, 'auto_increment') && column[0]?.text.match(/^\w+$/)) || [],
  );
}

/** Searches the text outside of strings. */
function matches(statements: readonly AppStatement[], pattern: RegExp): boolean {
  return statements.some(({ sql }) => pattern.test(sql) && pattern.test(shapeOf(sql)));
}

function setsSerializable({ sql }: AppStatement): boolean {
  return assignmentsIn(sql).some(({ tokens }) =>
    /isolation.*serializable/.test(tokens.map(({ text }) => text).join()),
  );
}

/** Whether a statement sorts or bounds by an AUTO_INCREMENT column. Its usual name is `id`. */
function reliesOnIdOrder(all: readonly AppStatement[]): boolean {
  if (!all.some(({ insertId }) => insertId !== undefined)) return false;
  const declared = all.flatMap(({ sql }) => autoColumnsOf(sql));
  const names = [...new Set(['id', ...declared])].join('|');
  const column = `(?:\`?\\w+\`?\\.)?\`?\\b(?:${names})\\b\`?`;
  const use = `order\\s+by\\s+${column}|max\\(\\s*${column}|${column}\\s*(?:>|<(?![>]|=>))`;
  return matches(all, new RegExp(use, 'i'));
}

/** The statements of each explicit transaction, without its BEGIN. */
function transactionsOf(statements: readonly AppStatement[]): AppStatement[][] {
  const transactions: AppStatement[][] = [[]];
  for (const statement of statements) {
    if (statement.inTransaction) transactions.at(-1)?.push(statement);
    else transactions.push([]);
  }
  return transactions;
}

function isLockingRead(statement: AppStatement): boolean {
  const isShared = has(statement, ...SHARED_LOCKS) && !has(statement, 'skip locked');
  return isShared || kindOf(statement.sql) === 'locking read';
}

function readsFirstAfterLock(transaction: readonly AppStatement[]): boolean {
  const isPlain = (statement: AppStatement): boolean =>
    kindOf(statement.sql) === 'read' && !has(statement, 'for update', ...SHARED_LOCKS);
  const before = transaction.slice(0, Math.max(0, transaction.findIndex(isPlain)));
  return before.some((each) => isLockingRead(each) || kindOf(each.sql) === 'write');
}

/** Whether a transaction inserted after a locking read, which InnoDB protects from phantoms. */
function needsGapLocks({ all, involved }: Usage): boolean {
  const isSerializable = all.some(setsSerializable);
  const locks = (each: AppStatement): boolean =>
    isLockingRead(each) || (isSerializable && kindOf(each.sql) === 'read');
  return involved.flatMap(transactionsOf).some((transaction) => {
    const inserts = transaction.map(({ sql }) =>
      beginsWith(sql, 'insert') ? tablesOf(codeTokensOf(sql))[0] : undefined,
    );
    return inserts.some((table, at) => {
      const reads = table === undefined ? [] : transaction.slice(0, at).filter(locks);
      return reads.some(({ sql }) => tablesOf(codeTokensOf(sql)).includes(table ?? ''));
    });
  });
}
