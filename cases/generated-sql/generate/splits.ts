import type { Choices } from '../../shared/choices.ts';
import type { Table } from '../model/tables.ts';
import { literalOf } from '../model/values.ts';
import type { SplitStep } from '../step.ts';
import { randomValue } from './schema.ts';

/** Splits a table or an index among its rows, so that scans and transactions span regions. */
export function randomSplit(choices: Choices, table: Table, spread: number): SplitStep {
  const { name, kind, columns } = choices.pick(table.indexes);
  const kinds = columns.flatMap((at) => table.columns[at]?.type.kind ?? []);
  const values = () => kinds.map((each) => literalOf(each, randomValue(choices, each, spread)));
  const points = choices.list(1, 2, () => `(${values().join(', ')})`);
  const index = kind === 'CLUSTERED' ? '' : ` INDEX \`${name}\``;
  const sql = `SPLIT TABLE ${table.name}${index} BY ${points.join(', ')}`;
  return { kind: 'split', table: table.name, sql };
}
