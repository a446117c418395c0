import type { Column } from '../../../../shared/columns/column.ts';
import { toInt } from '../../../../shared/datum.ts';
import type { Chunk } from '../../../chunk.ts';
import { UNSIGNED_BIGINT } from '../../../schema/catalog-type.ts';
import type { StatementContext } from '../../context.ts';
import { toInteger } from '../../expression/coerce.ts';
import { readValue } from '../../expression/value.ts';
import { computeColumn } from '../../rows/columns.ts';
import type { BitsName } from '../aggregate.ts';
import type { GroupedRows } from './grouped-rows.ts';
import { AggregateState, columnOfValues } from './state.ts';

/** Results of the bit aggregates for empty input. */
export const NO_BITS: Readonly<Record<BitsName, bigint>> = {
  BIT_AND: (1n << 64n) - 1n,
  BIT_OR: 0n,
  BIT_XOR: 0n,
};

/** Folds one more integer into a 64-bit aggregate. */
export function withBits(name: BitsName, bits: bigint, value: number | bigint): bigint {
  const operand = BigInt.asUintN(64, BigInt(value));
  if (name === 'BIT_AND') return bits & operand;
  return name === 'BIT_OR' ? bits | operand : bits ^ operand;
}

export class BitsState extends AggregateState {
  private readonly name = this.aggregate.name as BitsName;
  private readonly bits: bigint[] = [];

  update(ctx: StatementContext, chunk: Chunk, { groups }: GroupedRows): void {
    const { arg, name, bits } = this;
    const column = computeColumn(ctx, arg, chunk);
    for (let row = 0; row < chunk.length; row++) {
      const value = readValue(column, row, arg.type);
      if (value === null) continue;
      const group = groups[row] as number;
      bits[group] = withBits(name, bits[group] ?? NO_BITS[name], toInteger(value, arg.type, ctx));
    }
  }

  results(ctx: StatementContext, count: number): Column {
    const none = NO_BITS[this.name];
    return columnOfValues(ctx, UNSIGNED_BIGINT, count, (group) => toInt(this.bits[group] ?? none));
  }
}
