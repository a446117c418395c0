/** Measures which edge cases a statement has met, from the rows that the tables had when it ran. */
import {
  combination,
  edgeCase,
  type InputCase,
  SQL_OPERATORS,
  type SqlOperator,
  UNCHANGED,
} from '../../checker/generated-sql/combinations.ts';
import { startOf } from './model/expression.ts';
import { distinctRows, evaluate, type ModelSelect } from './model/select.ts';
import { contentsOf, type ModelDatabase } from './model/tables.ts';
import { rowKey } from './model/values.ts';

/** A statement with a single operator, whose inputs are therefore known. */
export interface Probe {
  readonly operator: SqlOperator;
  /** For each input, a query of its keys. */
  readonly inputs: readonly ModelSelect[];
}

/** The edge cases of a probe's inputs. An input counts only if the other one has rows. */
export function edgeCasesOf(
  { inputs }: Probe,
  database: ModelDatabase,
  isUnchanged: boolean,
): string[] {
  const cases = inputs.map((input) => casesOf(input, database));
  const isEmpty = cases.map((own) => own.includes('empty'));
  const met = cases.flatMap((own, at) =>
    isEmpty[1 - at] === true ? [] : own.map((name) => edgeCase(name, at, inputs.length)),
  );
  return isUnchanged && !isEmpty.includes(true) ? [...met, UNCHANGED] : met;
}

function casesOf(input: ModelSelect, database: ModelDatabase): InputCase[] {
  const rows = evaluate(input, startOf(database));
  if (rows.length === 0) return ['empty'];
  const known = rows.filter(([key]) => key !== null);
  const kinds = input.items.map(({ kind }) => kind);
  return [
    ...(known.length < rows.length ? (['NULL'] as const) : []),
    ...(distinctRows(kinds, known).length < known.length ? (['duplicate'] as const) : []),
  ];
}

/** The combinations that a probe has met, with the algorithms that its EXPLAIN shows. */
export function combinationsOf({ operator }: Probe, edges: readonly string[], plan = ''): string[] {
  const { algorithms } = SQL_OPERATORS[operator];
  // A coprocessor task may have a part of an operator, but the root task decides which it is.
  const used = algorithms?.filter((name) => new RegExp(`^\\W*${name}\\b.*,root,`, 'm').test(plan));
  return (used ?? [undefined]).flatMap((each) =>
    edges.map((edge) => combination(operator, edge, each)),
  );
}

/** Whether a table has the same rows in both states. */
export function hasSameRows(name: string, before: ModelDatabase, after: ModelDatabase): boolean {
  const keysOf = (database: ModelDatabase): string => {
    const { table, rows } = contentsOf(database, name);
    const kinds = table.columns.map(({ type }) => type.kind);
    return rows
      .map((row) => rowKey(kinds, row))
      .sort((a, b) => (a < b ? -1 : 1))
      .join('\n');
  };
  return keysOf(before) === keysOf(after);
}
