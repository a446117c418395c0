/** Finds what an application used that TiDB and MySQL do differently, for a note on its failure. */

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

/** Locks act on other transactions than those that a check can name, so the whole run counts. */
const DIFFERENCES: readonly Difference[] = [
  {
    feature: 'SKIP LOCKED',
    inTidb: 'locks nothing',
    isUsed: ({ all }) => mentions(all, /\bskip\s+locked\b/i),
  },
  {
    feature: 'a shared lock',
    inTidb: 'does not exist',
    isUsed: ({ all }) => mentions(all, /\bfor\s+share\b|\block\s+in\s+share\s+mode\b/i),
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

const AUTO_COLUMN = /^\s*create\s+table\b.*?(\w+)`?\s+\w*int(?:eger)?\b[^,]*\bauto_increment\b/is;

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
    ...(mentions(usage.all, /^\s*lock\s+tables?\b/i)
      ? ['LOCK TABLES locks nothing in Wavetank, unlike in MySQL.']
      : []),
  ];
  return sentences.length === 0 ? undefined : sentences.join(' ');
}

/** Searches the text outside of strings. */
function mentions(statements: readonly AppStatement[], pattern: RegExp): boolean {
  return statements.some(({ sql }) => pattern.test(sql) && pattern.test(shapeOf(sql)));
}

function setsSerializable({ sql }: AppStatement): boolean {
  return /^\s*set\b.*isolation.*serializable/is.test(sql);
}

/** Whether a statement sorts or bounds by an AUTO_INCREMENT column. Its usual name is `id`. */
function reliesOnIdOrder(all: readonly AppStatement[]): boolean {
  if (!all.some(({ insertId }) => insertId !== undefined)) return false;
  const declared = all.flatMap(({ sql }) => AUTO_COLUMN.exec(sql)?.[1] ?? []);
  const names = [...new Set(['id', ...declared])].join('|');
  const column = `(?:\`?\\w+\`?\\.)?\`?\\b(?:${names})\\b\`?`;
  const use = `order\\s+by\\s+${column}|max\\(\\s*${column}|${column}\\s*(?:>|<(?![>]|=>))`;
  return mentions(all, new RegExp(use, 'i'));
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

function isLockingRead({ sql }: AppStatement): boolean {
  return (
    kindOf(sql) === 'locking read' || /\b(?:for\s+share|share\s+mode)\b(?!.*\bskip\b)/is.test(sql)
  );
}

function readsFirstAfterLock(transaction: readonly AppStatement[]): boolean {
  const isPlain = ({ sql }: AppStatement): boolean =>
    kindOf(sql) === 'read' && !/\b(?:for\s+(?:update|share)|share\s+mode)\b/i.test(sql);
  const before = transaction.slice(0, Math.max(0, transaction.findIndex(isPlain)));
  return before.some((each) => isLockingRead(each) || kindOf(each.sql) === 'write');
}

/** Whether a transaction inserted after a locking read, which InnoDB protects from phantoms. */
function needsGapLocks({ all, involved }: Usage): boolean {
  const isSerializable = all.some(setsSerializable);
  const locks = (each: AppStatement): boolean =>
    isLockingRead(each) || (isSerializable && kindOf(each.sql) === 'read');
  return involved.flatMap(transactionsOf).some((transaction) => {
    const inserts = transaction.map(({ sql }) => /^\s*insert\s.*?into\s+`?(\w+)/is.exec(sql)?.[1]);
    return inserts.some((table, at) => {
      const reads = table === undefined ? [] : transaction.slice(0, at).filter(locks);
      return mentions(reads, new RegExp(`\\b${table}\\b`));
    });
  });
}
