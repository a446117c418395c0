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
import { RowBuffer, take } from '../../row-buffer.ts';
import type { Rows } from '../plan.ts';
import { view } from './columns.ts';

/**
 * Rows that an operator keeps for random access. They are contiguous in memory until they spill,
 * and are then read from the file on demand. Source: TiDB `executor/hash_table.go`,
 * `hashRowContainer`; `util/chunk`, `SortedRowContainer`.
 */
export class SpillableRows {
  length = 0;
  /** A contiguous copy for fast gathering; dropped after a spill. */
  private held: HeldRows | undefined;

  /** @param wanted whether each column is needed in gathered rows; default true */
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

  /** Whether the rows are on disk. Waits for a spill that is running or about to start. */
  *spilled(): Wait<boolean> {
    yield* this.container.waitForSpill();
    return this.container.spilled;
  }

  /** Gathers rows by number, from memory or from disk. */
  *gather(numbers: Int32Array, count: number): Wait<Chunk> {
    if (yield* this.spilled()) this.dropCopy();
    if (this.held !== undefined) return take(this.held.plain, numbers, 0, count, this.wanted);
    return yield* this.container.getRows(numbers, count);
  }

  get inMemory(): RowBuffer | undefined {
    return this.held?.plain;
  }

  /** Drops the in-memory copy after a spill. */
  dropCopy(): void {
    this.held = undefined;
  }

  close(): void {
    this.dropCopy();
    this.container.close();
  }
}

/** Number of rows held uncompressed; later ones are packed until they are read. */
const PLAIN_ROWS = 2 ** 22;

/**
 * Rows that an operator buffers until its input ends. They are tracked by TiDB's formula but take
 * far less real memory, so that filling a simulated node does not fill this process.
 */
export class HeldRows {
  private readonly buffer: RowBuffer;
  private packed: Chunk[] = [];
  /** Lengths of the chunks, in the order in which they were added. */
  private readonly lengths: number[] = [];

  /** @param wanted whether to keep each column; default true */
  constructor(wanted?: readonly boolean[]) {
    this.buffer = new RowBuffer(wanted);
  }

  /** Adds a chunk; returns it in the form, packed or not, that other holders should keep. */
  add(chunk: Chunk): Chunk {
    this.lengths.push(chunk.length);
    if (this.buffer.length < PLAIN_ROWS) {
      this.buffer.append(chunk);
      return chunk;
    }
    const packed = new PackedChunk(chunk);
    this.packed.push(packed);
    return packed;
  }

  /** The rows in the chunks in which they were added. */
  get chunks(): Chunk[] {
    let end = 0;
    const plain = this.lengths.slice(0, this.lengths.length - this.packed.length).map((length) => {
      end += length;
      return view(this.buffer, end - length, length);
    });
    return [...plain, ...this.packed];
  }

  /** Unpacks all rows into one buffer. */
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
