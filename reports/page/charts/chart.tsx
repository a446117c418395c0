import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import type { TimeWindow } from '../../drawing/downsample.ts';
import { tickLabels, ticksUs } from '../../drawing/lanes.ts';
import type { Backdrop } from '../../page-data.ts';
import { mergedFaults } from '../../text/plan-outcome.ts';
import { clock, span } from '../../virtual-time.ts';
import { bytes } from '../../wording.ts';
import {
  colour,
  GUTTER,
  IS_DARK,
  RIGHT_EDGE,
  TICK_GAP,
  useShared,
  useWidth,
  type View,
} from './view.tsx';

/** One line of a chart; null where there is nothing to draw. */
export interface ChartLine {
  readonly name: string;
  /** Custom property of the style sheet that holds its colour. */
  readonly colour: string;
  readonly values: readonly (number | null)[];
  /** A bound rather than a measurement. */
  readonly dashed?: boolean;
}

/** An event, drawn as a dot. */
export interface ChartMark {
  readonly atUs: number;
  readonly value: number;
  readonly colour: string;
}

/**
 * Content of a chart. `rate` counts per second from 0; `latency` is in µs on a logarithmic scale;
 * `bytes` begin at 0.
 */
export interface ChartSpec {
  readonly name: string;
  readonly kind: 'rate' | 'latency' | 'bytes';
  readonly atUs: readonly number[];
  /** Whether each value applies until the next one, as the count of a bucket does. */
  readonly stepped: boolean;
  readonly lines: readonly ChartLine[];
  /** Drawn over the lines. */
  readonly marks?: readonly ChartMark[];
  /** Minimum top of the scale, so that adjacent charts can be compared. */
  readonly reach?: number;
  /** Maximum top of the scale, which clips irrelevant peaks. */
  readonly limit?: number;
}

interface ChartProps {
  readonly spec: ChartSpec;
  readonly report: Backdrop;
  readonly view: View;
}

const FORMATTERS: Readonly<Record<ChartSpec['kind'], (value: number) => string>> = {
  rate: String,
  latency: span,
  bytes,
};

const HEIGHT = 170;
/** Below this many points each one is drawn as a dot, because a line would suggest missing data. */
const DOT_LIMIT = 240;

/** A chart that is tied to the page's shared view. */
export function Chart(props: ChartProps): JSX.Element {
  const { spec, report, view } = props;
  const box = useRef<HTMLDivElement>(null);
  const legend = useRef<HTMLDivElement>(null);
  const width = useWidth(box);
  const isDark = useShared(IS_DARK);
  useEffect(() => {
    if (box.current === null || legend.current === null || width === 0) return undefined;
    const data = [spec.atUs, ...spec.lines.map((line) => line.values)] as uPlot.AlignedData;
    const plot = new uPlot(options(props, width, legend.current), data, box.current);
    const show = ({ fromUs, toUs }: TimeWindow) => plot.setScale('x', { min: fromUs, max: toUs });
    const stopRange = view.range.listen(show);
    // Follows the shared cursor without firing the hook, which would notify the view again.
    const stopCursor = view.cursorUs.listen((us) =>
      plot.setCursor({ left: us === undefined ? -10 : plot.valToPos(us, 'x'), top: -10 }, false),
    );
    show(view.range.value);
    plot.over.addEventListener('dblclick', () => view.show(view.whole));
    plot.over.addEventListener('mouseleave', () => view.cursorUs.set(undefined));
    return () => {
      stopRange();
      stopCursor();
      plot.destroy();
    };
  }, [spec, report, view, isDark, width]);
  return (
    <div class="chart">
      <div class="name">
        {spec.name}
        <div ref={legend} />
      </div>
      <div ref={box} />
    </div>
  );
}

function options(
  { spec, report, view }: ChartProps,
  width: number,
  legend: Element,
): uPlot.Options {
  const { fromUs, toUs } = view.range.value;
  const linear: uPlot.Scale = { range: (_u, _min, max) => [0, topOf(spec, max) * 1.05] };
  const takeCursor = (u: uPlot): void => {
    const { left = -1 } = u.cursor;
    if (left >= 0) view.cursorUs.set(u.posToVal(left, 'x'));
  };
  return {
    width,
    height: HEIGHT,
    padding: [8, RIGHT_EDGE, 0, 0],
    scales: {
      x: { time: false, auto: false, min: fromUs, max: toUs },
      y: spec.kind === 'latency' ? { distr: 3, log: 10 } : linear,
    },
    axes: [timeAxis(width - GUTTER - RIGHT_EDGE), valueAxis(spec.kind)],
    series: [
      { label: 'at', value: (_u, at) => (at === null ? '–' : clock(at)) },
      ...spec.lines.map((line) => toSeries(line, spec)),
    ],
    legend: { mount: (_u, table) => legend.append(table) },
    cursor: { y: false, drag: { x: true, y: false, setScale: false } },
    hooks: {
      drawClear: [(u) => drawFaults(u, report)],
      draw: [(u) => drawMarks(u, spec.marks ?? []), (u) => drawViolation(u, report)],
      setSelect: [(u) => takeSelection(u, view)],
      setCursor: [takeCursor],
    },
  };
}

/** The top of the scale for values up to `most`. */
function topOf({ marks = [], reach = 0, limit }: ChartSpec, most: number): number {
  const highest = marks.reduce((top, { value }) => Math.max(top, value), reach);
  return Math.max(Math.min(most, limit ?? most), highest, 0.95);
}

function toSeries(line: ChartLine, { kind, stepped }: ChartSpec): uPlot.Series {
  const steps = stepped ? uPlot.paths.stepped?.({ align: 1 }) : undefined;
  const measured = line.values.filter((value) => value !== null).length;
  return {
    label: line.name,
    stroke: colour(line.colour),
    width: 1.25,
    ...(line.dashed === true ? { dash: [5, 4] } : {}),
    ...(steps === undefined ? {} : { paths: steps }),
    points: { show: !stepped && measured <= DOT_LIMIT, size: 5 },
    value: (_u, value) => (value === null ? '–' : FORMATTERS[kind](value)),
  };
}

function axisLook(): Partial<uPlot.Axis> {
  return {
    stroke: colour('--soft'),
    font: '11.5px system-ui, sans-serif',
    grid: { stroke: colour('--line'), width: 1 },
    ticks: { stroke: colour('--line'), width: 1, size: 4 },
  };
}

function timeAxis(width: number): uPlot.Axis {
  return {
    ...axisLook(),
    size: 28,
    splits: (_u, _axis, fromUs, toUs) => ticksUs({ fromUs, toUs, width }, TICK_GAP),
    values: (_u, splits) => tickLabels(splits),
  };
}

function valueAxis(kind: ChartSpec['kind']): uPlot.Axis {
  const axis = { ...axisLook(), size: GUTTER };
  if (kind === 'rate') return axis;
  if (kind === 'bytes') {
    const incrs = Array.from({ length: 40 }, (_, power) => 2 ** power);
    return { ...axis, incrs, values: (_u, splits) => splits.map(bytes) };
  }
  return {
    ...axis,
    filter: decades,
    grid: { ...axis.grid, filter: decades },
    ticks: { ...axis.ticks, filter: decades },
    values: (_u, splits) => splits.map((value) => (value === null ? '' : decade(value))),
  };
}

/** Keeps only the ticks at powers of ten; the others clutter a logarithmic axis. */
function decades(_u: uPlot, splits: number[]): (number | null)[] {
  const isWhole = (value: number): boolean =>
    Number.isInteger(Math.round(Math.log10(value) * 1e6) / 1e6);
  return splits.map((value) => (isWhole(value) ? value : null));
}

/** A power of ten of µs in one unit: `10 ms`, `1000 s`. */
function decade(us: number): string {
  if (us < 1e3) return `${us} µs`;
  return us < 1e6 ? `${us / 1e3} ms` : `${us / 1e6} s`;
}

/** Height of the strip that marks active faults, in pixels. */
const STRIP = 5;

/** Marks active faults with a strip along the top; full-height bands would hide the lines. */
function drawFaults(u: uPlot, report: Backdrop): void {
  const { left, top, width } = u.bbox;
  u.ctx.save();
  u.ctx.fillStyle = colour('--vermilion');
  u.ctx.globalAlpha = 0.5;
  for (const { fromUs, untilUs } of mergedFaults(report.faults)) {
    const from = Math.max(left, u.valToPos(fromUs, 'x', true));
    const to = Math.min(left + width, u.valToPos(untilUs, 'x', true));
    if (to > from) u.ctx.fillRect(from, top, to - from, STRIP * devicePixelRatio);
  }
  u.ctx.restore();
}

function drawMarks(u: uPlot, marks: readonly ChartMark[]): void {
  const { left, width } = u.bbox;
  const radius = 3 * devicePixelRatio;
  u.ctx.save();
  for (const mark of marks) {
    const x = u.valToPos(mark.atUs, 'x', true);
    if (x < left || x > left + width) continue;
    u.ctx.fillStyle = colour(mark.colour);
    u.ctx.beginPath();
    u.ctx.arc(x, u.valToPos(mark.value, 'y', true), radius, 0, 2 * Math.PI);
    u.ctx.fill();
  }
  u.ctx.restore();
}

/** Draws a vertical line at the first violation. */
function drawViolation(u: uPlot, report: Backdrop): void {
  if (report.firstViolation === undefined) return;
  const { left, top, width, height } = u.bbox;
  const x = u.valToPos(report.firstViolation.atUs, 'x', true);
  if (x < left || x > left + width) return;
  const thickness = 2 * devicePixelRatio;
  u.ctx.save();
  u.ctx.fillStyle = colour('--mark');
  u.ctx.fillRect(x - thickness / 2, top, thickness, height);
  u.ctx.restore();
}

/** Zooms all charts to the selected interval. */
function takeSelection(u: uPlot, view: View): void {
  const { left, width } = u.select;
  if (width <= 0) return;
  u.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
  view.show({ fromUs: u.posToVal(left, 'x'), toUs: u.posToVal(left + width, 'x') });
}
