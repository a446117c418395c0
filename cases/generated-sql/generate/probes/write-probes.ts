/** One statement for each way to write. Those that can, write each row with its own values. */
import {
  SQL_OPERATORS,
  type WriteOperator,
} from '../../../../checker/generated-sql/combinations.ts';
import { columnAt, constant, type ModelExpression, strictCall } from '../../model/expression.ts';
import type { Table } from '../../model/tables.ts';
import { whole } from '../../model/values.ts';
import {
  INSERTED_SLOT,
  type ModelAssignment,
  type ModelInsert,
  type UpdateOrDelete,
  type Write,
} from '../../model/write.ts';
import type { WriteStep } from '../../step.ts';
import { comparison, logical } from '../comparisons.ts';
import { PROBED_COLUMN } from '../schema.ts';
import type { Operand } from './operand.ts';

interface Target {
  readonly table: Table;
  readonly left: Operand;
  readonly right: Operand;
  /** Whether an UPDATE sets the key to NULL, instead of to itself. */
  readonly clears: boolean;
}

/** Added to the ids of copies, so that they are new. */
const ID_SHIFT = 100_000;

function copy({ table, left }: Target, verb: ModelInsert['verb'], id = left.id): ModelInsert {
  const items = [id, ...left.scope.columns.slice(1)];
  const query = { ...left.keys, items, orderBy: [{ at: 0, descending: false }] };
  return { kind: 'insert', table, verb, columns: [...items.keys()], rows: [], query };
}

function setKey({ left, clears }: Target, value: ModelExpression = left.key): ModelAssignment[] {
  return [{ at: PROBED_COLUMN, value: clears ? constant(value.kind, null) : value }];
}

function own({ table, left }: Target): UpdateOrDelete {
  return { kind: 'modify', table, from: [left.source], where: left.where };
}

function joined(target: Target): UpdateOrDelete {
  const { left, right } = target;
  const on = logical(comparison(left.key, '=', right.key), 'AND', right.where);
  const join = left.scope.choices.pick(['JOIN', 'LEFT JOIN']);
  return { ...own(target), from: [left.source, { ...right.source, join, on }] };
}

const WRITES: Readonly<Record<WriteOperator, (target: Target) => Write>> = {
  INSERT: (target) => {
    const shift = (id: bigint): bigint => id + whole(ID_SHIFT);
    return copy(target, 'INSERT', strictCall('int', `$ + ${ID_SHIFT}`, [target.left.id], shift));
  },
  'INSERT IGNORE': (target) => copy(target, 'INSERT IGNORE'),
  REPLACE: (target) => copy(target, 'REPLACE'),
  'ON DUPLICATE KEY UPDATE': (target) => {
    const sql = `VALUES(${target.table.columns[PROBED_COLUMN]?.name})`;
    const inserted = columnAt(target.left.key.kind, sql, INSERTED_SLOT, PROBED_COLUMN);
    return { ...copy(target, 'INSERT'), onDuplicate: setKey(target, inserted) };
  },
  UPDATE: (target) => ({ ...own(target), assignments: setKey(target) }),
  DELETE: own,
  'UPDATE with a join': (target) => ({ ...joined(target), assignments: setKey(target) }),
  'DELETE with a join': joined,
};

export function writeProbe(operator: WriteOperator, target: Target): WriteStep {
  const inputs = [target.left.keys, target.right.keys].slice(0, SQL_OPERATORS[operator].inputs);
  return { kind: 'write', write: WRITES[operator](target), probe: { operator, inputs } };
}
