/** Inputs that differ from a plain table: in their values, their rows, or how they are read. */
import type { Choices } from '../../shared/choices.ts';
import type { Generator } from './query.ts';
import type { QueryRelation, RelationColumn, ValueKind } from './tables.ts';

/** The one value of a column that has no other. For the remaining kinds it is NULL. */
const CONSTANTS: Readonly<Partial<Record<ValueKind, string>>> = {
  integer: '7',
  small: '7',
  fraction: '0.25',
  string: "''",
  wide: "''",
};

/** No row, one row, and fewer than a chunk. The planner can derive none of that. */
const FEW_ROWS = ['t.id % 7 > 7', 't.id % 100000 = 1', 't.id % 499 = 1'];

/** A few values of 640 KB, each larger than a whole chunk of the others. */
const RARELY_HUGE = (sql: string): string => `IF(t.id % 1499, ${sql}, REPEAT(MD5(t.id), 20000))`;

type Shape = (column: RelationColumn) => string;

/** IF keeps the type of the column. */
function shapes({ tables }: Generator): Shape[] {
  const nullUnless =
    (condition: string): Shape =>
    ({ name }) =>
      `IF(${condition}, t.${name}, NULL)`;
  return [
    nullUnless('t.id < 0'),
    nullUnless('t.id % 1000 = 1'),
    // The first spill sees only NULLs and a later one values, or the reverse.
    nullUnless(`t.id > ${Math.floor(tables.rows / 2)}`),
    nullUnless(`t.id < ${Math.floor(tables.rows / 2)}`),
    ({ name, kind }) => `IF(t.id < 0, t.${name}, ${CONSTANTS[kind] ?? 'NULL'})`,
    ({ name, kind }) => (kind === 'wide' ? RARELY_HUGE(`t.${name}`) : `t.${name}`),
  ];
}

/** The input with hardly any rows, or with one extreme shape in all or some of its columns. */
export function extreme(generator: Generator, input: QueryRelation): QueryRelation {
  const { choices } = generator;
  if (choices.oneIn(6)) return filtered(input, choices.pick(FEW_ROWS));
  const shape = choices.pick(shapes(generator));
  const oneIn = choices.pick([1, 2]);
  const items = input.columns.map((column) =>
    choices.oneIn(oneIn) ? `${shape(column)} AS ${column.name}` : `t.${column.name}`,
  );
  return { ...input, sql: `(SELECT t.id, ${items.join(', ')} FROM ${input.sql} t)` };
}

export function filtered(input: QueryRelation, condition: string): QueryRelation {
  return { ...input, sql: `(SELECT * FROM ${input.sql} t WHERE ${condition})` };
}

/** The first rows of any input. */
export function firstRows(input: QueryRelation, count: number): QueryRelation {
  return { ...input, sql: `(SELECT * FROM ${input.sql} t ORDER BY t.id LIMIT ${count})` };
}

/**
 * A condition with a long list. On the primary key it is a batch point get, and on another column
 * as many ranges.
 *
 * @param rows of the table, whose ids are below that
 */
export function longPredicate(choices: Choices, rows: number): string {
  const count = Math.min(rows, choices.pick([40, 300, 2000]));
  const values = Array.from({ length: count }, (_, at) => Math.floor((at * rows) / count));
  const few = values.slice(0, 300);
  return choices.weighted([
    [3, () => `t.id IN (${values.join(', ')})`],
    [1, () => `t.k IN (${values.join(', ')})`],
    [1, () => `t.k NOT IN (${values.join(', ')})`],
    [1, () => `(${few.map((value) => `t.k = ${value} OR t.skew = ${value}`).join(' OR ')})`],
    [1, () => `(t.id, t.k % 2) IN (${few.map((value) => `(${value}, 0)`).join(', ')})`],
  ]);
}
