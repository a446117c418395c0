import { prefixEnd } from '../../shared/key.ts';
import { parseDecimal } from '../decimal.ts';
import type { Compiled } from '../executor/context.ts';
import { NUMBER_PREFIX } from '../executor/expression/coerce.ts';
import { parseDatetime } from '../executor/expression/dates/parse-datetime.ts';
import { textOf } from '../executor/expression/stored-datum.ts';
import { valueText } from '../executor/expression/value.ts';
import {
  DATETIME,
  decimalType,
  digitsOf,
  type SqlType,
  typeOf,
  typeText,
} from '../schema/catalog-type.ts';
import type { Binary, Expression, Expressions, LiteralValue } from '../sql/ast/ast.ts';
import { binaryNode } from '../sql/ast/nodes.ts';
import { hasSubquery } from '../sql/ast/walk.ts';
import type { MemBuffer } from '../transaction.ts';

/** The EXPLAIN name of an expression that is a column here; otherwise undefined. */
type LabelOf = (expression: Expression) => string | undefined;

const NO_LABEL: LabelOf = () => undefined;

const OPERATORS: Readonly<Record<string, string>> = {
  '=': 'eq',
  '<=>': 'nulleq',
  '!=': 'ne',
  '<': 'lt',
  '<=': 'le',
  '>': 'gt',
  '>=': 'ge',
  '+': 'plus',
  '-': 'minus',
  '*': 'mul',
  '/': 'div',
  DIV: 'intdiv',
  MOD: 'mod',
  '|': 'bitor',
  '&': 'bitand',
  '^': 'bitxor',
  '<<': 'leftshift',
  '>>': 'rightshift',
  AND: 'and',
  OR: 'or',
  XOR: 'xor',
  '->': 'json_extract',
};

const PREFIXES: Readonly<Record<string, string>> = { NOT: 'not', '-': 'unaryminus', '~': 'bitneg' };

/**
 * Builds the text of one EXPLAIN: expressions in TiDB's notation (`eq(test.t.a, 5)`) with this
 * statement's literal values, and numbers for unnamed columns. Ordinary statements are planned
 * without it. Source: TiDB `expression.ExplainExpressionList`.
 */
export class ExplainTexts {
  private columns = 0;
  /** Column types by name, used to show implicit casts. */
  private readonly types = new Map<string, SqlType>();

  /** @param buffer changes of the open transaction, if there is one */
  constructor(
    private readonly literals: readonly LiteralValue[],
    private readonly params: readonly LiteralValue[],
    private readonly buffer?: MemBuffer,
  ) {}

  /** Whether the open transaction has changed keys with this prefix. */
  isChanged(prefix: string): boolean {
    return (this.buffer?.range(prefix, prefixEnd(prefix)).length ?? 0) > 0;
  }

  /** Table columns use up column numbers, although they are shown by name. */
  addTable(
    count: number,
    wanted: readonly { readonly label: string; readonly type: SqlType }[],
  ): void {
    this.columns += count;
    for (const { label, type } of wanted) this.types.set(label, type);
  }

  /** Records the type of an unnamed column. */
  addColumn({ text = '', type }: Compiled): void {
    this.types.set(text, type);
  }

  /** Allocates a name for an unnamed column. */
  newColumn(): string {
    return `Column#${++this.columns}`;
  }

  /** The texts of several conditions, sorted. */
  list(expressions: readonly Expression[], labelOf: LabelOf): string {
    const texts = expressions.flatMap((each) => this.conjuncts(each, labelOf));
    return sortedTexts(texts).join(', ');
  }

  /** A constant as a key of this type holds it: `2022-02-01`, `10.00`. */
  keyPart(constant: Expression, type: SqlType): string {
    const text = this.expression(constant, NO_LABEL);
    const bare = text.startsWith('"') ? text.slice(1, -1) : text;
    if (type.kind === 'decimal') return valueText(parseDecimal(bare), type);
    if (type.kind === 'int' && text !== bare) return NUMBER_PREFIX.exec(bare)?.[0] ?? '0';
    return asDatetime(text, type) ?? text;
  }

  expression(expression: Expression, labelOf: LabelOf): string {
    const label = labelOf(expression);
    if (label !== undefined) return label;
    const sub = (node: Expression): string => this.expression(node, labelOf);
    const call = (name: string, args: readonly Expression[]): string =>
      `${name}(${args.map(sub).join(', ')})`;
    const compared = (name: string, args: readonly Expression[]): string =>
      `${name}(${this.withImplicitCasts(args.map(sub)).join(', ')})`;
    switch (expression.kind) {
      case 'literal': {
        const { ordinal, value } = expression;
        return constantText(ordinal === undefined ? value : (this.literals[ordinal] ?? null));
      }
      case 'parameter':
        return constantText(this.params[expression.index] ?? null);
      case 'binary':
        if (expression.operator === '->>') {
          return `json_unquote(${sub({ ...expression, operator: '->' })})`;
        }
        return compared(OPERATORS[expression.operator] ?? '', [expression.left, expression.right]);
      case 'unary': {
        const { operator, operand } = expression;
        if (operator === '-' && operand.kind === 'literal') return `-${sub(operand)}`;
        return PREFIXES[operator] ? call(PREFIXES[operator], [operand]) : sub(operand);
      }
      case 'between':
        return this.expression(asComparisons(expression), labelOf);
      case 'in-list':
        return not(expression.negated, compared('in', [expression.operand, ...expression.list]));
      case 'like': {
        const escaping = (expression.escape ?? '\\').charCodeAt(0);
        const text = `like(${sub(expression.operand)}, ${sub(expression.pattern)}, ${escaping})`;
        return not(expression.negated, text);
      }
      case 'is': {
        const name = { NULL: 'isnull', TRUE: 'istrue', FALSE: 'isfalse' }[expression.truth];
        return not(expression.negated, call(name, [expression.operand]));
      }
      case 'function':
        return call(expression.name.toLowerCase(), expression.args);
      case 'aggregate': {
        const { name, distinct, args } = expression;
        const list = args.length === 0 ? '1' : args.map((arg) => this.expression(arg, NO_LABEL));
        return `${name.toLowerCase()}(${distinct ? 'distinct ' : ''}${String(list)})`;
      }
      case 'cast':
        return castText(sub(expression.operand), typeOf(expression.type));
      case 'case': {
        const branches = expression.branches.flatMap(({ when, result }) => [when, result]);
        const { otherwise } = expression;
        return call('case', otherwise === undefined ? branches : [...branches, otherwise]);
      }
      case 'interval':
        return `${sub(expression.value)}, ${expression.unit}`;
      case 'time-unit':
        return expression.unit;
      case 'user-variable':
        return `getvar("${expression.name}")`;
      case 'system-variable':
        return `@@${expression.name}`;
      default:
        return call(expression.kind, operandsOf(expression));
    }
  }

  /** Shows implicit casts: a string compared with a date, or an integer with a decimal. */
  private withImplicitCasts(texts: readonly string[]): readonly string[] {
    const types = texts.map((text) => this.types.get(text));
    if (types.some((type) => type?.kind === 'datetime' || type?.kind === 'date')) {
      return texts.map((text) => asDatetime(text, DATETIME) ?? text);
    }
    if (!types.some((type) => type?.kind === 'decimal')) return texts;
    return texts.map((text, i) => {
      const type = types[i];
      return type?.kind === 'int' ? castInteger(text, type) : text;
    });
  }

  private conjuncts(expression: Expression, labelOf: LabelOf): string[] {
    if (expression.kind !== 'between' || expression.negated) {
      return [this.expression(expression, labelOf)];
    }
    const { left, right } = asComparisons(expression);
    return [this.expression(left, labelOf), this.expression(right, labelOf)];
  }
}

/** Sorts texts as TiDB sorts conditions and keys in EXPLAIN. */
export function sortedTexts(texts: readonly string[]): string[] {
  return [...texts].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
}

/** A cast that the optimizer put in. */
export function castText(operand: string, type: SqlType): string {
  const text = type.kind === 'string' && type.bytes !== true;
  const charset = text ? 'CHARACTER SET utf8mb4 COLLATE utf8mb4_bin' : 'BINARY';
  return `cast(${operand}, ${typeText(type)} ${charset})`;
}

/** The argument of an aggregate: SUM and AVG add integers as decimals. */
export function summedText(
  { name, args }: { readonly name: string; readonly args: readonly Compiled[] },
  text: string,
): string {
  const type = args[0]?.type;
  return /^(?:SUM|AVG)$/.test(name) && type?.kind === 'int' ? castInteger(text, type) : text;
}

function castInteger(operand: string, type: SqlType): string {
  return castText(operand, decimalType(digitsOf(type), 0));
}

/** Formats a string constant as a date or datetime; undefined if it is not one. */
function asDatetime(text: string, type: SqlType): string | undefined {
  if (!text.startsWith('"') || (type.kind !== 'datetime' && type.kind !== 'date')) return undefined;
  const datetime = parseDatetime(text.slice(1, -1));
  return datetime === undefined ? undefined : valueText(datetime, type);
}

/** Rewrites BETWEEN as two comparisons. */
function asComparisons({ operand, low, high, negated }: Expressions['between']): Binary {
  return negated
    ? binaryNode('OR', binaryNode('<', operand, low), binaryNode('>', operand, high))
    : binaryNode('AND', binaryNode('>=', operand, low), binaryNode('<=', operand, high));
}

/** The child expressions that contain no subquery. */
function operandsOf(expression: Expression): Expression[] {
  const parts: unknown[] = Object.values(expression).flat();
  return parts.filter(
    (part): part is Expression =>
      typeof part === 'object' && part !== null && 'kind' in part && !hasSubquery(part),
  );
}

function not(negated: boolean, text: string): string {
  return negated ? `not(${text})` : text;
}

function constantText(value: LiteralValue): string {
  if (value === null) return 'NULL';
  if (typeof value === 'string') return `"${value}"`;
  return typeof value === 'object' && 'hex' in value ? `0x${value.hex}` : textOf(value);
}
