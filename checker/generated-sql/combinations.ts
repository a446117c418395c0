/**
 * The combinations of an operator and an edge case of its input that generated SQL should cover.
 * The case measures which ones it has run and compared, and a soak reports the others.
 */

interface OperatorKind {
  readonly inputs: 1 | 2;
  /** TiDB's operators that can execute it, by their names in EXPLAIN. Each must meet every case. */
  readonly algorithms?: readonly string[];
}

const UNARY = { inputs: 1 } as const;
const BINARY = { inputs: 2 } as const;
const EQUI_JOIN = {
  inputs: 2,
  algorithms: ['HashJoin', 'MergeJoin', 'IndexJoin', 'IndexHashJoin'],
} as const;
const AGGREGATION = { inputs: 1, algorithms: ['HashAgg', 'StreamAgg'] } as const;

const QUERY_OPERATORS = {
  JOIN: EQUI_JOIN,
  'LEFT JOIN': EQUI_JOIN,
  'RIGHT JOIN': EQUI_JOIN,
  'CROSS JOIN': BINARY,
  'LEFT JOIN on <=>': BINARY,
  'LEFT JOIN on <': BINARY,
  IN: BINARY,
  'NOT IN': BINARY,
  'IN as a value': BINARY,
  EXISTS: BINARY,
  'NOT EXISTS': BINARY,
  ANY: BINARY,
  ALL: BINARY,
  'scalar subquery': BINARY,
  UNION: BINARY,
  'UNION ALL': BINARY,
  EXCEPT: BINARY,
  INTERSECT: BINARY,
  'GROUP BY': AGGREGATION,
  'aggregate without GROUP BY': AGGREGATION,
  DISTINCT: AGGREGATION,
  'ORDER BY': { inputs: 1, algorithms: ['Sort'] },
  'ORDER BY with LIMIT': { inputs: 1, algorithms: ['TopN'] },
  LIMIT: UNARY,
  window: UNARY,
  'shared CTE': UNARY,
  'recursive CTE': UNARY,
} as const satisfies Record<string, OperatorKind>;

const WRITE_OPERATORS = {
  INSERT: UNARY,
  'INSERT IGNORE': UNARY,
  REPLACE: UNARY,
  'ON DUPLICATE KEY UPDATE': UNARY,
  UPDATE: UNARY,
  DELETE: UNARY,
  'UPDATE with a join': BINARY,
  'DELETE with a join': BINARY,
} as const satisfies Record<string, OperatorKind>;

export type QueryOperator = keyof typeof QUERY_OPERATORS;
export type WriteOperator = keyof typeof WRITE_OPERATORS;
export type SqlOperator = QueryOperator | WriteOperator;

export const SQL_OPERATORS: Readonly<Record<SqlOperator, OperatorKind>> = {
  ...QUERY_OPERATORS,
  ...WRITE_OPERATORS,
};

export const SQL_OPERATOR_NAMES = Object.keys(SQL_OPERATORS) as readonly SqlOperator[];

export function isWriteOperator(operator: SqlOperator): operator is WriteOperator {
  return Object.hasOwn(WRITE_OPERATORS, operator);
}

/** An input has a NULL key, no row, or two rows with equal keys. */
const INPUT_CASES = ['NULL', 'empty', 'duplicate'] as const;

export type InputCase = (typeof INPUT_CASES)[number];

/** The statement, or an earlier one of its transaction, wrote input rows with their own values. */
export const UNCHANGED = 'unchanged';

/** `NULL`, or for the second of two inputs `NULL on the right`. */
export function edgeCase(name: InputCase, input: number, inputs: number): string {
  return inputs === 1 ? name : `${name} on the ${input === 0 ? 'left' : 'right'}`;
}

/** `LEFT JOIN by MergeJoin: NULL on the right`. */
export function combination(operator: SqlOperator, edge: string, algorithm?: string): string {
  return `${operator}${algorithm === undefined ? '' : ` by ${algorithm}`}: ${edge}`;
}

export const COMBINATIONS: readonly string[] = SQL_OPERATOR_NAMES.flatMap((operator) => {
  const { inputs, algorithms = [undefined] } = SQL_OPERATORS[operator];
  const ofInput = (input: number) => INPUT_CASES.map((name) => edgeCase(name, input, inputs));
  const edges = [...[0, 1].slice(0, inputs).flatMap(ofInput), UNCHANGED];
  return algorithms.flatMap((each) => edges.map((edge) => combination(operator, edge, each)));
});
