import type { Bytes, Datum } from '../../../shared/datum.ts';
import type { QueryExpression } from './ast-query.ts';

/**
 * The parsed value of a literal. Integers are a `number` up to 2^53 - 1 and a `bigint` above, so
 * that every BIGINT, signed or unsigned, is exact. Strings are unescaped.
 */
export type LiteralValue = Datum | Bytes;

export type LiteralType = 'int' | 'decimal' | 'real' | 'string' | 'hex' | 'bit' | 'null' | 'bool';

/** Where a system variable is looked up; undefined means session first, as MySQL does. */
export type VariableScope = 'session' | 'global' | 'instance';

/** Prefix operators. `!` and `NOT` bind differently but mean the same, so both are `NOT`. */
export type UnaryOperator = '-' | '+' | '~' | 'NOT' | 'BINARY';

/** Operators that compare two scalars and return 1, 0 or NULL (`<=>` never NULL). */
export type ComparisonOperator = '=' | '<=>' | '!=' | '<' | '<=' | '>' | '>=';

/** Infix operators, one name each: `&&` is AND, `||` is OR, `%` is MOD, `<>` is !=. */
export type BinaryOperator =
  | ComparisonOperator
  | 'OR'
  | 'XOR'
  | 'AND'
  | '|'
  | '&'
  | '<<'
  | '>>'
  | '+'
  | '-'
  | '*'
  | '/'
  | 'DIV'
  | 'MOD'
  | '^'
  | '->'
  | '->>';

/** One `WHEN when THEN result` of a CASE. */
export interface CaseBranch {
  readonly when: Expression;
  readonly result: Expression;
}

export type AggregateName =
  | 'COUNT'
  | 'SUM'
  | 'MIN'
  | 'MAX'
  | 'AVG'
  | 'GROUP_CONCAT'
  | 'JSON_ARRAYAGG'
  | 'BIT_AND'
  | 'BIT_OR'
  | 'BIT_XOR'
  | 'STDDEV_POP'
  | 'STDDEV_SAMP'
  | 'VAR_POP'
  | 'VAR_SAMP'
  | 'ANY_VALUE';

/** One key of ORDER BY or GROUP BY. */
export interface OrderItem {
  readonly expression: Expression;
  readonly descending: boolean;
}

/** A column or cast type, such as `BIGINT(20) UNSIGNED`. */
export interface DataType {
  /** Upper case and canonical: INTEGER is INT, DEC and NUMERIC are DECIMAL, BOOL is TINYINT(1). */
  readonly name: string;
  readonly length: number | undefined;
  readonly scale: number | undefined;
  readonly unsigned: boolean;
  readonly zerofill: boolean;
  readonly charset: string | undefined;
  readonly collation: string | undefined;
  /** The BINARY attribute: use the binary collation unless COLLATE names another. */
  readonly byCode?: true;
  /** ENUM and SET members; empty otherwise. */
  readonly members: readonly string[];
}

/** One end of a window's frame. */
export interface FrameBound {
  readonly side: 'preceding' | 'following' | 'current-row';
  /** The offset: rows, a number or an INTERVAL. Undefined for UNBOUNDED and CURRENT ROW. */
  readonly distance: Expression | undefined;
}

/** `ROWS|RANGE BETWEEN start AND end`: the rows around the current one that a function sees. */
export interface WindowFrame {
  readonly unit: 'ROWS' | 'RANGE' | 'GROUPS';
  readonly start: FrameBound;
  readonly end: FrameBound;
}

/** `([base] [PARTITION BY …] [ORDER BY …] [frame])`. */
export interface WindowSpecification {
  /** The named window that this one extends. */
  readonly base: string | undefined;
  readonly partitionBy: readonly Expression[];
  readonly orderBy: readonly OrderItem[];
  readonly frame: WindowFrame | undefined;
}

/** `name AS (…)` of the WINDOW clause. */
export interface NamedWindow {
  readonly name: string;
  readonly specification: WindowSpecification;
}

/** Expressions by kind. */
export type Expressions = Tagged<{
  /** A literal. TRUE and FALSE are type `bool` with value 1 and 0. */
  literal: {
    type: LiteralType;
    value: LiteralValue;
    /**
     * Index into the statement's literal values (see the statement cache), if the value may differ
     * between statements that share this tree; undefined if the value is part of the tree. Evaluate
     * as `ordinal === undefined ? value : literals[ordinal]`.
     */
    ordinal: number | undefined;
  };
  parameter: {
    /** Position among the `?` markers, from 0. */
    index: number;
  };
  /** `[schema.][table.]name`, spelled as written. */
  column: { schema: string | undefined; table: string | undefined; name: string };
  /** `@@[scope.]name`; the name is in lower case. */
  'system-variable': { scope: VariableScope | undefined; name: string };
  /** `@name`; the name is in lower case, because user variables ignore case. */
  'user-variable': { name: string };
  /** `@name := value` inside an expression. */
  'variable-assignment': { name: string; value: Expression };
  /** A prefix operator and its operand. `-5` is `-` applied to the literal 5. */
  unary: { operator: UnaryOperator; operand: Expression };
  binary: { operator: BinaryOperator; left: Expression; right: Expression };
  /** `operand [NOT] IN (a, b, …)`. */
  'in-list': { operand: Expression; list: readonly Expression[]; negated: boolean };
  /** `operand [NOT] IN (SELECT …)`. */
  'in-subquery': { operand: Expression; query: QueryExpression; negated: boolean };
  /** `left <operator> ANY|ALL (SELECT …)`; SOME is ANY. */
  quantified: {
    operator: ComparisonOperator;
    quantifier: 'ANY' | 'ALL';
    left: Expression;
    query: QueryExpression;
  };
  /** `operand [NOT] BETWEEN low AND high`. */
  between: { operand: Expression; low: Expression; high: Expression; negated: boolean };
  /** `operand [NOT] LIKE pattern [ESCAPE escape]`. */
  like: { operand: Expression; pattern: Expression; escape: string | undefined; negated: boolean };
  /** `operand [NOT] REGEXP pattern`; RLIKE is the same. */
  regexp: { operand: Expression; pattern: Expression; negated: boolean };
  /** `operand IS [NOT] NULL|TRUE|FALSE`; UNKNOWN is NULL. */
  is: { operand: Expression; truth: 'NULL' | 'TRUE' | 'FALSE'; negated: boolean };
  /** `CASE [operand] WHEN … THEN … [ELSE …] END`. */
  case: {
    operand: Expression | undefined;
    branches: readonly CaseBranch[];
    otherwise: Expression | undefined;
  };
  /** A scalar function call. The name is in upper case; SUBSTRING(a FROM b) is SUBSTRING(a, b). */
  function: { name: string; args: readonly Expression[] };
  /** An aggregate call; COUNT(*) has no arguments. */
  aggregate: {
    name: AggregateName;
    distinct: boolean;
    args: readonly Expression[];
    /** GROUP_CONCAT only; empty otherwise. */
    orderBy: readonly OrderItem[];
    /** GROUP_CONCAT only. */
    separator: string | undefined;
  };
  /** `CAST(operand AS type)` and `CONVERT(operand, type)`. */
  cast: {
    /** A typed literal such as DATE '2026-11-21', for which an invalid string is an error. */
    literal?: true;
    operand: Expression;
    type: DataType;
  };
  /** `CONVERT(operand USING charset)`. */
  'convert-using': { operand: Expression; charset: string };
  /** `operand COLLATE collation`. */
  collate: { operand: Expression; collation: string };
  /** `INTERVAL value unit`, only as an operand of + and - or an argument of a date function. */
  interval: {
    value: Expression;
    /** DAY, MINUTE_SECOND, … in upper case. */
    unit: string;
  };
  /** A time unit as an argument, as in TIMESTAMPDIFF(DAY, a, b) and EXTRACT(DAY FROM a). */
  'time-unit': { unit: string };
  /** `TRIM([direction] [removed FROM] operand)`; without a direction it is BOTH. */
  trim: {
    direction: 'BOTH' | 'LEADING' | 'TRAILING';
    removed: Expression | undefined;
    operand: Expression;
  };
  exists: { query: QueryExpression };
  /** `(SELECT …)` used as a value. */
  subquery: { query: QueryExpression };
  /** `(a, b, …)` or `ROW(a, b, …)` with at least two members. */
  row: { members: readonly Expression[] };
  /** `VALUES(column)` in ON DUPLICATE KEY UPDATE: the value that would have been inserted. */
  'inserted-value': { column: ColumnReference };
  /** `DEFAULT` as a row value or assignment, or `DEFAULT(column)`. */
  default: { column: ColumnReference | undefined };
  /** `call [FROM LAST] [IGNORE NULLS] OVER name|(…)`. */
  window: {
    call: FunctionCall | AggregateCall;
    /** NTH_VALUE counts from the end. */
    fromLast: boolean;
    ignoreNulls: boolean;
    /** The name of a window, or an inline specification. */
    over: string | WindowSpecification;
  };
}>;

export type Expression = Expressions[keyof Expressions];

export type Literal = Expressions['literal'];
export type ParameterMarker = Expressions['parameter'];
export type ColumnReference = Expressions['column'];
export type Unary = Expressions['unary'];
export type Binary = Expressions['binary'];
export type InList = Expressions['in-list'];
export type Is = Expressions['is'];
export type CaseExpression = Expressions['case'];
export type FunctionCall = Expressions['function'];
export type AggregateCall = Expressions['aggregate'];
export type Trim = Expressions['trim'];
export type WindowCall = Expressions['window'];

/** Adds a `kind` tag to each node type of a map. */
export type Tagged<Nodes> = {
  readonly [Kind in keyof Nodes]: { readonly kind: Kind } & Readonly<Nodes[Kind]>;
};
