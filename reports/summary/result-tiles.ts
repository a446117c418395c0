/** The rows of a run or a soak, reduced to the tiles with which its page opens. */
import { count, counted } from '../../base/counted.ts';
import type { VerdictKind } from '../../checker/checker.ts';
import type { FaultCounters } from '../../checker/rows/faults.ts';
import type { MemoryCounters } from '../../checker/rows/memory.ts';
import { describeSums, type MoneyCounters } from '../../checker/rows/money.ts';
import type { RecoveryCounts } from '../../checker/rows/recovery.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import type { ResultCounters } from '../model/result-counters.ts';

export interface ResultTile {
  /** That of its row. */
  readonly name: string;
  readonly value: string;
  readonly verdict?: VerdictKind | undefined;
  readonly note: string;
}

interface TileCounters {
  readonly money?: MoneyCounters;
  readonly memory?: MemoryCounters;
  readonly faults?: FaultCounters;
  readonly recovery?: RecoveryCounts;
}

export interface TiledRows {
  readonly tiles: readonly ResultTile[];
  /** The lines of the rows that no tile states. */
  readonly remarks: readonly ResultRow[];
}

/** A tile has the verdict of its row. Only a valid one may have words of success. */
export function tileRows(rows: readonly ResultRow[], counters: ResultCounters = {}): TiledRows {
  const all = counters as TileCounters;
  const tiles = rows.flatMap((row) => tileOf(row, all) ?? []);
  const remarks = rows.flatMap(({ details: _, ...row }): ResultRow[] => {
    const { name, lines } = row;
    if (!tiles.some((tile) => tile.name === name)) return [row];
    return [{ name, lines: lines.slice(1) }];
  });
  return { tiles, remarks: remarks.filter(({ lines }) => lines.length > 0) };
}

function tileOf(row: ResultRow, counters: TileCounters): ResultTile | undefined {
  const { name, verdict, lines } = row;
  const [line = ''] = lines;
  const [value, note] = figuresOf(row, counters) ?? [];
  if (value === undefined) return undefined;
  if (verdict === 'invalid') return { name, verdict, value: 'Violated', note: value };
  if (verdict === 'unknown') return { name, verdict, value: 'Undecided', note: line };
  return { name, verdict, value, note: verdict === 'valid' ? (note ?? '') : besides(value, line) };
}

/** What a line says apart from the figure with which it may begin or end. */
function besides(value: string, line: string): string {
  if (line.endsWith(`; ${value}`)) return line.slice(0, -`; ${value}`.length);
  const rest = line.toLowerCase().startsWith(value.toLowerCase()) ? line.slice(value.length) : line;
  return rest.replace(/^; /, '');
}

function figuresOf(
  { name, verdict, lines: [line = ''] }: ResultRow,
  { money, memory, faults, recovery }: TileCounters,
): readonly [value: string, noteIfValid?: string] | undefined {
  if (name === 'workload') return [line];
  if (name === 'money' && money) {
    const { cancelled, panicked } = memory?.verification ?? {};
    const means = cancelled || panicked ? ', by the verification or by a scan' : '';
    return [counted(money.transfers, 'transfer'), describeSums(money.verifications) + means];
  }
  if (name === 'memory' && memory) {
    const { total, duringFaults } = memory.breaches;
    if (total === 0) return ['No quota breach'];
    const note = `all handled correctly; ${count(duringFaults)} during a fault`;
    return [counted(total, 'quota breach'), note];
  }
  if (name === 'faults' && faults)
    return [faults.effective === 0 ? 'None' : `${count(faults.effective)} injected`];
  if (name === 'recovery' && recovery) {
    const times = counted(recovery.recovered, 'time');
    return [
      verdict === 'valid' ? 'Recovered' : `${count(recovery.collapsed)} collapsed`,
      `throughput returned ${times} after the faults`,
    ];
  }
  return undefined;
}
