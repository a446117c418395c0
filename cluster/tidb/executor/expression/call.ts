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

/** Forms in which a function may want an argument. */
interface Wanted {
  readonly text: string;
  readonly bytes: string;
  /** A whole number that a double holds: counts, positions. */
  readonly count: number;
  readonly whole: number | bigint;
  readonly real: number;
  /** A moment of a day that there is. */
  readonly moment: number | bigint;
  /** The same, or 0000-00-00. */
  readonly date: number | bigint;
  readonly time: number;
}

type Operands<K extends readonly (keyof Wanted)[]> = {
  -readonly [I in keyof K]: Wanted[K[I]];
};

type Read = (value: NotNull, type: SqlType, ctx: StatementContext) => Value;

const READ: Readonly<Record<keyof Wanted, Read>> = {
  text: toText,
  bytes: toBytes,
  count: (value, type, ctx) => Number(toInteger(value, type, ctx)),
  whole: toInteger,
  real: toReal,
  moment: toRealDay,
  date: toDatetime,
  time: toTime,
};

/**
 * A function that is NULL as soon as an argument is, or cannot be read as wanted; the last way to
 * read goes for all further arguments. Texts become binary strings if one of them is.
 */
export function of<const K extends readonly (keyof Wanted)[]>(
  wanted: K,
  result: SqlType,
  operation: (...operands: Operands<K>) => Value,
): (args: readonly Compiled[]) => Compiled {
  return (args) => {
    const binary = args.some(({ type }, i) => type.bytes === true && kindAt(wanted, i) === 'text');
    const reads = args.map((_, i) => {
      const kind = kindAt(wanted, i);
      return READ[binary && kind === 'text' ? 'bytes' : kind];
    });
    return computed(
      binary && result.kind === 'string' ? BYTES : result,
      args,
      (ctx, chunk, row) => {
        const operands: Value[] = [];
        for (let i = 0; i < args.length; i++) {
          const { evaluate: read, type } = args[i] as Compiled;
          const value = read(ctx, chunk, row);
          const operand = value === null ? null : (reads[i] as Read)(value, type, ctx);
          if (operand === null) return null;
          operands.push(operand);
        }
        return operation(...(operands as unknown as Operands<K>));
      },
    );
  };
}

function kindAt(wanted: readonly (keyof Wanted)[], at: number): keyof Wanted {
  return wanted[Math.min(at, wanted.length - 1)] as keyof Wanted;
}
