import type { ComponentChildren, JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { clock, clockMs } from '../../../base/virtual-time.ts';
import { faultStrip } from '../../drawing/fault-strip.ts';
import type { Backdrop } from '../../drawing/page-data.ts';
import { CopyButton } from '../parts/copy-button.tsx';
import { useObserved } from '../parts/observable.ts';
import { share } from '../parts/share.ts';
import { linkTo } from './address.ts';
import type { View } from './view.ts';

interface TimeBarProps {
  readonly view: View;
  readonly report: Backdrop;
  /** Throughput over the run, as a background. */
  readonly load: { readonly atUs: readonly number[]; readonly rates: readonly number[] };
  /** Further buttons. */
  readonly children?: ComponentChildren;
}

/** Steps of the slider's keys, as fractions of the visible range. */
const STEPS: Readonly<Record<string, number>> = {
  ArrowLeft: -0.01,
  ArrowDown: -0.01,
  ArrowRight: 0.01,
  ArrowUp: 0.01,
  PageDown: -0.1,
  PageUp: 0.1,
  Home: -Infinity,
  End: Infinity,
};

/** The whole run as a slider for the time cursor. It stays visible in every tab. */
export function TimeBar({ view, report, load, children }: TimeBarProps): JSX.Element {
  const atUs = useObserved(view.cursor)?.atUs;
  const range = useObserved(view.range);
  const { toUs } = view.whole;
  const background = useMemo(() => backgroundOf({ view, report, load }), [view]);
  const drag = (event: PointerEvent): void => {
    if (event.buttons !== 1) return;
    const track = event.currentTarget as HTMLElement;
    const { left, width } = track.getBoundingClientRect();
    track.setPointerCapture(event.pointerId);
    view.moveTo(((event.clientX - left) / width) * toUs);
  };
  const step = (event: KeyboardEvent): void => {
    if (STEPS[event.key] === undefined) return;
    event.preventDefault();
    view.moveBy(STEPS[event.key] ?? 0);
  };
  const zoomed = { left: share(range.fromUs, toUs), width: share(range.toUs - range.fromUs, toUs) };
  return (
    <div class="time-bar">
      <div
        class="track"
        role="slider"
        tabIndex={0}
        aria-label="Time cursor"
        aria-valuemin={0}
        aria-valuemax={toUs}
        aria-valuenow={atUs ?? 0}
        aria-valuetext={clockMs(atUs ?? 0)}
        onPointerDown={drag}
        onPointerMove={drag}
        onKeyDown={step}
      >
        {background}
        {range.toUs - range.fromUs < toUs && <div class="zoomed" style={zoomed} />}
        {atUs !== undefined && <div class="cursor-line" style={{ left: share(atUs, toUs) }} />}
      </div>
      <b id="cursor">{atUs === undefined ? `to ${clock(toUs)}` : clockMs(atUs)}</b>
      {children}
      <CopyButton label="Copy link" text={() => linkTo(view)} />
    </div>
  );
}

/** Size of the background in its own units; it is stretched over the track. */
const [COLUMNS, HEIGHT] = [240, 10];

function backgroundOf({ view, report, load }: TimeBarProps): JSX.Element {
  const x = (us: number): number => (us / view.whole.toUs) * COLUMNS;
  const peaks = new Map<number, number>();
  load.atUs.forEach((us, i) => {
    const column = Math.floor(x(us));
    peaks.set(column, Math.max(peaks.get(column) ?? 0, load.rates[i] ?? 0));
  });
  const most = Math.max(...peaks.values(), Number.MIN_VALUE);
  // The root keeps the usual load visible beside the bursts that follow an outage.
  const steps = [...peaks].map(
    ([column, rate]) => `H${column}V${HEIGHT * (1 - 0.7 * Math.sqrt(rate / most))}`,
  );
  const faults = faultStrip(report.faults).map(
    ({ fromUs, untilUs }) => `M${x(fromUs)} 0H${x(untilUs)}v1.8H${x(fromUs)}z`,
  );
  const failureUs = report.firstViolation?.atUs;
  return (
    <svg viewBox={`0 0 ${COLUMNS} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
      <path class="load" d={`M0 ${HEIGHT}${steps.join('')}H${COLUMNS}V${HEIGHT}z`} />
      <path class="faults" d={faults.join('')} />
      {failureUs !== undefined && <path class="failure" d={`M${x(failureUs)} 0V${HEIGHT}`} />}
    </svg>
  );
}
