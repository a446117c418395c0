import type { JSX } from 'preact';
import type { TrackedBytes } from '../../model/memory-report.ts';
import { bytes } from '../../wording/wording.ts';
import { share } from '../parts/share.ts';
import { type Columns, Table } from '../parts/table.tsx';

/** The memory trackers at the peak, with one bar each. */
export function Trackers({ peak, isLeft }: { peak: TrackedBytes; isLeft: boolean }): JSX.Element {
  type Row = TrackedBytes & { readonly depth: number };
  const rowsOf = (tracker: TrackedBytes, depth: number): Row[] => [
    { ...tracker, depth },
    ...tracker.children.flatMap((child) => rowsOf(child, depth + 1)),
  ];
  const name = (row: Row) => <span style={{ paddingLeft: `${row.depth * 16}px` }}>{row.name}</span>;
  const columns: Columns<Row> = [
    [isLeft ? 'after it ended' : 'at the peak', 'tight', name],
    ['tracked', 'num tight', (row) => bytes(row.consumed)],
    [
      '',
      'wide',
      (row) => <div class="bar" style={{ width: share(row.consumed, peak.consumed) }} />,
    ],
  ];
  return <Table class="peak" columns={columns} rows={rowsOf(peak, 0)} />;
}
