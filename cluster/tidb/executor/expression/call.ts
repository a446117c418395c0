import { ER } from '../../../../base/error-codes.ts';
import { SqlError } from '../../../shared/errors.ts';
import { BYTES, type SqlType } from '../../schema/catalog-type.ts';
import type { Compiled, SessionView, StatementContext } from '../context.ts';
import {
  type NotNull,
  toBytes,
  toDatetime,
  toInteger,
  toNonZeroDatetime,
  toReal,
  toText,
  toTime,
} from './coerce.ts';
import { computed } from './expression-constant.ts';
import type { Value } from './value.ts';

/** Compiles a function call whose argument count has been checked. */
export type Build = (args: readonly Compiled[], session: SessionView) => Compiled;

/** Functions by name, with their minimum and maximum argument counts. */
export type FunctionTable = Readonly<
  Record<string, readonly [minArgs: number, maxArgs: number, build: Build]>
>;

export function wrongCount(name: string): SqlError {
  const text = `Incorrect parameter count in the call to native function '${name.toLowerCase()}'`;
  return new SqlError(ER.WRONG_PARAMCOUNT_TO_NATIVE_FCT, text, '42000');
}

/** The table entry of a one-argument function. */
export function unary(build: (arg: Compiled) => Compiled): FunctionTable[string] {
  return [1, 1, ([arg]) => build(arg as Compiled)];
}

export function isBinary({ bytes, name }: SqlType): boolean {
  return bytes === true || name === 'BIT';
}

type Read = (value: NotNull, type: SqlType, ctx: StatementContext) => Value;

/** The conversions that a function can require for an argument. */
const READ = {
  text: toText,
  bytes: toBytes,
  /** An integer that fits in a double: a count or a position. */
  count: (value, type, ctx) => Number(toInteger(value, type, ctx)),
  whole: toInteger,
  real: toReal,
  /** A DATETIME other than the zero date. */
  datetime: toNonZeroDatetime,
  /** A DATETIME that may be 0000-00-00. */
  date: toDatetime,
  time: toTime,
} as const satisfies Record<string, Read>;
type Conversion = keyof typeof READ;

type Operands<K extends readonly Conversion[]> = {
  -readonly [I in keyof K]: NonNullable<ReturnType<(typeof READ)[K[I]]>>;
};

/**
 * Defines a function that returns NULL if any argument is NULL or cannot be converted. The last
 * conversion applies to all remaining arguments. If one string argument is binary, all are.
 */
export function of<const K extends readonly Conversion[]>(
  conversions: K,
  result: SqlType,
  operation: (...operands: Operands<K>) => Value,
): (args: readonly Compiled[]) => Compiled {
  return (args) => {
    const kinds = args.map(
      (_, i) => conversions[Math.min(i, conversions.length - 1)] as Conversion,
    );
    const binary = args.some(({ type }, i) => isBinary(type) && kinds[i] === 'text');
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
