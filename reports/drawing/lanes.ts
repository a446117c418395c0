import { clock, clockMs } from '../../base/virtual-time.ts';
import type { TimeWindow } from './downsample.ts';

/**
 * Computes the layout of the timeline: the position, width and row of each band. Nothing is drawn
 * here, so the layout can be tested without a browser.
 */

/** A labelled interval of virtual time; `untilUs` is Infinity if it never ended. */
export interface Span {
  readonly fromUs: number;
  readonly untilUs: number;
  readonly label: string;
}

/** The part of the run that is shown, and its width. */
export interface Viewport extends TimeWindow {
  /** Width of the drawing area in pixels. */
  readonly width: number;
}

/**
 * A span in pixels. `row` counts from 0 at the top; `cut*` mean that it extends beyond the view.
 */
export interface Band<S extends Span = Span> {
  readonly x: number;
  readonly width: number;
  readonly row: number;
  readonly cutLeft: boolean;
  readonly cutRight: boolean;
  /** Position of the label: inside the band, or else right after it; absent if neither fits. */
  readonly labelX?: number;
  readonly span: S;
}

/** Minimum width in pixels, so that short faults stay visible. */
const MIN_BAND_WIDTH = 2;

/** The x coordinate of a time, in pixels from the left edge of the drawing area; not clipped. */
export function xOf(view: Viewport, us: number): number {
  const length = view.toUs - view.fromUs;
  return length <= 0 ? 0 : ((us - view.fromUs) / length) * view.width;
}

/** The time at an x coordinate: the inverse of `xOf`. */
export function usAt(view: Viewport, x: number): number {
  return view.width <= 0 ? view.fromUs : view.fromUs + (x / view.width) * (view.toUs - view.fromUs);
}

/**
 * Lays out the spans that overlap the view, clipped and ordered by start. Overlapping spans get
 * separate rows. A label that does not fit (at `charWidth` pixels per character) is omitted rather
 * than given a row, which keeps lanes compact.
 */
export function layBands<S extends Span>(
  spans: readonly S[],
  view: Viewport,
  charWidth: number,
): Band<S>[] {
  const shown = spans
    .filter((span) => span.untilUs >= view.fromUs && span.fromUs <= view.toUs)
    .sort((a, b) => a.fromUs - b.fromUs || a.untilUs - b.untilUs);
  const rowEndsUs: number[] = [];
  const placed = shown.map((span) => {
    const free = rowEndsUs.findIndex((endUs) => endUs <= span.fromUs);
    const row = free < 0 ? rowEndsUs.length : free;
    rowEndsUs[row] = span.untilUs;
    return { ...clip(span, view), row, span };
  });
  return placed.map((band, i) => {
    const next = placed.find((other, k) => k > i && other.row === band.row);
    const labelX = labelPlace(band, band.span.label.length * charWidth, next?.x ?? view.width);
    return labelX === undefined ? band : { ...band, labelX };
  });
}

const LABEL_PADDING = 4;

function labelPlace({ x, width }: Band, labelWidth: number, endX: number): number | undefined {
  const needed = labelWidth + 2 * LABEL_PADDING;
  if (needed <= width) return x + LABEL_PADDING;
  return x + width + needed <= endX ? x + width + LABEL_PADDING : undefined;
}

function clip(span: Span, view: Viewport): Pick<Band, 'x' | 'width' | 'cutLeft' | 'cutRight'> {
  const cutLeft = span.fromUs < view.fromUs;
  const cutRight = span.untilUs > view.toUs;
  const left = cutLeft ? 0 : xOf(view, span.fromUs);
  const right = cutRight ? view.width : xOf(view, span.untilUs);
  const width = Math.max(right - left, MIN_BAND_WIDTH);
  return { x: Math.min(left, view.width - width), width, cutLeft, cutRight };
}

/**
 * The smallest round tick interval, in µs, that leaves at least `minGap` pixels between ticks.
 * Intervals are clock units (15 s, 5 min, 1 h), not powers of ten.
 */
export function tickStepUs(view: Viewport, minGap: number): number {
  const perPixel = (view.toUs - view.fromUs) / Math.max(1, view.width);
  const wanted = perPixel * minGap;
  return TICK_STEPS_US.find((step) => step >= wanted) ?? (TICK_STEPS_US.at(-1) as number);
}

/** The times of the ticks inside the view: multiples of `tickStepUs`. */
export function ticksUs(view: Viewport, minGap: number): number[] {
  const step = tickStepUs(view, minGap);
  const marks: number[] = [];
  for (let at = Math.ceil(view.fromUs / step) * step; at <= view.toUs; at += step) marks.push(at);
  return marks;
}

/** Labels for ticks, with milliseconds if the ticks are less than a second apart. */
export function tickLabels(marks: readonly number[]): string[] {
  const [first = 0, second = Number.POSITIVE_INFINITY] = marks;
  return marks.map(second - first < 1_000_000 ? clockMs : clock);
}

const SECONDS = [
  1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10800, 21600, 86400,
];
const TICK_STEPS_US: readonly number[] = [
  1000,
  2000,
  5000,
  10_000,
  20_000,
  50_000,
  100_000,
  200_000,
  500_000,
  ...SECONDS.map((s) => s * 1_000_000),
];
