import { createdTable } from '../../../cases/memory/execute/scenario-tables.ts';
import { WHOLE_LISTS } from '../../../cases/memory/generate/scenarios.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { itemsAfter, lexemesOf, smallerStatements } from './smaller-statements.ts';

type Reduction = (scenario: Scenario) => Scenario[];

/** The ways to make a scenario smaller. Those that need no new tables come first. */
export const REDUCTIONS: readonly Reduction[] = [
  ({ event, eventAt: _, ...rest }) => (event === undefined ? [] : [rest]),
  ({ protocol, ...rest }) => (protocol === undefined ? [] : [rest]),
  fewerSettings,
  shorterPast,
  shorterStatement,
  ({ server = {}, ...rest }) => (Object.keys(server).length === 0 ? [] : [rest]),
  ({ contents, ...rest }) => (contents === undefined ? [] : [rest]),
  fewerTables,
  fewerColumns,
  fewerRows,
];

/** A list without all its optional items, and then without each. */
function sublists<T>(items: readonly T[], isOptional: (item: T) => boolean): T[][] {
  const each = items.flatMap((item, at) => (isOptional(item) ? [items.toSpliced(at, 1)] : []));
  return each.length > 1 ? [items.filter((item) => !isOptional(item)), ...each] : each;
}

function fewerSettings(scenario: Scenario): Scenario[] {
  const isOptional = (sql: string): boolean =>
    sql !== WHOLE_LISTS || !scenario.sql.includes('GROUP_CONCAT');
  return sublists(scenario.settings, isOptional).map((settings) => ({ ...scenario, settings }));
}

/** A write needs its transaction, so that it can be rolled back. */
function shorterPast(scenario: Scenario): Scenario[] {
  const { past, sql } = scenario;
  const none = past.length > 0 && /^\W*(?:SELECT|WITH)\b/i.test(sql) ? [[]] : [];
  return [...none, ...sublists(past, (each) => each !== past[0])].map((rest) => ({
    ...scenario,
    past: rest,
  }));
}

function shorterStatement(scenario: Scenario): Scenario[] {
  // A subquery has no order of its own.
  const order = scenario.sql.slice(scenario.sql.lastIndexOf('ORDER BY'));
  return smallerStatements(scenario.sql).map((sql) => ({
    ...scenario,
    sql,
    isOrdered: scenario.isOrdered === true && sql.endsWith(order),
  }));
}

function wordsUsedBy({ past, sql, contents = '' }: Scenario): Set<string> {
  return new Set(lexemesOf([...past, sql.replaceAll(/\/\*\+|\*\//g, ' '), contents].join(' ')));
}

function fewerTables(scenario: Scenario): Scenario[] {
  const used = wordsUsedBy(scenario);
  const unused = scenario.setup
    .flatMap((sql) => createdTable(sql) ?? [])
    .filter((name) => !used.has(name));
  return unused.map((name) => ({
    ...scenario,
    setup: scenario.setup.filter((sql) => !lexemesOf(sql).includes(name)),
  }));
}

/** Drops the unused columns of a table that is filled by the INSERT … SELECT after it. */
function fewerColumns(scenario: Scenario): Scenario[] {
  const used = wordsUsedBy(scenario);
  return scenario.setup.flatMap((sql, at): Scenario[] => {
    const insert = scenario.setup[at + 1] ?? '';
    if (createdTable(sql) === undefined || !/^INSERT INTO \w+ SELECT /i.test(insert)) return [];
    const definitions = listIn(sql, /^\($/);
    const values = listIn(insert, /^SELECT$/i);
    const isKept = (_: string, position: number): boolean => {
      const definition = definitions.items[position] ?? '';
      const name = /^KEY\b.*\((\w+)/i.exec(definition)?.[1] ?? /^\w+/.exec(definition)?.[0] ?? '';
      return used.has(name) || /PRIMARY KEY/i.test(definition);
    };
    if (definitions.items.every(isKept)) return [];
    const create = definitions.with(definitions.items.filter(isKept).join(', '));
    const fill = values.with(` ${values.items.filter(isKept).join(', ')} `);
    return [{ ...scenario, setup: scenario.setup.toSpliced(at, 2, create, fill) }];
  });
}

/** The list after the first lexeme that matches, and a function that replaces it. */
function listIn(sql: string, opening: RegExp): { items: string[]; with(list: string): string } {
  const lexemes = lexemesOf(sql);
  const start = lexemes.findIndex((lexeme) => opening.test(lexeme));
  const ranges = itemsAfter(lexemes, start);
  return {
    items: ranges.map((range) =>
      lexemes
        .slice(...range)
        .join('')
        .trim(),
    ),
    with: (list) =>
      [...lexemes.slice(0, start + 1), list, ...lexemes.slice(ranges.at(-1)?.[1])].join(''),
  };
}

/** Halves the bound that ends an INSERT … SELECT, or leaves out a write. */
function fewerRows(scenario: Scenario): Scenario[] {
  const { setup } = scenario;
  const halved = setup.flatMap((sql, at) => {
    const [, head, bound] = /^(INSERT\b.*<=?\s*)(\d{2,})$/is.exec(sql) ?? [];
    return head === undefined ? [] : [setup.with(at, `${head}${Math.ceil(Number(bound) / 2)}`)];
  });
  const fewer = sublists(setup, (sql) =>
    /^(?:INSERT|REPLACE|UPDATE|DELETE|ALTER|ANALYZE|SPLIT)\b/i.test(sql),
  );
  return [...halved, ...fewer].map((smaller) => ({ ...scenario, setup: smaller }));
}
