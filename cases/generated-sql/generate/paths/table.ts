/** The table on which a real TiDB's access paths are probed. */
import type { Choices } from '../../../shared/choices.ts';
import { type Index, type ModelColumn, NAME_PREFIX, type Table } from '../../model/tables.ts';
import { ID, INT, randomColumn, typesWith, UNSIGNED } from '../schema.ts';

type Layout = Omit<Index, 'name'> & Pick<Table, 'partitions' | 'negatedColumn'>;

export const PATH_TABLE = `${NAME_PREFIX}paths`;
/** It is unique and ends every plain index, so that each index determines an order. */
export const UNIQUE_COLUMN = 3;

/**
 * TiDB encodes and compares each kind of row handle in another way. A virtual column rules out its
 * fast plans for point reads.
 */
const LAYOUTS: readonly Layout[] = [
  { kind: 'CLUSTERED', columns: [0], partitions: 3, negatedColumn: UNIQUE_COLUMN },
  { kind: 'CLUSTERED', columns: [1, 0], negatedColumn: UNIQUE_COLUMN },
  { kind: 'NONCLUSTERED', columns: [0], partitions: 3 },
  { kind: 'CLUSTERED', columns: [1] },
  { kind: 'CLUSTERED', columns: [1, 0], partitions: 2 },
  { kind: 'NONCLUSTERED', columns: [1, 0] },
  { kind: 'CLUSTERED', columns: [0], negatedColumn: UNIQUE_COLUMN },
];

export function pathTable(choices: Choices, hasCollations: boolean, turn: number): Table {
  const { partitions, negatedColumn, ...primary } = LAYOUTS[turn % LAYOUTS.length] as Layout;
  const types = typesWith(hasCollations);
  const columns: ModelColumn[] = [
    ID,
    randomColumn(choices, 1, primary.columns.includes(0) ? choices.pick(types) : UNSIGNED, false),
    randomColumn(choices, 2, choices.pick(types)),
    randomColumn(choices, UNIQUE_COLUMN, INT, false),
    randomColumn(choices, 4, choices.pick(types)),
  ];
  const indexes: Index[] = [
    { name: 'PRIMARY', ...primary },
    { name: 'k2', kind: 'KEY', columns: [2, UNIQUE_COLUMN] },
    { name: 'k3', kind: 'UNIQUE KEY', columns: [UNIQUE_COLUMN] },
    { name: 'k4', kind: 'KEY', columns: [4, UNIQUE_COLUMN] },
  ];
  if (primary.columns[0] !== 0) indexes.push({ name: 'k0', kind: 'UNIQUE KEY', columns: [0] });
  return { name: PATH_TABLE, columns, indexes, hasSerial: false, partitions, negatedColumn };
}
