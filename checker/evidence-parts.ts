/** Parts of evidence that several checks build. */
import type {
  DifferingRow,
  DifferingRows,
  Evidence,
  InvolvedTransaction,
} from '../rules/evidence.ts';
import type { Op } from './history.ts';

/** Differing rows that evidence shows. */
const ROWS_SHOWN = 8;

/** A wrong result as a client sees it. A defect in any component could have produced it. */
export function symptom(expected: string, observed: string): Evidence {
  return { kind: 'symptom', component: 'unknown', expected, observed };
}

/** An operation of the history as a transaction of a violation. */
export function involved(
  op: Pick<Op, 'f' | 'index' | 'startTs'>,
  role: string,
): InvolvedTransaction {
  const { f, index, startTs } = op;
  return { name: `${f} #${index}`, role, op: index, ...(startTs !== undefined && { startTs }) };
}

type Row = readonly string[];

/**
 * The rows that are in only one of two results. A single row on each side is one row that changed.
 * If the results differ only in their order, these are the positions at which they do.
 */
export function differingRows(
  table: Pick<DifferingRows, 'title' | 'columns'>,
  expected: readonly Row[],
  observed: readonly Row[],
): DifferingRows {
  const [missing, extra] = [without(expected, observed), without(observed, expected)];
  let rows: DifferingRow[];
  if (missing.length + extra.length === 0) rows = changedRows(expected, observed);
  else if (missing.length === 1 && extra.length === 1) rows = changedRows(missing, extra);
  else {
    // Leaves room for some of each kind.
    const room = Math.max(ROWS_SHOWN / 2, ROWS_SHOWN - extra.length);
    const sample = [
      ...missing.slice(0, room).map((row) => ({ expected: row })),
      ...extra.slice(0, ROWS_SHOWN).map((row) => ({ observed: row })),
    ];
    return { ...table, rows: sample.slice(0, ROWS_SHOWN), total: missing.length + extra.length };
  }
  return { ...table, rows: rows.slice(0, ROWS_SHOWN), total: rows.length };
}

function changedRows(expected: readonly Row[], observed: readonly Row[]): DifferingRow[] {
  return expected
    .map((row, at) => ({ expected: row, observed: observed[at] ?? [] }))
    .filter((pair) => JSON.stringify(pair.expected) !== JSON.stringify(pair.observed));
}

/** The difference of two multisets. */
export function without(rows: readonly Row[], others: readonly Row[]): Row[] {
  const counts = new Map<string, number>();
  for (const row of others) {
    const text = JSON.stringify(row);
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  return rows.filter((row) => {
    const text = JSON.stringify(row);
    const left = counts.get(text) ?? 0;
    counts.set(text, left - 1);
    return left <= 0;
  });
}
