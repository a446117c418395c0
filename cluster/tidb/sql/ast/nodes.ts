/** Constructors for syntax tree nodes, including synthetic ones, and a walk over FROM. */
import type { Binary, BinaryOperator, ColumnReference, Expression } from './ast-expression.ts';
import type {
  JoinClause,
  RowLimit,
  Select,
  SelectExpression,
  TableReference,
} from './ast-query.ts';

export function columnNode(name: string, table?: string, schema?: string): ColumnReference {
  return { kind: 'column', schema, table, name };
}

export function binaryNode(operator: BinaryOperator, left: Expression, right: Expression): Binary {
  return { kind: 'binary', operator, left, right };
}

export function isNotNull(operand: Expression): Expression {
  return { kind: 'is', operand, truth: 'NULL', negated: true };
}

export function allOf([first, ...rest]: readonly Expression[]): Expression | undefined {
  return first && rest.reduce((left, right) => binaryNode('AND', left, right), first);
}

export function itemNode(expression: Expression, text = ''): SelectExpression {
  return { kind: 'expression', expression, alias: undefined, text };
}

export function limitNode(value: number): RowLimit {
  return { count: { kind: 'literal', type: 'int', value, ordinal: undefined }, offset: undefined };
}

export function innerJoin(
  left: TableReference,
  right: TableReference,
  on?: Expression,
): JoinClause {
  return {
    kind: 'join',
    type: 'inner',
    natural: false,
    straight: false,
    left,
    right,
    on,
    using: [],
  };
}

/** A SELECT with only these clauses. */
export function selectNode(clauses: Partial<Select>): Select {
  return {
    kind: 'select',
    with: undefined,
    hints: [],
    distinct: false,
    items: [],
    from: undefined,
    where: undefined,
    groupBy: [],
    having: undefined,
    windows: [],
    orderBy: [],
    limit: undefined,
    lock: undefined,
    ...clauses,
  };
}

/** The tables and joins of FROM, from left to right; not those within derived tables. */
export function partsOfFrom(from: TableReference | undefined): TableReference[] {
  if (from?.kind === 'join') return [from, ...partsOfFrom(from.left), ...partsOfFrom(from.right)];
  return from === undefined ? [] : [from];
}
