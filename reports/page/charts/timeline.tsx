import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import {
  type Band,
  layBands,
  tickLabels,
  ticksUs,
  usAt,
  type Viewport,
  xOf,
} from '../../drawing/lanes.ts';
import type { Lane, LaneSpan } from '../../drawing/timeline-lanes.ts';
import { clock, clockMs } from '../../virtual-time.ts';
import { FullWidth, GUTTER, RIGHT_EDGE, TICK_GAP, useShared, type View } from './view.tsx';

/** Top of the vertical lines, below the numbers of the axis. */
const LINE_TOP = 14;
/** Half the width kept free for the time under the pointer. */
const HALF_LABEL = 34;

interface LineProps {
  readonly viewport: Viewport;
  /** Height of the whole drawing in pixels. */
  readonly height: number;
}

/** The time axis along the top, with a grid line through all lanes at each tick. */
function TimeAxis({ viewport, height }: LineProps): JSX.Element {
  const marks = ticksUs(viewport, TICK_GAP);
  const labels = tickLabels(marks);
  return (
    <g>
      {marks.map((at, i) => (
        <g key={at} transform={`translate(${xOf(viewport, at)},0)`}>
          <line y1={LINE_TOP} y2={height} stroke="var(--line)" />
          <text class="soft" y={11} text-anchor="middle">
            {labels[i]}
          </text>
        </g>
      ))}
    </g>
  );
}

/** A labelled line at the first violation. */
function ViolationLine(props: LineProps & { atUs: number }): JSX.Element | null {
  const { viewport, height, atUs } = props;
  const x = xOf(viewport, atUs);
  if (x < 0 || x > viewport.width) return null;
  const rightHalf = x > viewport.width / 2;
  return (
    <g class="violation">
      <line x1={x} x2={x} y1={LINE_TOP} y2={height} stroke="var(--mark)" stroke-width={2} />
      <text x={rightHalf ? x - 6 : x + 6} y={29} text-anchor={rightHalf ? 'end' : 'start'}>
        first violation {clockMs(atUs)}
      </text>
    </g>
  );
}

/** A line at the time under the pointer, in whichever chart the pointer is. */
function CursorLine({ view, viewport, height }: LineProps & { view: View }): JSX.Element | null {
  const cursor = useShared(view.cursorUs);
  if (cursor === undefined) return null;
  const x = xOf(viewport, cursor);
  if (x < 0 || x > viewport.width) return null;
  const textX = Math.min(Math.max(x, HALF_LABEL), viewport.width - HALF_LABEL);
  return (
    <g pointer-events="none">
      <line x1={x} x2={x} y1={LINE_TOP} y2={height} stroke="var(--cursor)" />
      <rect x={textX - HALF_LABEL} width={2 * HALF_LABEL} height={LINE_TOP} fill="var(--paper)" />
      <text x={textX} y={11} text-anchor="middle">
        {clock(cursor)}
      </text>
    </g>
  );
}

/** Height of one row of bands, in pixels. */
const ROW_HEIGHT = 19;
/** Mean width of a character of the labels, in pixels; an estimate is enough to avoid overlaps. */
const CHAR_WIDTH = 6.2;

/** Characters of a name that fit beside its lane. */
const NAME_CHARS = 13;

/** One lane: its name, a bar if it is a node's, and its bands. */
function laneRow({ name, isNode }: Lane, bands: Band<LaneSpan>[], y: number, width: number) {
  return (
    <g transform={`translate(0,${y})`}>
      <text class="soft" x={-10} y={13} text-anchor="end">
        <title>{name}</title>
        {name.length > NAME_CHARS ? `…${name.slice(1 - NAME_CHARS)}` : name}
      </text>
      {isNode && <rect y={7} width={width} height={5} fill="var(--node)" />}
      {bands.map(bandShape)}
    </g>
  );
}

const FAULTY = ['var(--band)', 'var(--vermilion)'] as const;
/** Fill and stroke colours of a band. */
const LOOKS: Readonly<Record<LaneSpan['look'], readonly [fill: string, stroke: string]>> = {
  down: FAULTY,
  fault: FAULTY,
  missed: FAULTY,
  leads: ['var(--lead)', 'var(--blue)'],
  silent: ['var(--raised)', 'var(--vermilion)'],
  plain: ['var(--raised)', 'var(--soft)'],
};

function bandShape({ span, x, width, labelX, row }: Band<LaneSpan>): JSX.Element {
  const y = row * ROW_HEIGHT + 2;
  const [fill, stroke] = LOOKS[span.look];
  const paint = { fill, stroke, 'stroke-dasharray': span.look === 'missed' ? '3 2' : undefined };
  return (
    <g>
      <title>{span.hint}</title>
      {span.look === 'down' && <rect x={x} width={width} y={y} height={15} fill="var(--paper)" />}
      <rect x={x} width={width} y={y + 0.5} height={14} {...paint} />
      {labelX !== undefined && (
        <text class={labelX > x + width ? 'outside' : ''} x={labelX} y={y + 11.5}>
          {span.label}
        </text>
      )}
    </g>
  );
}

/** A drag shorter than this many pixels is treated as a click. */
const MIN_DRAG = 4;

/** Zoom by dragging over the timeline: the same gesture as in the charts below it. */
function useZoomDrag(view: View, viewport: Viewport) {
  const [drag, setDrag] = useState<{ from: number; to: number }>();
  const selection = drag && {
    x: Math.min(drag.from, drag.to),
    width: Math.abs(drag.to - drag.from),
  };
  /** The x coordinate of the pointer, clamped to the drawing area. */
  const place = (event: PointerEvent): number => {
    const { left } = (event.currentTarget as SVGSVGElement).getBoundingClientRect();
    return Math.min(Math.max(event.clientX - left - GUTTER, 0), viewport.width);
  };
  const handlers = {
    onPointerDown: (event: PointerEvent) => setDrag({ from: place(event), to: place(event) }),
    onPointerMove(event: PointerEvent) {
      view.cursorUs.set(usAt(viewport, place(event)));
      if (drag !== undefined) setDrag({ ...drag, to: place(event) });
    },
    onPointerUp() {
      setDrag(undefined);
      if (selection === undefined || selection.width < MIN_DRAG) return;
      const { x, width } = selection;
      view.show({ fromUs: usAt(viewport, x), toUs: usAt(viewport, x + width) });
    },
    onPointerLeave: () => view.cursorUs.set(undefined),
    onDblClick: () => view.show(view.whole),
  };
  return { selection, handlers };
}

/** Height of the axis, in pixels, and of the line below it that names the first violation. */
const AXIS_HEIGHT = 20;
const FLAG_HEIGHT = 16;

interface TimelineProps {
  readonly view: View;
  readonly lanes: readonly Lane[];
  /** Description for screen readers. */
  readonly label: string;
  readonly violationUs?: number | undefined;
}

/** Full-width lanes over a time range. */
export function Timeline(props: TimelineProps): JSX.Element {
  return <FullWidth draw={(width) => <Drawing {...props} width={width} />} />;
}

function Drawing(props: TimelineProps & { width: number }): JSX.Element {
  const { view, lanes, label, violationUs, width } = props;
  const viewport: Viewport = { ...useShared(view.range), width };
  const { selection, handlers } = useZoomDrag(view, viewport);
  let height = AXIS_HEIGHT + (violationUs === undefined ? 0 : FLAG_HEIGHT);
  const rows = lanes.map((lane) => {
    const bands = layBands(lane.spans, viewport, CHAR_WIDTH);
    const y = height;
    height += ROW_HEIGHT * Math.max(1, ...bands.map((band) => band.row + 1));
    return laneRow(lane, bands, y, width);
  });
  height += 4;
  const lines = { viewport, height };
  const outerWidth = GUTTER + width + RIGHT_EDGE;
  return (
    <svg {...handlers} width={outerWidth} height={height} role="img" aria-label={label}>
      <g transform={`translate(${GUTTER},0)`}>
        <rect width={width} height={height} fill="transparent" />
        <TimeAxis {...lines} />
        {rows}
        {violationUs !== undefined && <ViolationLine {...lines} atUs={violationUs} />}
        {selection !== undefined && <rect {...selection} height={height} fill="var(--band)" />}
        <CursorLine {...lines} view={view} />
      </g>
    </svg>
  );
}
