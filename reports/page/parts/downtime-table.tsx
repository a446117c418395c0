import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import { describeDowntime, describeFaultKind } from '../../../checker/recovery/downtime-words.ts';
import type { Downtime } from '../../../checker/recovery/summary.ts';
import { ScrollBox } from './scroll-box.tsx';
import { share } from './share.ts';
import { type Columns, Table } from './table.tsx';

export const DOWNTIME_HINT =
  'The longest that a client waited to be served after each fault. ' +
  'If faults overlapped, each of them is charged the whole wait.';

const COLUMNS: Columns<Downtime> = [
  ['fault', 'fault', ({ fault }) => describeFaultKind(fault)],
  ['typical', 'num tight', ({ typicalSeconds }) => describeDowntime(typicalSeconds)],
  ['worst', 'num tight', ({ worstSeconds }) => describeDowntime(worstSeconds)],
  ['faults', 'num', (row) => count(row.count)],
  ['of those, with another fault', 'num', ({ overlapped }) => count(overlapped)],
];

export function DowntimeTable({ rows }: { readonly rows: readonly Downtime[] }): JSX.Element {
  const longest = Math.max(...rows.map(({ worstSeconds }) => worstSeconds));
  const bar = (row: Downtime) => (
    <div class="bar" style={{ width: share(row.worstSeconds, longest) }} />
  );
  return (
    <ScrollBox label="Downtime by kind of fault">
      <Table class="stack labelled" columns={[...COLUMNS, ['', 'wide', bar]]} rows={rows} />
    </ScrollBox>
  );
}
