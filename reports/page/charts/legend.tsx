import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { clock } from '../../../base/virtual-time.ts';
import { faultStrip } from '../../drawing/fault-strip.ts';
import type { Backdrop } from '../../drawing/page-data.ts';
import { useObserved } from '../parts/observable.ts';
import type { View } from '../time/view.ts';
import { type ChartSpec, FORMATTERS } from './chart-spec.ts';

interface LegendProps {
  readonly spec: ChartSpec;
  readonly view: View;
  readonly report: Backdrop;
}

/** The name of a chart, and its lines with their values under the pointer or at the cursor. */
export function Legend({ spec, view, report }: LegendProps): JSX.Element {
  const cursor = useObserved(view.cursor);
  const atUs = useObserved(view.hoverUs) ?? cursor?.atUs;
  const hasStrip = useMemo(() => faultStrip(report.faults).length > 0, [report]);
  const row = atUs === undefined ? -1 : rowAt(spec, atUs);
  const lines = spec.lines.map(({ name, colour, dashed, values }) => {
    const value = dashed === true ? undefined : values[row];
    return (
      <span key={name}>
        <i class={dashed === true ? 'dashed' : ''} style={{ color: `var(${colour})` }} />
        {name} {typeof value === 'number' && <b>{FORMATTERS[spec.kind](value)}</b>}
      </span>
    );
  });
  const marks = (spec.marks ?? []).map(({ name, colour, symbol }) => (
    <span key={name}>
      <svg viewBox="0 0 12 12" aria-hidden="true">
        <text x={6} y={10} text-anchor="middle" fill={`var(${colour})`}>
          {symbol}
        </text>
      </svg>
      {name}
    </span>
  ));
  return (
    <div class="legend">
      <div>
        <b>{spec.name}</b> {atUs !== undefined && `at ${clock(atUs)}`}
      </div>
      {lines}
      {marks}
      {hasStrip && (
        <span>
          <i class="faults" />
          faults
        </span>
      )}
    </div>
  );
}

/** The row that applies at a time: the last one before it, or between points the nearest. */
function rowAt({ atUs: times, stepped }: ChartSpec, atUs: number): number {
  const before = times.findLastIndex((us) => us <= atUs);
  const [earlier = -Infinity, later = Infinity] = [times[before], times[before + 1]];
  return stepped || atUs - earlier <= later - atUs ? before : before + 1;
}
