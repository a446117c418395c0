import { BYTES, type SqlType } from '../../schema/catalog-type.ts';
import type { Compiled, SessionView, StatementContext } from '../context.ts';
import {
  type NotNull,
  toBytes,
  toDatetime,
  toInteger,
  toReal,
  toRealDay,
  toText,
  toTime,
} from './coerce.ts';
import { computed } from './expression-constant.ts';
import type { Value } from './value.ts';

/** Makes a call of a function; the number of its arguments has been checked. */
export type Build = (args: readonly Compiled[], session: SessionView) => Compiled;

/** Functions by name, with the least and the largest number of arguments. */
export type FunctionTable = Readonly<
  Record<string, readonly [least: number, most: number, build: Build]>
>;

/** The entry of a function of one argument. */
export function unary(build: (arg: Compiled) => Compiled): FunctionTable[string] {
  return [1, 1, ([arg]) => build(arg as Compiled)];
}

type Read = (value: NotNull, type: SqlType, ctx: StatementContext) => Value;

/** Forms in which a function may want an argument. */
const READ = {
  text: toText,
  bytes: toBytes,
  /** A whole number that a double holds: counts, positions. */
  count: (value, type, ctx) => Number(toInteger(value, type, ctx)),
  whole: toInteger,
  real: toReal,
  /** A moment of a day that there is. */
  moment: toRealDay,
  /** The same, or 0000-00-00. */
  date: toDatetime,
  time: toTime,
} as const satisfies Record<string, Read>;
type Wanted = keyof typeof READ;

type Operands<K extends readonly Wanted[]> = {
  -readonly [I in keyof K]: NonNullable<ReturnType<(typeof READ)[K[I]]>>;
};

/**
 * A function that is NULL as soon as an argument is, or cannot be read as wanted; the last way to
 * read goes for all further arguments. Texts become binary strings if one of them is.
 */
export function of<const K extends readonly Wanted[]>(
  wanted: K,
  result: SqlType,
  operation: (...operands: Operands<K>) => Value,
): (args: readonly Compiled[]) => Compiled {
  return (args) => {
    const kinds = args.map((_, i) => wanted[Math.min(i, wanted.length - 1)] as Wanted);
    const binary = args.some(({ type }, i) => type.bytes === true && kinds[i] === 'text');
    const reads = kinds.map((kind) => READ[binary && kind === 'text' ? 'bytes' : kind]);
    const resultType = binary && result.kind === 'string' ? BYTES : result;
    return computed(resultType, args, (ctx, chunk, row) => {
      const operands: Value[] = [];
      for (let i = 0; i < args.length; i++) {
        const { evaluate: read, type } = args[i] as Compiled;
        const value = read(ctx, chunk, row);
        const operand = value === null ? null : (reads[i] as Read)(value, type, ctx);
        if (operand === null) return null;
        operands.push(operand);
      }
      return operation(...(operands as unknown as Operands<K>));
    });
  };
}
