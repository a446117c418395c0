import type { ReturnedRow } from '../../../checker/statements/record.ts';
import type { Choices } from '../choices.ts';

export const SCRATCH_COLUMNS =
  'serial_no INT, moves INT, id INT, twin INT, label VARCHAR(16) COLLATE utf8mb4_general_ci';

/** More than the smallest batch of a backfill. */
const WRITTEN = Array.from({ length: 40 }, (_, i) => i + 1);
/** Never written, so their partitions can be dropped. Two of them have the same `twin`. */
const RESTING = [101, 102, 201, 203];

function rowOf(serial: number, moves: number): (number | string | null)[] {
  const twin = serial % 10 === 0 ? null : serial > 200 ? serial - 100 : serial;
  const isNegated = WRITTEN.includes(serial) && (serial + moves) % 2 === 0;
  return [serial, moves, isNegated ? -serial : serial, twin, `Row ${serial}`];
}

/**
 * The rows that a scratch table must have. A write negates the `id` of a row, which moves it to
 * another row key and partition, behind or ahead of a backfill.
 */
export class ScratchRows {
  private readonly moves = new Map(
    [...WRITTEN, ...RESTING].map((serial) => [serial, { acknowledged: 0, sent: 0 }]),
  );
  /** The rows from these serial numbers on may be gone, and must be gone. */
  readonly removedFrom = { possibly: Infinity, certainly: Infinity };

  constructor(readonly table: string) {}

  insertion(): string {
    const rows = [...this.moves.keys()].map((serial) => JSON.stringify(rowOf(serial, 0)));
    const tuples = rows.map((row) => `(${row.slice(1, -1).replaceAll('"', "'")})`);
    return `INSERT INTO ${this.table} VALUES ${tuples.join()}`;
  }

  async move(choices: Choices, send: (sql: string) => Promise<unknown>): Promise<void> {
    // A few rows move several times during one job.
    const serial = choices.pick(choices.oneIn(2) ? WRITTEN : WRITTEN.slice(0, 3));
    const moves = this.moves.get(serial) as { acknowledged: number; sent: number };
    moves.sent++;
    await send(`UPDATE ${this.table} SET id = -id, moves = moves + 1 WHERE serial_no = ${serial}`);
    moves.acknowledged++;
  }

  /** The first difference from the whole table, read while nothing writes it. */
  differenceIn(rows: readonly ReturnedRow[]): string | undefined {
    const { possibly, certainly } = this.removedFrom;
    const unseen = new Map([...this.moves].filter(([serial]) => serial < certainly));
    for (const row of rows) {
      const [serial = 0, found = 0] = row.map(Number);
      const moves = unseen.get(serial);
      if (moves === undefined) return `an extra row (${row})`;
      const expected = rowOf(serial, Math.min(moves.sent, Math.max(moves.acknowledged, found)));
      if (`${row}` !== `${expected}`) return `(${row}) instead of (${expected})`;
      unseen.delete(serial);
    }
    const lost = [...unseen.keys()].find((serial) => serial < possibly);
    return lost === undefined ? undefined : `no row with serial_no = ${lost}`;
  }
}
