/**
 * An evaluator for the conditions that the lock audit understands: comparisons of an integer or
 * string column with constants of its type, and their combinations. It shares no code with the
 * executor, and gives up on anything that would need a conversion or a collation.
 */
import type { Stored } from '../../shared/key.ts';
import {
  type ColumnInfo,
  columnNamed,
  type Expression,
  type StatementSource,
  type TableInfo,
} from '../../tidb/index.ts';

/** NULL is SQL's unknown. */
export type RowTest = (row: readonly Stored[]) => boolean | null;

const COMPARISONS: Readonly<Record<string, (order: number) => boolean>> = {
  '=': (order) => order === 0,
  '!=': (order) => order !== 0,
  '<': (order) => order < 0,
  '<=': (order) => order <= 0,
  '>': (order) => order > 0,
  '>=': (order) => order >= 0,
};

/** Each method returns undefined for an expression that it does not understand. */
export class TableConditions {
  constructor(
    readonly table: TableInfo,
    private readonly source: StatementSource,
  ) {}

  /** A column whose stored values compare as its SQL values do. */
  column(expression: Expression): ColumnInfo | undefined {
    const column =
      expression.kind === 'column' ? columnNamed(this.table, expression.name) : undefined;
    if (column === undefined) return undefined;
    const { name, unsigned, collation = 'utf8mb4_bin', bytes } = column.type;
    const isText = name.endsWith('CHAR') && collation === 'utf8mb4_bin' && !bytes;
    return isText || (name.endsWith('INT') && !unsigned) ? column : undefined;
  }

  constant(expression: Expression): number | string | undefined {
    if (expression.kind === 'unary' && expression.operator === '-') {
      const operand = this.constant(expression.operand);
      return typeof operand === 'number' ? 0 - operand : undefined;
    }
    const value = this.boundValue(expression);
    const isWord = typeof value === 'string' && /^[!-~]+$/.test(value);
    return isWord || typeof value === 'number' ? value : undefined;
  }

  /** The values to which `=` or IN restricts a column. */
  valuesOf(condition: Expression, offset: number): Stored[] | undefined {
    const [operand, ...list] = equalityOperands(condition);
    const column = operand && this.column(operand);
    if (column?.offset !== offset) return undefined;
    const values = list.map((each) => this.constantFor(column, each));
    return values.every((value) => value !== undefined) ? [...new Set(values)] : undefined;
  }

  test(condition: Expression): RowTest | undefined {
    switch (condition.kind) {
      case 'binary': {
        const { operator, left, right } = condition;
        if (operator !== 'AND' && operator !== 'OR') return this.comparison(left, operator, right);
        return combined(operator, [this.test(left), this.test(right)]);
      }
      case 'unary':
        return condition.operator === 'NOT'
          ? negatedIf(true, this.test(condition.operand))
          : undefined;
      case 'in-list': {
        const tests = condition.list.map((each) => this.comparison(condition.operand, '=', each));
        return negatedIf(condition.negated, combined('OR', tests));
      }
      case 'between': {
        const { operand, low, high, negated } = condition;
        const tests = [this.comparison(operand, '>=', low), this.comparison(operand, '<=', high)];
        return negatedIf(negated, combined('AND', tests));
      }
      case 'is': {
        const column = condition.truth === 'NULL' ? this.column(condition.operand) : undefined;
        // `IS NULL` on an AUTO_INCREMENT column may mean the last inserted row.
        if (column === undefined || column.autoIncrement) return undefined;
        return negatedIf(condition.negated, (row) => row[column.offset] === null);
      }
      default:
        return undefined;
    }
  }

  private comparison(left: Expression, operator: string, right: Expression): RowTest | undefined {
    const column = this.column(left);
    const constant = column && this.constantFor(column, right);
    const holds = COMPARISONS[operator];
    if (column === undefined || constant === undefined || holds === undefined) return undefined;
    return ({ [column.offset]: value = null }) =>
      value === null ? null : holds(orderOf(value, constant));
  }

  private constantFor({ type }: ColumnInfo, expression: Expression): Stored | undefined {
    const value = this.constant(expression);
    return typeof value === (type.kind === 'int' ? 'number' : 'string') ? value : undefined;
  }

  private boundValue(expression: Expression): unknown {
    if (expression.kind === 'parameter') return this.source.params[expression.index];
    if (expression.kind !== 'literal') return undefined;
    const { type, ordinal, value } = expression;
    if (type !== 'int' && type !== 'string') return undefined;
    return ordinal === undefined ? value : this.source.literals[ordinal];
  }
}

/** NULL comes first, and trailing spaces do not count. */
export function orderOf(a: Stored, b: Stored): number {
  if (a === null || b === null) return Number(b === null) - Number(a === null);
  const [left, right] = [unpadded(a), unpadded(b)];
  return Number(left > right) - Number(left < right);
}

function unpadded(value: NonNullable<Stored>): NonNullable<Stored> {
  return typeof value === 'string' && value.endsWith(' ') ? value.replace(/ +$/, '') : value;
}

function equalityOperands(condition: Expression): Expression[] {
  if (condition.kind === 'in-list' && !condition.negated)
    return [condition.operand, ...condition.list];
  const isEquality = condition.kind === 'binary' && condition.operator === '=';
  return isEquality ? [condition.left, condition.right] : [];
}

function combined(operator: 'AND' | 'OR', tests: (RowTest | undefined)[]): RowTest | undefined {
  if (!tests.every((test) => test !== undefined)) return undefined;
  const deciding = operator === 'OR';
  return (row) => {
    const results = tests.map((test) => test(row));
    if (results.includes(deciding)) return deciding;
    return results.includes(null) ? null : !deciding;
  };
}

function negatedIf(isNegated: boolean, test: RowTest | undefined): RowTest | undefined {
  if (!isNegated || test === undefined) return test;
  return (row) => {
    const result = test(row);
    return result === null ? null : !result;
  };
}
