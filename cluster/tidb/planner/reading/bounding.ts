import { folds, sortKey } from '../../../shared/collations/sort-key.ts';
import type { Compiled } from '../../executor/context.ts';
import { compile } from '../../executor/expression/expression.ts';
import type { ColumnCondition, RangeLimit } from '../../executor/read/ranges.ts';
import type { TableInfo } from '../../schema/catalog.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import type { Expression } from '../../sql/ast/ast.ts';
import { columnOf, type PlanEnvironment, type Scope, ScopeResolver } from '../scope.ts';

/** A condition that can narrow a range: a column compared with constants. */
export interface Bounding {
  readonly offset: number;
  readonly condition: ColumnCondition;
  /** Its points as EXPLAIN prints them; interval limits carry their own text. */
  readonly points?: readonly string[];
  /** The original condition, which need not be rechecked if the range enforces it. */
  readonly source: Expression;
}

/** The columns and rows that a query needs from a table. */
export interface AccessRequest {
  readonly table: TableInfo;
  readonly alias: string;
  readonly scope: Scope;
  /** Offsets of the scope's columns in the table. */
  readonly wanted: readonly number[];
  /** Its rows will be locked. */
  readonly locks: boolean;
  /** Filter conditions that can be pushed down to the stores. */
  readonly conditions: readonly Expression[];
}

/** The conditions that compare a column of this table with constants. */
export function boundings({ scope, conditions }: AccessRequest, env: PlanEnvironment): Bounding[] {
  const bounding = (source: Expression): Bounding | undefined => {
    if (source.kind === 'binary' && source.operator === 'OR') {
      return either(source, bounding(source.left), bounding(source.right));
    }
    const [operand = source, operator, ...constants] = comparison(source) ?? [];
    const info = columnOf(scope, operand)?.info;
    if (info === undefined || operator === undefined) return undefined;
    const values = constants.map((each) => keyConstant(each, info.type, env));
    if (!values.every((value) => value !== undefined)) return undefined;
    const { offset } = info;
    if (operator === '=') {
      const orNull = values.length === 0;
      const points = orNull ? ['NULL'] : values.map(({ text = '' }) => text);
      return { offset, source, points, condition: { kind: 'points', values, orNull } };
    }
    const inclusive = operator !== '<' && operator !== '>';
    const limits = values.map((value) => ({ value, inclusive }));
    const low = operator.startsWith('<') ? [] : limits.slice(0, 1);
    const high = operator.startsWith('>') ? [] : limits.slice(-1);
    return { offset, source, condition: { kind: 'interval', low, high } };
  };
  return conditions.flatMap((condition) => bounding(condition) ?? []);
}

/** IN is `=` with many values, and IS NULL with none. */
type Comparison = [operand: Expression, operator: string | undefined, ...values: Expression[]];

function comparison(node: Expression): Comparison | undefined {
  if ('negated' in node && node.negated) return undefined;
  if (node.kind === 'is' && node.truth === 'NULL') return [node.operand, '='];
  if (node.kind === 'in-list') return [node.operand, '=', ...node.list];
  if (node.kind === 'between') return [node.operand, 'BETWEEN', node.low, node.high];
  if (node.kind !== 'binary' || !(node.operator in MIRRORED)) return undefined;
  const { left, operator, right } = node;
  return left.kind === 'column' ? [left, operator, right] : [right, MIRRORED[operator], left];
}

/** `a = 1 OR a = 2` bounds as `a IN (1, 2)` does. */
function either(source: Expression, a?: Bounding, b?: Bounding): Bounding | undefined {
  if (a?.condition.kind !== 'points' || b?.condition.kind !== 'points') return undefined;
  if (a.offset !== b.offset) return undefined;
  const values = [...a.condition.values, ...b.condition.values];
  const orNull = a.condition.orNull || b.condition.orNull;
  const points = [...(a.points ?? []), ...(b.points ?? [])];
  return { offset: a.offset, source, points, condition: { kind: 'points', values, orNull } };
}

/** Compiles a constant for use in a key of this type; undefined if the types do not match. */
function keyConstant(node: Expression, type: SqlType, env: PlanEnvironment): Compiled | undefined {
  const free = node.kind === 'literal' || node.kind === 'parameter';
  const signed = node.kind === 'unary' && node.operand.kind === 'literal';
  if (!free && !signed) return undefined;
  const compiled = compile(node, new ScopeResolver(env, []));
  const [column, value] = [type.kind, compiled.type.kind];
  const fits =
    column === value ||
    (column === 'decimal' && value === 'int') ||
    (column === 'int' && (value === 'string' || value === 'decimal')) ||
    ((column === 'datetime' || column === 'date') && value === 'string');
  if (!compiled.constant || !fits) return undefined;
  const text = env.texts?.keyPart(node, type);
  if (text === undefined) return compiled;
  const isWeighed = env.profile.planner.showsWeights && folds(type.collation) && text[0] === '"';
  return { ...compiled, text: isWeighed ? keyText(text.slice(1, -1), type) : text };
}

/** The equivalent operator when the operands are swapped. */
export const MIRRORED: Readonly<Record<string, string>> = {
  '=': '=',
  '<': '>',
  '<=': '>=',
  '>': '<',
  '>=': '<=',
};

/**
 * The ranges of a scan as EXPLAIN prints them: `range:[1 "a",1 "a"], [2 "a",2 "a"]`,
 * `range:(3,+inf]`.
 *
 * @param columns bounds of each column of the key; only the last may be an interval
 */
export function rangeText(columns: readonly Bounding[]): string {
  if (columns.length === 0) return '';
  let prefixes: string[][] = [[]];
  for (const { condition, points = [] } of columns) {
    if (condition.kind === 'interval') {
      const [low, high] = [condition.low[0], condition.high[0]];
      return `range:${prefixes.map((prefix) => intervalText(prefix, low, high)).join(', ')}`;
    }
    prefixes = prefixes.flatMap((prefix) => points.map((point) => [...prefix, point]));
  }
  return `range:${prefixes.map((key) => `[${key.join(' ')},${key.join(' ')}]`).join(', ')}`;
}

function intervalText(prefix: readonly string[], low?: RangeLimit, high?: RangeLimit): string {
  const from = [...prefix, low?.value.text ?? '-inf'].join(' ');
  const to = [...prefix, high?.value.text ?? '+inf'].join(' ');
  return `${low?.inclusive === false ? '(' : '['}${from},${to}${high?.inclusive === false ? ')' : ']'}`;
}

/** Go's named escape sequences, by byte. */
const ESCAPES: Readonly<Record<number, string>> = {
  7: '\\a',
  8: '\\b',
  9: '\\t',
  10: '\\n',
  11: '\\v',
  12: '\\f',
  13: '\\r',
  34: '\\"',
  92: '\\\\',
};

/** A string as a case-insensitive key stores it: the bytes of its collation weights. */
function keyText(text: string, { collation }: SqlType): string {
  const key = sortKey(text, collation);
  let shown = '';
  for (let at = 0; at < key.length; at++) {
    const weight = key.charCodeAt(at);
    for (const byte of [weight >> 8, weight & 0xff]) {
      const isPlain = byte >= 0x20 && byte < 0x7f;
      const code = `\\x${byte.toString(16).padStart(2, '0')}`;
      shown += ESCAPES[byte] ?? (isPlain ? String.fromCharCode(byte) : code);
    }
  }
  return `"${shown}"`;
}
