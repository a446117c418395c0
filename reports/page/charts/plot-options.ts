/** Translates a chart into uPlot's options. uPlot only draws: `TimeArea` handles the pointer. */
import uPlot from 'uplot';
import { faultStrip } from '../../drawing/fault-strip.ts';
import { tickLabels, ticksUs } from '../../drawing/lanes.ts';
import type { Backdrop } from '../../drawing/page-data.ts';
import { colour } from '../parts/theme.ts';
import { GUTTER, RIGHT_EDGE, TICK_GAP } from '../time/time-area.tsx';
import {
  CHART_HEIGHT,
  type ChartLine,
  type ChartMarks,
  type ChartSpec,
  FORMATTERS,
} from './chart-spec.ts';

/** Below this many points each one is drawn as a dot, because a line would suggest missing data. */
const DOT_LIMIT = 240;

const DASH = [5, 4];

/** @param width of the area between the margins, in pixels */
export function plotOptions(spec: ChartSpec, report: Backdrop, width: number): uPlot.Options {
  const linear: uPlot.Scale = { range: (_u, _min, max) => [0, topOf(spec, max) * 1.12] };
  return {
    width: GUTTER + width + RIGHT_EDGE,
    height: spec.height ?? CHART_HEIGHT,
    padding: [8, RIGHT_EDGE, 0, 0],
    scales: {
      x: { time: false, auto: false },
      y: spec.kind === 'latency' ? { distr: 3, log: 10 } : linear,
    },
    axes: [timeAxis(width), valueAxis(spec.kind)],
    series: [{}, ...spec.lines.map((line) => toSeries(line, spec))],
    legend: { show: false },
    cursor: { show: false },
    hooks: {
      drawClear: [(u) => drawFaults(u, report, spec.hasFaultBands === true)],
      draw: [
        (u) => prolongLines(u, spec),
        (u) => drawMarks(u, spec.marks ?? []),
        (u) => drawViolation(u, report),
      ],
    },
  };
}

/** The top of the scale for values up to `most`. */
function topOf({ marks = [], reach = 0, limit = Infinity }: ChartSpec, most: number): number {
  const points = marks.flatMap((kind) => kind.points);
  const highest = points.reduce((top, { value }) => Math.max(top, value), most);
  return Math.max(Math.min(highest, limit), reach, 0.9);
}

function toSeries(line: ChartLine, { kind, stepped }: ChartSpec): uPlot.Series {
  const steps = stepped ? uPlot.paths.stepped?.({ align: 1 }) : undefined;
  const measured = line.values.filter((value) => value !== null).length;
  return {
    stroke: colour(line.colour),
    width: 1.25,
    ...(line.dashed === true && { dash: DASH }),
    ...(line.filled === true && { fill: colour('--lead') }),
    ...(steps && { paths: steps }),
    points: { show: kind === 'latency' && measured <= DOT_LIMIT, size: 4 },
  };
}

function axisLook(): Partial<uPlot.Axis> {
  return {
    stroke: colour('--soft'),
    font: '11.5px system-ui, sans-serif',
    grid: { stroke: colour('--grid'), width: 1 },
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
  const values: uPlot.Axis.Values = (_u, splits) => splits.map(FORMATTERS[kind]);
  if (kind === 'count' || kind === 'percent') return { ...axis, values };
  if (kind === 'bytes') {
    const incrs = Array.from({ length: 40 }, (_, power) => 2 ** power);
    return { ...axis, incrs, values };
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
const STRIP = 3;

/** Marks active faults with a strip along the top, and optionally with a band below it. */
function drawFaults(u: uPlot, report: Backdrop, hasBands: boolean): void {
  const { left, top, width, height } = u.bbox;
  const [strip, band] = [colour('--fault'), colour('--fault-fill')];
  u.ctx.save();
  for (const { fromUs, untilUs } of faultStrip(report.faults)) {
    const from = Math.max(left, u.valToPos(fromUs, 'x', true));
    const to = Math.min(left + width, u.valToPos(untilUs, 'x', true));
    if (to <= from) continue;
    u.ctx.fillStyle = band;
    if (hasBands) u.ctx.fillRect(from, top, to - from, height);
    u.ctx.fillStyle = strip;
    u.ctx.fillRect(from, top, to - from, STRIP * devicePixelRatio);
  }
  u.ctx.restore();
}

/** uPlot ends a line at its last point. */
function prolongLines(u: uPlot, { lines, atUs }: ChartSpec): void {
  const { left, width } = u.bbox;
  const from = Math.max(left, u.valToPos(atUs.at(-1) ?? 0, 'x', true));
  for (const line of lines) {
    const value = line.values.at(-1) ?? null;
    if (line.lasts !== true || value === null || from >= left + width) continue;
    const y = u.valToPos(value, 'y', true);
    u.ctx.save();
    u.ctx.strokeStyle = colour(line.colour);
    u.ctx.lineWidth = devicePixelRatio;
    u.ctx.setLineDash(line.dashed === true ? DASH : []);
    u.ctx.stroke(new Path2D(`M${from} ${y}H${left + width}`));
    u.ctx.restore();
  }
}

/** Above this many visible marks of a kind, they are drawn smaller. */
const CROWDED = 80;

/** A mark above the limit of the scale is drawn at its top. */
function drawMarks(u: uPlot, marks: readonly ChartMarks[]): void {
  const { left, width } = u.bbox;
  const [fromUs, toUs] = [u.posToVal(left, 'x', true), u.posToVal(left + width, 'x', true)];
  const isVisible = ({ atUs }: { atUs: number }): boolean => atUs >= fromUs && atUs <= toUs;
  const highest = u.bbox.top + 3 * STRIP * devicePixelRatio;
  u.ctx.save();
  u.ctx.textAlign = 'center';
  u.ctx.textBaseline = 'middle';
  for (const kind of marks) {
    const points = kind.points.filter(isVisible);
    const size = (points.length > CROWDED ? 8 : 12) * (kind.isLarge === true ? 1.6 : 1);
    u.ctx.font = `bold ${size * devicePixelRatio}px system-ui, sans-serif`;
    u.ctx.fillStyle = colour(kind.colour);
    for (const { atUs, value } of points) {
      const y = Math.max(u.valToPos(value, 'y', true), highest);
      u.ctx.fillText(kind.symbol, u.valToPos(atUs, 'x', true), y);
    }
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
