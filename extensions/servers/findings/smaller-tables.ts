/** Smaller variants of a scenario's setup. They are cut from its text, so some are invalid. */

import { beginsWith, headOf, kindOf } from '../../../base/sql-text/kind.ts';
import { lexemesOf, replaceLexemes } from '../../../base/sql-text/lexer.ts';
import { createdTable, tablesOf } from '../../../base/sql-text/tables.ts';
import { codeTokensOf, keywordAt } from '../../../base/sql-text/tokens.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { listIn } from './smaller-statements.ts';

const INDEX = /^(?:KEY|INDEX)\b/i;
const CONSTRAINT = /^(?:PRIMARY|UNIQUE|FOREIGN|CONSTRAINT|CHECK)\b/i;
const PARTITIONING = /\s+PARTITION\s+BY\b.*$/is;
const CLUSTERING = /\s+(?:NON)?CLUSTERED\b/i;

/** Without partitions, and without the indexes that the plan does not read. */
export function withoutIndexes(scenario: Scenario, plan: string): Scenario {
  const isRead = (index: string): boolean => {
    const [, name] = wordsOf(index);
    return plan.toLowerCase().includes(`index:${name}(`);
  };
  const setup = scenario.setup.map((sql) => {
    if (createdTable(sql) === undefined) return sql;
    const plain = sql.replace(PARTITIONING, '');
    return withDefinitions(plain, (one) => !INDEX.test(one) || isRead(one));
  });
  return { ...scenario, setup };
}

/** Without the tables and columns that no statement names, and the indexes on those. */
export function withoutUnusedColumns(scenario: Scenario): Scenario {
  const statements = statementsOf(scenario);
  let setup = ofUsedTables(scenario.setup, statements);
  for (let at = 0; at < setup.length; at++) setup = withUsedColumns(setup, at, statements);
  return { ...scenario, setup };
}

/** A script has only related tables, such as a child whose foreign key keeps a row from a DELETE. */
export function withoutUnusedTables(scenario: Scenario): Scenario {
  if (scenario.isScript) return scenario;
  return { ...scenario, setup: ofUsedTables(scenario.setup, statementsOf(scenario)) };
}

/** With their hints as plain words, because those name indexes and tables. */
function statementsOf({ past, sql, referenceSql = '', contents = '' }: Scenario): string[] {
  return [...past, sql, referenceSql, contents].map((text) =>
    replaceLexemes(text, (lexeme, kind) => (kind === 'hint' ? ` ${lexeme.slice(3, -2)} ` : lexeme)),
  );
}

/** Each without one index, its partitions, or the kind of its primary key. */
export function plainerTables(scenario: Scenario): Scenario[] {
  return scenario.setup.flatMap((sql, at) => {
    if (createdTable(sql) === undefined) return [];
    const indexes = listIn(sql, '(').items.filter((one) => INDEX.test(one));
    const variants = [
      sql.replace(PARTITIONING, ''),
      ...indexes.map((index) => withDefinitions(sql, (one) => one !== index)),
      sql.replace(CLUSTERING, ''),
    ];
    return variants
      .filter((variant) => variant !== sql)
      .map((variant) => ({ ...scenario, setup: scenario.setup.with(at, variant) }));
  });
}

/** The table that a statement of the setup creates, fills or changes. */
function ownerOf(sql: string): string | undefined {
  const changes = kindOf(sql) === 'write' || beginsWith(sql, 'alter table', 'analyze', 'split');
  return changes ? tablesOf(codeTokensOf(sql))[0] : createdTable(sql)?.toLowerCase();
}

/** A table is also used if one that is used is filled from it, or refers to it. */
function ofUsedTables(setup: readonly string[], statements: readonly string[]): string[] {
  const used = new Set(statements.flatMap(wordsOf));
  const isKept = (sql: string): boolean => {
    const owner = ownerOf(sql);
    return owner === undefined || used.has(owner);
  };
  for (let size = 0; size < used.size; ) {
    size = used.size;
    for (const word of setup.filter(isKept).flatMap(wordsOf)) used.add(word);
  }
  return setup.filter(isKept);
}

/** Columns can go from a table that is empty, or that the INSERT … SELECT after it fills. */
function withUsedColumns(setup: string[], at: number, statements: readonly string[]): string[] {
  const create = setup[at] as string;
  const table = createdTable(create)?.toLowerCase();
  if (table === undefined) return setup;
  const inserts = setup.filter(
    (sql) => beginsWith(sql, 'insert', 'replace') && ownerOf(sql) === table,
  );
  const [insert] = inserts;
  const isFilledNext =
    insert === setup[at + 1] &&
    beginsWith(insert ?? '', 'insert into') &&
    keywordAt(headOf(insert ?? '', 4), 3) === 'select';
  if (inserts.length > Number(isFilledNext)) return setup;
  const { items } = listIn(create, '(');
  const others = setup.filter(
    (sql) =>
      createdTable(sql) === undefined && !inserts.includes(sql) && wordsOf(sql).includes(table),
  );
  const used = new Set(
    [
      ...statements,
      ...others,
      ...items.filter((one) => CONSTRAINT.test(one) || /\bPRIMARY\s+KEY\b/i.test(one)),
      PARTITIONING.exec(create)?.[0] ?? '',
    ].flatMap(wordsOf),
  );
  const isKept = (definition: string): boolean => {
    if (CONSTRAINT.test(definition)) return true;
    if (!INDEX.test(definition)) return used.has(wordsOf(definition)[0] ?? '');
    return listIn(definition, '(').items.every((part) => used.has(wordsOf(part)[0] ?? ''));
  };
  if (items.every(isKept)) return setup;
  const smaller = setup.with(at, withDefinitions(create, isKept));
  if (insert === undefined) return smaller;
  const values = listIn(insert, 'select');
  const kept = values.items.filter((_, position) => isKept(items[position] ?? ''));
  return smaller.with(at + 1, values.with(` ${kept.join(', ')} `));
}

function withDefinitions(create: string, isKept: (definition: string) => boolean): string {
  const definitions = listIn(create, '(');
  const { items } = definitions;
  return items.every(isKept) ? create : definitions.with(items.filter(isKept).join(', '));
}

/** Its keywords and names, in lower case and without quotes. */
function wordsOf(sql: string): string[] {
  return lexemesOf(sql)
    .filter((lexeme) => /^[\w`]/.test(lexeme))
    .map((lexeme) => lexeme.replaceAll('`', '').toLowerCase());
}
