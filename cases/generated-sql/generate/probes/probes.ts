/**
 * A probe is a statement that exercises an edge case of one operator on purpose. Random queries
 * seldom reach such cases: an empty input needs a condition that matches no row, and some
 * algorithms need a suitable index.
 */
import {
  isWriteOperator,
  SQL_OPERATORS,
  type SqlOperator,
} from '../../../../checker/generated-sql/combinations.ts';
import { constant } from '../../model/expression.ts';
import type { Contents } from '../../model/tables.ts';
import type { Step } from '../../step.ts';
import { comparison } from '../comparisons.ts';
import type { StatementState } from '../scope.ts';
import { operandOf, type RowSubset } from './operand.ts';
import { queryProbe } from './query-probes.ts';
import { writeProbe } from './write-probes.ts';

/**
 * Runs an operator on full and on empty inputs, and then after the transaction has rewritten rows.
 *
 * @param statement makes a new one
 */
export function probeSteps(
  operator: SqlOperator,
  { table, rows }: Contents,
  statement: () => StatementState,
): Step[] {
  const { choices } = statement();
  const step = (
    name: SqlOperator,
    leftPart: RowSubset,
    rightPart: RowSubset,
    clears = false,
  ): Step => {
    const own = statement();
    // MariaDB accepts no alias in a DELETE of one table.
    const left = operandOf(own, table, leftPart, name === 'DELETE' ? table.name : undefined);
    const right = operandOf(own, table, rightPart);
    if (isWriteOperator(name)) return writeProbe(name, { table, left, right, clears });
    return queryProbe(name, left, right);
  };
  const [left, right] = choices.some(['most', 'first'], 2, 2) as [RowSubset, RowSubset];
  const hasRight = SQL_OPERATORS[operator].inputs === 2;
  const empty = [
    step(operator, 'none', right),
    ...(hasRight ? [step(operator, left, 'none')] : []),
  ];
  const full = step(operator, left, right, choices.oneIn(2));
  const rewritten: Step[] = [
    { kind: 'begin' },
    ...(choices.oneIn(3) ? [] : reinsertion(statement(), { table, rows })),
    step('UPDATE', 'most', 'none'),
    step(operator, left, 'known keys'),
  ];
  if (!isWriteOperator(operator)) return [...empty, full, ...rewritten, { kind: 'commit' }];
  // The writes are rolled back, so that the table keeps its NULLs and duplicates.
  const checked: Step[] = [
    { kind: 'read', tables: [table.name], turn: choices.between(0, 7) },
    { kind: 'rollback' },
  ];
  return [{ kind: 'begin' }, ...empty, full, ...checked, ...rewritten, ...checked];
}

/** Deletes a row and inserts it again. An UPDATE that changes nothing would buffer no write. */
function reinsertion(statement: StatementState, { table, rows }: Contents): Step[] {
  const row = statement.choices.pick(rows);
  if (row === undefined) return [];
  const { source, id } = operandOf(statement, table, 'none', table.name);
  const where = comparison(id, '=', constant('int', row[0] ?? null));
  return [
    { kind: 'write', write: { kind: 'modify', table, from: [source], where } },
    {
      kind: 'write',
      write: { kind: 'insert', table, verb: 'INSERT', columns: [...row.keys()], rows: [row] },
    },
  ];
}
