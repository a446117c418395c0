/** Expressions of the reference model. Each carries its SQL text and its meaning. */
import { type ModelDatabase, Undecidable } from './tables.ts';
import { type Kind, literalOf, type ModelRow, type ModelValue } from './values.ts';

/** Rows that the model may visit for one statement. This usually bounds the server's work too. */
const ROW_BUDGET = 15_000;

/** The evaluation of one statement. */
export class Evaluation {
  visited = 0;

  constructor(readonly database: ModelDatabase) {}

  visit(rows: number): void {
    this.visited += rows;
    if (this.visited > ROW_BUDGET) throw new Undecidable('the statement visits too many rows');
  }
}

/** The position of an expression: one row of each table in scope. */
export interface Cursor {
  readonly evaluation: Evaluation;
  /** By the slot of each table; undefined where an outer join has padded it. */
  readonly rows: readonly (ModelRow | undefined)[];
  /** The rows of the group for an aggregate, or of the whole result for a window function. */
  readonly group?: readonly Cursor[];
}

export function startOf(database: ModelDatabase): Cursor {
  return { evaluation: new Evaluation(database), rows: [] };
}

export function withRow({ evaluation, rows }: Cursor, slot: number, row: ModelRow): Cursor {
  const bound = rows.slice();
  bound[slot] = row;
  return { evaluation, rows: bound };
}

export interface ModelExpression {
  readonly kind: Kind;
  readonly sql: string;
  value(cursor: Cursor): ModelValue;
  /** The conditions that this one combines. A failing script is reduced to one of them. */
  readonly parts?: readonly ModelExpression[];
}

export function constant(kind: Kind, value: ModelValue): ModelExpression {
  return { kind, sql: literalOf(kind, value), value: () => value };
}

export function columnAt(kind: Kind, sql: string, slot: number, position: number): ModelExpression {
  return { kind, sql, value: ({ rows }) => rows[slot]?.[position] ?? null };
}

/** Fills each `$` of a template with the next operand. */
export function fill(template: string, operands: readonly { readonly sql: string }[]): string {
  let next = 0;
  return template.replaceAll('$', () => operands[next++]?.sql ?? '');
}

/** A function of the values of its operands. */
export function call(
  kind: Kind,
  template: string,
  operands: readonly ModelExpression[],
  compute: (...values: ModelValue[]) => ModelValue,
): ModelExpression {
  const value = (cursor: Cursor): ModelValue =>
    compute(...operands.map((each) => each.value(cursor)));
  return { kind, sql: fill(template, operands), value };
}

/** Like `call`, for a function that is NULL if any operand is. */
export function strictCall<Operand extends bigint | string>(
  kind: Kind,
  template: string,
  operands: readonly ModelExpression[],
  compute: (...values: Operand[]) => ModelValue,
): ModelExpression {
  return call(kind, template, operands, (...values) =>
    values.includes(null) ? null : compute(...(values as Operand[])),
  );
}
