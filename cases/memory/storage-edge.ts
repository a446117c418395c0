import { type ExecutionRecord, hasResult } from '../../checker/contract/execution.ts';
import type { Choices } from '../shared/choices.ts';

/** Between two numbers of rows that differ by less, the storage fills in the last writes. */
const CLOSE_ENOUGH = 1.05;

/** A statement that has not spilled in so many executions is left. */
const MAX_WITHOUT_SPILL = 2;

/**
 * Finds the number of rows at which a spill needs just more than the temporary storage, so that it
 * fails late. Only a restart changes `tmp-storage-quota`, so the input is fitted to that instead.
 */
export class StorageEdge {
  /** The rows of the next execution; undefined if there is no edge to find. */
  rows: number | undefined;
  private fitting = 0;
  private filling = Infinity;
  private withoutSpill = 0;

  constructor(
    private readonly choices: Choices,
    private readonly storageBytes: number,
    private readonly allRows: number,
  ) {
    this.rows = allRows;
  }

  learn(record: ExecutionRecord): void {
    const { rows = 0, storageBytes } = this;
    const { event, diskBytes = 0 } = record;
    if (event === 'full storage' || diskBytes >= storageBytes) {
      this.filling = rows;
      this.rows = this.between();
    } else if (diskBytes > 0 && hasResult(record)) {
      this.fitting = rows;
      const estimate = (rows * storageBytes * this.choices.between(100, 106)) / 100 / diskBytes;
      if (rows === this.allRows) this.rows = undefined;
      else this.rows = estimate < this.filling ? Math.ceil(estimate) : this.between();
    } else if (this.filling === Infinity) {
      if (++this.withoutSpill >= MAX_WITHOUT_SPILL) this.rows = undefined;
    } else if (hasResult(record)) {
      // Too few rows to spill.
      this.fitting = rows;
      this.rows = this.between();
    }
  }

  private between(): number {
    const { fitting, filling } = this;
    if (filling <= fitting * CLOSE_ENOUGH) return filling;
    return Math.ceil(fitting === 0 ? filling / 3 : (fitting + filling) / 2);
  }
}
