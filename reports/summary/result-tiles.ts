/** The rows of a run or a soak, arranged as the tiles with which its page opens. */

import type { ResultRow } from '../../checker/rows/run-check.ts';
import type { VerdictKind } from '../../rules/verdict.ts';

export interface ResultTile {
  /** That of its row. */
  readonly name: string;
  /** The first clause of its row. */
  readonly value: string;
  readonly verdict?: VerdictKind | undefined;
  /** The rest of its row. */
  readonly note: string;
}

export interface TiledRows {
  readonly tiles: readonly ResultTile[];
  /** The other rows, without their details. */
  readonly remarks: readonly ResultRow[];
}

const TILED = ['money', 'workload', 'memory', 'faults', 'recovery'];

/** A tile has the very words of its row, so the page and the terminal cannot disagree. */
export function tileRows(rows: readonly ResultRow[]): TiledRows {
  const shown = rows.filter(({ lines }) => lines.length > 0).map(({ details: _, ...row }) => row);
  return {
    tiles: shown.filter(({ name }) => TILED.includes(name)).map(tileOf),
    remarks: shown.filter(({ name }) => !TILED.includes(name)),
  };
}

function tileOf({ name, verdict, lines }: ResultRow): ResultTile {
  const [value = '', ...others] = lines.flatMap((line) => line.split('; '));
  return { name, verdict, value, note: others.join('; ') };
}
