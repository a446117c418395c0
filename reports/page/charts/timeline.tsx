import type { JSX } from 'preact';
import { clockMs } from '../../../base/virtual-time.ts';
import {
  type Band,
  layBands,
  tickLabels,
  ticksUs,
  type Viewport,
  xOf,
} from '../../drawing/lanes.ts';
import type { Lane, LaneSpan } from '../../drawing/timeline-lanes.ts';
import { GUTTER, RIGHT_EDGE, TICK_GAP, TimeArea } from '../time/time-area.tsx';
import type { View } from '../time/view.ts';

/** Top of the vertical lines, below the numbers of the axis. */
const LINE_TOP = 14;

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
          <line y1={LINE_TOP} y2={height} stroke="var(--grid)" />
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
        first sign of the failure {clockMs(atUs)}
      </text>
    </g>
  );
}

/** Height of one row of bands, in pixels. */
const ROW_HEIGHT = 19;
/** Mean width of a character of the labels, in pixels; an estimate is enough to avoid overlaps. */
const CHAR_WIDTH = 6.2;

/** Characters of a name that fit beside its lane. */
const NAME_CHARS = 12;

/** One lane: its name, a bar if it is a node's, and its bands. */
function laneRow({ name, isNode }: Lane, bands: Band<LaneSpan>[], y: number, width: number) {
  return (
    <g transform={`translate(0,${y})`}>
      <text class="soft" x={-10} y={13} text-anchor="end">
        <title>{name}</title>
        {name.length > NAME_CHARS ? `…${name.slice(1 - NAME_CHARS)}` : name}
      </text>
      {isNode && <rect y={8} width={width} height={3} fill="var(--node)" />}
      {bands.map(bandShape)}
    </g>
  );
}

const FAULTY = ['var(--fault-fill)', 'var(--fault)'] as const;
/** Fill and stroke colours of a band. */
const LOOKS: Readonly<Record<LaneSpan['look'], readonly [fill: string, stroke: string]>> = {
  down: FAULTY,
  fault: FAULTY,
  missed: FAULTY,
  leads: ['var(--lead)', 'var(--blue)'],
  silent: ['var(--raised)', 'var(--fault)'],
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
      <rect x={x} width={width} y={y + 0.5} height={14} rx={2} {...paint} />
      {labelX !== undefined && labelX > x + width && (
        <rect
          x={labelX - 2}
          width={span.label.length * CHAR_WIDTH}
          y={y + 5}
          height={5}
          fill="var(--paper)"
        />
      )}
      {labelX !== undefined && (
        <text class={labelX > x + width ? 'outside' : ''} x={labelX} y={y + 11.5}>
          {span.label}
        </text>
      )}
    </g>
  );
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
  return <TimeArea view={props.view} draw={(viewport) => drawLanes(props, viewport)} />;
}

function drawLanes({ lanes, label, violationUs }: TimelineProps, viewport: Viewport): JSX.Element {
  const { width } = viewport;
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
    <svg class="drawing" width={outerWidth} height={height} role="img" aria-label={label}>
      <g transform={`translate(${GUTTER},0)`}>
        <TimeAxis {...lines} />
        {rows}
        {violationUs !== undefined && <ViolationLine {...lines} atUs={violationUs} />}
      </g>
    </svg>
  );
}
