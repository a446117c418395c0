/** Generates INSERT, REPLACE, UPDATE and DELETE statements. Some of them violate a constraint. */

import type { Choices } from '../../shared/choices.ts';
import { columnAt, constant, type ModelExpression, strictCall } from '../model/expression.ts';
import { columnsOf, type FromItem, tableRelation } from '../model/select.ts';
import type { Contents, ModelColumn, Table } from '../model/tables.ts';
import { type ModelRow, UNIT, whole } from '../model/values.ts';
import {
  INSERTED_SLOT,
  type ModelAssignment,
  type ModelInsert,
  TARGET_SLOT,
  type UpdateOrDelete,
  type Write,
} from '../model/write.ts';
import { comparison, inList, logical } from './comparisons.ts';
import { indexCondition, joinCondition, randomExpression } from './expressions.ts';
import { randomWhere } from './queries.ts';
import { invalidValue, PROBED_COLUMN, validValue } from './schema.ts';
import { ColumnScope, type StatementState } from './scope.ts';

/** A table with fewer rows mostly gets INSERTs. */
const FEW_ROWS = 6;

/** Fills a table. IGNORE skips the rows that violate a unique key. */
export function initialRows(
  choices: Choices,
  table: Table,
  count: number,
  spread: number,
): ModelInsert {
  const rows = Array.from({ length: count }, (_, id) =>
    table.columns.map((column, at) => (at === 0 ? whole(id) : validValue(choices, column, spread))),
  );
  return { kind: 'insert', verb: 'INSERT IGNORE', table, columns: [...table.columns.keys()], rows };
}

/** Like `initialRows`; the first rows have two NULLs and two equal values in the probed column. */
export function probedRows(choices: Choices, table: Table, spread: number): ModelInsert {
  const insert = initialRows(choices, table, choices.between(8, 24), spread);
  const twice = validValue(
    choices,
    { ...(table.columns[PROBED_COLUMN] as ModelColumn), nullable: false },
    spread,
  );
  const keys = choices.some([null, null, twice, twice], 4, 4);
  const rows = insert.rows.map((row, at) =>
    at < keys.length ? row.with(PROBED_COLUMN, keys[at] ?? null) : row,
  );
  return { ...insert, rows };
}

export function randomWrite(statement: StatementState, { table, rows }: Contents): Write {
  const { choices } = statement;
  const target = statement.source(tableRelation(table));
  const hasFew = rows.length < FEW_ROWS;
  return choices.weighted<Write>([
    [hasFew ? 30 : 5, () => insertValues(statement, target, table, hasFew)],
    [1, () => insertSelect(statement, target, table)],
    [5, () => update(statement, target, table)],
    [2, () => modifiedRows(statement, target, table, true)],
  ]);
}

/** Inserts a row, which often is a duplicate, and deletes it again. */
export function transientRow(statement: StatementState, table: Table): Write[] {
  const { choices, spread } = statement;
  const from = [{ ...statement.source(tableRelation(table)), alias: table.name }];
  const row = table.columns.map((column) => validValue(choices, column, spread));
  const [id] = statement.scope(from).columns as [ModelExpression];
  return [
    { kind: 'insert', table, verb: 'INSERT', columns: [...row.keys()], rows: [row] },
    { kind: 'modify', table, from, where: comparison(id, '=', constant('int', row[0] ?? null)) },
  ];
}

function insertValues(
  statement: StatementState,
  target: FromItem,
  table: Table,
  many: boolean,
): ModelInsert {
  const { choices, spread } = statement;
  const columns = [...table.columns.keys()].filter((at) => at === 0 || !choices.oneIn(8));
  const verb = choices.pick(['INSERT', 'INSERT', 'INSERT', 'INSERT IGNORE', 'REPLACE']);
  const isUpsert = verb === 'INSERT' && choices.oneIn(3);
  const mayBeInvalid = !isUpsert && choices.oneIn(4);
  const row = (): ModelRow =>
    columns.map((at) => {
      const column = table.columns[at] as ModelColumn;
      if (mayBeInvalid && choices.oneIn(6)) return invalidValue(choices, column);
      return validValue(choices, column, at === 0 && !isUpsert ? 4 * spread : spread);
    });
  const rows = choices.list(1, many ? 10 : 3, row);
  const insert: ModelInsert = { kind: 'insert', table, verb, columns, rows };
  if (!isUpsert) return insert;
  const own = columnsOf({ ...target, alias: table.name });
  const inserted = table.columns.map(({ name, type }, at) =>
    columnAt(type.kind, `VALUES(${name})`, INSERTED_SLOT, at),
  );
  return { ...insert, onDuplicate: assignments(statement, table, own, inserted) };
}

/** Copies rows of the table itself, under other ids. */
function insertSelect(statement: StatementState, source: FromItem, table: Table): ModelInsert {
  const { choices } = statement;
  const scope = statement.scope([source]);
  const [id, ...rest] = scope.columns as [ModelExpression, ...ModelExpression[]];
  const shift = choices.between(1, 4 * statement.spread);
  const newId = strictCall<bigint>('int', `$ + ${shift}`, [id], (value) => value + whole(shift));
  const query = {
    items: [newId, ...rest.map((column) => randomExpression(scope, 1, column))],
    from: [source],
    where: randomWhere(scope),
    orderBy: [{ at: 0, descending: choices.oneIn(2) }],
    limit: { offset: 0, count: choices.between(1, 8) },
  };
  const verb = choices.pick(['INSERT', 'INSERT IGNORE', 'REPLACE']);
  return { kind: 'insert', table, verb, columns: [...table.columns.keys()], rows: [], query };
}

function update(statement: StatementState, target: FromItem, table: Table): UpdateOrDelete {
  const rows = modifiedRows(statement, target, table, false);
  const own = columnsOf(rows.from[TARGET_SLOT] as FromItem);
  const ignore = rows.from.length === 1 && statement.choices.oneIn(8);
  return { ...rows, assignments: assignments(statement, table, own, []), ignore };
}

/** The rows of an UPDATE or DELETE. A DELETE takes few, so that the table stays filled. */
function modifiedRows(
  statement: StatementState,
  target: FromItem,
  table: Table,
  few: boolean,
): UpdateOrDelete {
  const { choices } = statement;
  if (statement.tables.length > 0 && choices.oneIn(6)) {
    const [own, other] = [statement.scope([target]), statement.source()];
    const on = joinCondition(own, statement.scope([other]));
    const from = [target, { ...other, join: choices.pick(['JOIN', 'LEFT JOIN']), on }];
    const where = logical(indexCondition(own), 'AND', indexCondition(statement.scope(from)));
    return { kind: 'modify', table, from, where };
  }
  // MariaDB accepts no alias in a DELETE of one table.
  const from = [{ ...target, alias: table.name }];
  const scope = statement.scope(from);
  const id = scope.columns[0] as ModelExpression;
  const literal = (): ModelExpression => scope.literal('int');
  if (choices.oneIn(3)) {
    const ids = choices.list(2, 4, literal);
    const where = choices.oneIn(3) ? inList(id, ids) : comparison(id, '=', literal());
    return { kind: 'modify', table, from, where };
  }
  const rows: UpdateOrDelete = { kind: 'modify', table, from, where: randomWhere(scope) };
  if (choices.oneIn(few ? 6 : 2)) return rows;
  return { ...rows, limit: { count: choices.between(1, 4), descending: choices.oneIn(2) } };
}

function assignments(
  statement: StatementState,
  table: Table,
  own: readonly ModelExpression[],
  inserted: readonly ModelExpression[],
): ModelAssignment[] {
  const { choices, spread } = statement;
  const positions = choices.some([...own.keys()], 1, 2);
  return positions.map((at, nth) => {
    const earlier = positions.slice(0, nth);
    const readable = own.filter((_, position) => !earlier.includes(position));
    const scope = new ColumnScope(statement, [], readable);
    const old = own[at] as ModelExpression;
    const { kind } = old;
    const increment = () => strictCall<bigint>(kind, '$ + 1', [old], (value) => value + UNIT);
    const value = choices.weighted([
      [3, () => constant(kind, validValue(choices, table.columns[at] as ModelColumn, spread))],
      [4, () => randomExpression(scope, 2, scope.find(kind))],
      [kind === 'int' || kind === 'decimal' ? 3 : 0, increment],
      [kind === 'int' ? 1 : 0, () => scope.find('decimal', 'bigint') ?? old],
      [inserted.length > 0 ? 5 : 0, () => inserted[at] as ModelExpression],
    ]);
    return { at, value };
  });
}
