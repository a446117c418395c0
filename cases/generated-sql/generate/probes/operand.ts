/** The inputs of probes: parts of one table, keyed by its indexed, nullable column. */
import { constant, type ModelExpression } from '../../model/expression.ts';
import { type FromItem, type ModelSelect, tableRelation } from '../../model/select.ts';
import type { Table } from '../../model/tables.ts';
import { whole } from '../../model/values.ts';
import { comparison, isNull } from '../comparisons.ts';
import { PROBED_COLUMN } from '../schema.ts';
import type { ColumnScope, StatementState } from '../scope.ts';

/** The rows of the table that an input has. */
export type RowSubset = 'most' | 'first' | 'known keys' | 'none';

export interface Operand {
  readonly source: FromItem;
  readonly scope: ColumnScope;
  readonly id: ModelExpression;
  readonly key: ModelExpression;
  /** Selects its part. */
  readonly where: ModelExpression;
  /** The query of its keys. */
  readonly keys: ModelSelect;
}

/** Below every generated id. */
const NO_ID = -1_000_000;

/** @param alias by default, a new one */
export function operandOf(
  statement: StatementState,
  table: Table,
  part: RowSubset,
  alias?: string,
): Operand {
  const { choices } = statement;
  const named = statement.source(tableRelation(table));
  const source = { ...named, alias: alias ?? named.alias };
  const scope = statement.scope([source]);
  const [id, key] = [0, PROBED_COLUMN].map((at) => scope.columns[at]) as [
    ModelExpression,
    ModelExpression,
  ];
  const number = (value: number): ModelExpression => constant('int', whole(value));
  const where = {
    most: () => comparison(id, '<>', number(choices.between(4, 7))),
    first: () => comparison(id, '<', number(choices.between(4, 7))),
    'known keys': () => isNull(key, true),
    none: () => comparison(id, '<', number(NO_ID)),
  }[part]();
  return { source, scope, id, key, where, keys: { items: [key], from: [source], where } };
}
