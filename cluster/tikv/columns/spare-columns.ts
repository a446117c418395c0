import { type Column, newColumn } from '../../shared/columns/column.ts';
import type { Dictionary } from '../../shared/columns/dictionary.ts';
import type { StorageKind } from '../../shared/key.ts';

/**
 * Columns for the batches of a scan, which nothing refers to once it has ended. An array of more
 * than eight rows is allocated outside the heap, which costs more than a point query's whole scan.
 */
export class SpareColumns {
  private readonly byForm: Record<StorageKind | 'wide', Column[]> = {
    int: [],
    wide: [],
    real: [],
    string: [],
  };

  constructor(private readonly dictionary: Dictionary) {}

  /**
   * An empty column with room for `capacity` rows.
   *
   * @param source the column whose rows it will get first
   */
  take(kind: StorageKind, capacity: number, source: Column | undefined): Column {
    const spare = this.byForm[isWide(source) ? 'wide' : kind].pop();
    if (spare === undefined) return newColumn(kind, this.dictionary, capacity);
    spare.length = 0;
    spare.reserve(capacity);
    return spare;
  }

  giveBack(column: Column): void {
    this.byForm[isWide(column) ? 'wide' : column.kind].push(column);
  }
}

function isWide(column: Column | undefined): boolean {
  return column?.kind === 'int' && column.bigs !== undefined;
}
