import type { Column } from '../../../../shared/columns/column.ts';
import type { Chunk } from '../../../chunk.ts';
import { sumOf, utf8Bytes } from '../../../memory/chunk-bytes.ts';
import type { StatementContext } from '../../context.ts';
import { datumToJson } from '../../expression/json/json-conversion.ts';
import { storedJson } from '../../expression/json/json-document.ts';
import { readValue } from '../../expression/value.ts';
import { computeColumn } from '../../rows/columns.ts';
import type { GroupedRows } from './grouped-rows.ts';
import { AggregateState, columnOfValues } from './state.ts';

/** Bytes of the Go interface value that holds an element. */
const ELEMENT_BYTES = 16;

/** JSON_ARRAYAGG. Its partial result is the array so far. */
export class JsonArrayState extends AggregateState {
  /** The stored forms of each group's elements. */
  private readonly elements: (string[] | undefined)[] = [];

  update(ctx: StatementContext, chunk: Chunk, { groups }: GroupedRows): void {
    const { type } = this.arg;
    const column = computeColumn(ctx, this.arg, chunk);
    for (let row = 0; row < chunk.length; row++) {
      const element = datumToJson(readValue(column, row, type), type);
      this.add(groups[row] as number, storedJson(element, 1));
    }
  }

  override merge(ctx: StatementContext, chunk: Chunk, { groups }: GroupedRows): void {
    const column = computeColumn(ctx, this.arg, chunk);
    for (let row = 0; row < chunk.length; row++) {
      const array = column.get(row);
      if (array !== null) this.add(groups[row] as number, String(array).slice(1, -1));
    }
  }

  results(ctx: StatementContext, count: number): Column {
    return columnOfValues(ctx, this.aggregate.type, count, (group) => {
      const elements = this.elements[group];
      return elements === undefined ? null : `[${elements.join(', ')}]`;
    });
  }

  override countValueBytes(): number {
    const bytesOf = (stored: string): number => ELEMENT_BYTES + utf8Bytes(stored);
    return sumOf(this.elements, (list = []) => sumOf(list, bytesOf));
  }

  private add(group: number, stored: string): void {
    this.valueBytes += ELEMENT_BYTES + utf8Bytes(stored);
    this.elements[group] ??= [];
    this.elements[group].push(stored);
  }
}
