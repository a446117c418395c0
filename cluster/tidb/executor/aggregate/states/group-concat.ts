import { ER } from '../../../../../base/error-codes.ts';
import { type Column, StringColumn } from '../../../../shared/columns/column.ts';
import type { Chunk } from '../../../chunk.ts';
import { datumBytes, sumOf, utf8Bytes } from '../../../memory/chunk-bytes.ts';
import type { Compiled, StatementContext } from '../../context.ts';
import { type NotNull, toText, warnOrThrow } from '../../expression/coerce.ts';
import { tupleOrder } from '../../expression/compare.ts';
import type { Value } from '../../expression/value.ts';
import { computeColumn } from '../../rows/columns.ts';
import { ownArguments } from '../aggregate.ts';
import type { GroupedRows } from './grouped-rows.ts';
import { AggregateState } from './state.ts';

/** `unsafe.Sizeof(bytes.Buffer{})`, allocated with a group's first value. */
const BUFFER_BYTES = 40;

/** GROUP_CONCAT. */
export class ConcatState extends AggregateState {
  private readonly args = ownArguments(this.aggregate);
  private readonly by = this.aggregate.args.slice(this.args.length);
  private readonly compare = tupleOrder(this.by, this.aggregate.order);
  private readonly strings: (string[] | undefined)[] = [];
  /** Sort keys of each string, parallel to `strings`. */
  private readonly keys: Value[][][] = [];

  update(ctx: StatementContext, chunk: Chunk, { groups }: GroupedRows): void {
    const { args, by } = this;
    for (let row = 0; row < chunk.length; row++) {
      const values = args.map((arg) => arg.evaluate(ctx, chunk, row));
      if (values.includes(null)) continue;
      const text = values.map((value, i) => toText(value as NotNull, (args[i] as Compiled).type));
      const group = groups[row] as number;
      this.add(group, text.join(''));
      if (by.length === 0) continue;
      this.keys[group] ??= [];
      const sortKey = by.map((key) => key.evaluate(ctx, chunk, row));
      this.keys[group].push(sortKey);
      this.valueBytes += sortKeyBytes(sortKey);
    }
  }

  override merge(ctx: StatementContext, chunk: Chunk, { groups }: GroupedRows): void {
    const column = computeColumn(ctx, this.arg, chunk);
    for (let row = 0; row < chunk.length; row++) {
      const text = column.get(row);
      if (text !== null) this.add(groups[row] as number, String(text));
    }
  }

  results(ctx: StatementContext, count: number): Column {
    const column = new StringColumn(Math.max(1, count), ctx.scratch);
    const limit = ctx.variable('group_concat_max_len');
    for (let group = 0; group < count; group++) {
      const text = this.inOrder(group)?.join(this.aggregate.separator) ?? null;
      const whole = text === null || utf8Bytes(text) <= limit;
      if (!whole)
        warnOrThrow(ctx, ER.CUT_VALUE_GROUP_CONCAT, 'Some rows were cut by GROUPCONCAT()');
      column.push(whole ? text : truncateToBytes(text, limit));
    }
    return column;
  }

  override countValueBytes(): number {
    const separator = utf8Bytes(this.aggregate.separator);
    const buffers = sumOf(this.strings, (list) =>
      list ? BUFFER_BYTES + sumOf(list, utf8Bytes) + separator * (list.length - 1) : 0,
    );
    return buffers + sumOf(this.keys.flat(), sortKeyBytes);
  }

  private inOrder(group: number): readonly string[] | undefined {
    const strings = this.strings[group];
    const keys = this.keys[group];
    if (strings === undefined || keys === undefined) return strings;
    const indexes = [...strings.keys()];
    indexes.sort((a, b) => this.compare(keys[a] as Value[], keys[b] as Value[]));
    return indexes.map((at) => strings[at] as string);
  }

  private add(group: number, text: string): void {
    const list = this.strings[group];
    this.valueBytes += utf8Bytes(text);
    if (list === undefined) {
      this.strings[group] = [text];
      this.valueBytes += BUFFER_BYTES;
      return;
    }
    list.push(text);
    this.valueBytes += utf8Bytes(this.aggregate.separator);
  }
}

/** TiDB keeps the ORDER BY values of each concatenated row as datums. */
function sortKeyBytes(values: readonly Value[]): number {
  return sumOf(values, (value) => datumBytes(typeof value === 'string' ? value : null));
}

/** The longest prefix of a string that fits in `limit` bytes. */
function truncateToBytes(text: string, limit: number): string {
  let bytes = 0;
  let cut = '';
  for (const character of text) {
    bytes += utf8Bytes(character);
    if (bytes > limit) break;
    cut += character;
  }
  return cut;
}
