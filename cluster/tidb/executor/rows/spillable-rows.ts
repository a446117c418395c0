import type { Column } from '../../../shared/columns/column.ts';
import {
  type PackedColumn,
  packColumn,
  unpackColumn,
} from '../../../shared/columns/packed-column.ts';
import type { Wait } from '../../../sim/index.ts';
import type { Chunk } from '../../chunk.ts';
import type { ListInDisk } from '../../memory/list-in-disk.ts';
import type { RowContainer } from '../../memory/row-container.ts';
import type { Rows } from '../plan.ts';
import { RowBuffer, take } from './columns.ts';

/**
 * Rows that an operator keeps to read them in any order: one behind the other while they are in
 * memory, in a file once the quota was exceeded, from where each is read when it is wanted. Source:
 * TiDB `executor/hash_table.go`, `hashRowContainer`; `util/chunk`, `SortedRowContainer`.
 */
export class SpillableRows {
  length = 0;
  /** The rows once more, to be gathered fast; gone when they have been spilled. */
  private held: HeldRows | undefined;

  /** @param wanted whether each column of gathered rows is wanted; true where not given */
  constructor(
    readonly container: RowContainer,
    private readonly wanted?: readonly boolean[],
  ) {
    this.held = new HeldRows(wanted);
  }

  /** Adds a chunk of at most `tidb_max_chunk_size` rows. */
  *add(chunk: Chunk): Wait<void> {
    this.length += chunk.length;
    yield* this.container.add(this.held?.add(chunk) ?? chunk);
  }

  /** Whether they are on disk; waits for a spill that is under way or about to begin. */
  *spilled(): Wait<boolean> {
    yield* this.container.waitForSpill();
    return this.container.spilled;
  }

  /** Rows by number, from wherever they are. */
  *gather(numbers: Int32Array, count: number): Wait<Chunk> {
    if (yield* this.spilled()) this.forget();
    if (this.held !== undefined) return take(this.held.plain, numbers, 0, count, this.wanted);
    return yield* this.container.getRows(numbers, count);
  }

  get inMemory(): RowBuffer | undefined {
    return this.held?.plain;
  }

  /** They are on disk, and read from there. */
  forget(): void {
    this.held = undefined;
  }

  close(): void {
    this.forget();
    this.container.close();
  }
}

/** Number of rows that are held side by side; later ones are packed until they are read. */
const PLAIN_ROWS = 2 ** 22;

/**
 * Rows that an operator holds until it has them all. They are charged by TiDB's formula, and take
 * far less here: a statement that is to fill a node's memory does not fill that of this process.
 */
export class HeldRows {
  private readonly buffer: RowBuffer;
  private packed: Chunk[] = [];

  /** @param wanted whether to keep each column; true where not given */
  constructor(wanted?: readonly boolean[]) {
    this.buffer = new RowBuffer(wanted);
  }

  /** Adds the rows of a chunk; gives them in the form in which others should hold them, too. */
  add(chunk: Chunk): Chunk {
    if (this.buffer.length < PLAIN_ROWS) {
      this.buffer.append(chunk);
      return chunk;
    }
    const packed = new PackedChunk(chunk);
    this.packed.push(packed);
    return packed;
  }

  /** All of them, side by side from now on. */
  get plain(): RowBuffer {
    for (const chunk of this.packed) this.buffer.append(chunk);
    this.packed = [];
    return this.buffer;
  }
}

class PackedChunk implements Chunk {
  readonly length: number;
  private readonly packed: readonly PackedColumn[];

  constructor({ columns, length }: Chunk) {
    this.length = length;
    this.packed = columns.map((column) => packColumn(column, length));
  }

  get columns(): readonly Column[] {
    return this.packed.map(unpackColumn);
  }
}

/** Reads the chunks `[from, to)` back. */
export function* chunksOf(rows: ListInDisk | RowContainer, from = 0, to = rows.numChunks): Rows {
  for (let at = from; at < to; at++) yield yield* rows.getChunk(at);
}
