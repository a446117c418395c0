import { cached } from '../../base/cached.ts';
import { findCycles } from '../isolation/cycles.ts';
import { addRealTime, Digraph, Edges, WR } from '../isolation/digraph.ts';
import type { Operations } from '../recorded/operations.ts';
import { GrowingFloat64, GrowingInt32 } from '../typed-arrays/growing.ts';

/** The values that were returned for one counter, and the operation of each. */
class CounterColumn {
  readonly operations = new GrowingInt32();
  readonly values = new GrowingFloat64();
}

/** The kind of an edge that leaves an auxiliary vertex, where no cycle may start. */
const AUXILIARY = 0;

/** Counters only grow, so an operation precedes all those that returned a higher value. */
export class CounterOrder {
  private readonly columns = new Map<number, CounterColumn>();

  constructor(private readonly operations: Operations) {}

  add(operation: number, key: number, value: number): void {
    const { operations, values } = cached(this.columns, key, () => new CounterColumn());
    operations.push(operation);
    values.push(value);
  }

  /** By key. It scans the whole history, so it is meant for evidence only. */
  valuesOf(operation: number): Map<number, number> {
    const found = new Map<number, number>();
    for (const [key, { operations, values }] of this.columns) {
      const row = operations.values.subarray(0, operations.length).indexOf(operation);
      if (row >= 0) found.set(key, values.at(row));
    }
    return found;
  }

  /** The operations of a short cycle, if there is any. */
  cycle(order: 'values' | 'values and real time'): number[] | undefined {
    const { length } = this.operations;
    const edges = new Edges();
    let size = order === 'values' ? length : addRealTime(this.operations, edges);
    for (const column of this.columns.values()) size = addValueOrder(column, edges, size);
    const [found] = findCycles(new Digraph(size, edges), length);
    return found?.shortest.map(({ from }) => from).filter((vertex) => vertex < length);
  }
}

/**
 * An edge for each pair of operations would be quadratic. So each value is followed by an auxiliary
 * vertex, and these are chained like the time points of real-time order. Returns the next free one.
 */
function addValueOrder({ operations, values }: CounterColumn, edges: Edges, first: number): number {
  const distinct = [...new Set(values.values.subarray(0, values.length))].sort((a, b) => a - b);
  const after = new Map<number, number>(distinct.map((value, rank) => [value, first + rank]));
  for (const vertex of after.values()) if (vertex > first) edges.add(vertex - 1, vertex, AUXILIARY);
  for (let row = 0; row < values.length; row++) {
    const vertex = after.get(values.at(row)) as number;
    edges.add(operations.at(row), vertex, WR);
    if (vertex > first) edges.add(vertex - 1, operations.at(row), AUXILIARY);
  }
  return first + after.size;
}
