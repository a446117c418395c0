/** The verifications over the size of the table, which shows how large a table the quota allows. */
import type { JSX } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import { count } from '../../../base/counted.ts';
import { formatRows } from '../../../base/full-size.ts';
import type { SizeCounters } from '../../../checker/quota/size-counts.ts';
import { describeThreshold, thresholdsIn } from '../../../checker/rows/size.ts';
import type { DrawnVerification } from '../../drawing/verifications.ts';
import { bytes } from '../../wording/wording.ts';
import { useWidth } from '../parts/use-width.ts';
import { GUTTER, RIGHT_EDGE, TICK_GAP } from '../time/time-area.tsx';
import { Marked } from './endings.tsx';
import {
  hasSpilledBelowQuota,
  SOFT_LIMIT,
  SOFT_LIMIT_NAME,
  verificationMarks,
} from './memory-charts.ts';

const NAME = 'Peak memory of the query that sums all balances, by the rows of its table';
/** Layout in pixels. Each threshold has a line of text above the marks. */
const [LINE_HEIGHT, BOTTOM] = [14, 28];
const VALUE_TICKS = 4;

interface RowsChartProps {
  readonly verifications: readonly DrawnVerification[];
  /** Absent in the report of an earlier release. */
  readonly size: SizeCounters | undefined;
  readonly height: number;
}

/** Whether the table has grown between the verifications, so that its size can be an axis. */
export function hasRowsAxis(verifications: readonly DrawnVerification[]): boolean {
  return (verifications.at(-1)?.rows ?? 0) > (verifications[0]?.rows ?? Infinity);
}

export function RowsChart({ verifications, size, height }: RowsChartProps): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box);
  const { marks, quotas } = useMemo(() => verificationMarks(verifications), [verifications]);
  const events = size ? thresholdLabels(size) : [];
  const sizes = verifications.map(({ rows = 0 }) => rows);
  const values = [...marks.flatMap(({ points }) => points.map(({ value }) => value)), ...quotas];
  const scale = new RowsScale(
    sizes,
    Math.max(1, ...values.map(Number)),
    width,
    height,
    events.length,
  );
  const limitLine = (share: number, colour: string): JSX.Element => {
    const points = quotas.flatMap((quota, i) =>
      quota ? `${scale.x(sizes[i] ?? 0)},${scale.y(share * quota)}` : [],
    );
    return (
      <polyline
        class="quota"
        fill="none"
        style={{ stroke: `var(${colour})` }}
        points={points.join(' ')}
      />
    );
  };
  const hasSoftLimit = verifications.some(hasSpilledBelowQuota);
  const symbols = marks.flatMap(({ colour, symbol, points }) =>
    points.map(({ rows = 0, value }) => (
      <text
        class="symbol small"
        x={scale.x(rows)}
        y={scale.y(value)}
        style={{ fill: `var(${colour})` }}
      >
        <title>{`${formatRows(rows)} rows: ${bytes(value)}`}</title>
        {symbol}
      </text>
    )),
  );
  return (
    <div class="chart" ref={box}>
      <div class="legend">
        <div>
          <b>{NAME}</b>
        </div>
        {quotas.some(Boolean) && dashedEntry('quota', '--ink')}
        {hasSoftLimit && dashedEntry(SOFT_LIMIT_NAME, '--spill')}
        {marks.map((look) => (
          <Marked key={look.name} {...look} />
        ))}
      </div>
      <svg class="drawing" width={width} height={height} role="img" aria-label={NAME}>
        {width > 0 && [
          axes(scale),
          limitLine(1, '--ink'),
          hasSoftLimit && limitLine(SOFT_LIMIT, '--spill'),
          events.map((event, line) => eventLine(scale, ...event, line)),
          symbols,
        ]}
      </svg>
    </div>
  );
}

function thresholdLabels(size: SizeCounters): (readonly [label: string, rows: number])[] {
  return thresholdsIn(size).map(([ending, threshold]) => [
    describeThreshold(ending, threshold, ' rows'),
    Number(Object.keys(threshold.rows)[0]),
  ]);
}

/** Maps rows and bytes to pixels. */
class RowsScale {
  readonly fewest: number;
  readonly most: number;
  readonly right: number;
  readonly bottom: number;
  private readonly top: number;

  constructor(
    sizes: readonly number[],
    readonly highest: number,
    width: number,
    height: number,
    textLines: number,
  ) {
    this.fewest = Math.min(...sizes);
    this.most = Math.max(...sizes);
    this.right = width - RIGHT_EDGE;
    this.bottom = height - BOTTOM;
    this.top = (textLines + 1) * LINE_HEIGHT;
  }

  x(rows: number): number {
    return GUTTER + ((rows - this.fewest) / (this.most - this.fewest)) * (this.right - GUTTER);
  }

  y(value: number): number {
    return this.bottom - (value / this.highest) * (this.bottom - this.top);
  }
}

function dashedEntry(name: string, colour: string): JSX.Element {
  return (
    <span>
      <i class="dashed" style={{ color: `var(${colour})` }} />
      {name}
    </span>
  );
}

function axes(scale: RowsScale): JSX.Element[] {
  const { fewest, most, highest, right, bottom } = scale;
  const leastStep = ((most - fewest) * TICK_GAP) / Math.max(TICK_GAP, right - GUTTER);
  const decade = 10 ** Math.floor(Math.log10(Math.max(1, leastStep)));
  const rowStep = [1, 2, 5].map((n) => n * decade).find((n) => n >= leastStep) ?? 10 * decade;
  const byteStep = 2 ** Math.ceil(Math.log2(highest / VALUE_TICKS));
  return [
    ...multiplesOf(byteStep, 0, highest).map((value) => (
      <g>
        <line x1={GUTTER} x2={right} y1={scale.y(value)} y2={scale.y(value)} stroke="var(--grid)" />
        <text class="soft" x={GUTTER - 8} y={scale.y(value) + 4} text-anchor="end">
          {bytes(value)}
        </text>
      </g>
    )),
    ...multiplesOf(rowStep, fewest, most).map((rows) => (
      <text class="soft" x={scale.x(rows)} y={bottom + 18} text-anchor="middle">
        {formatTick(rows)}
      </text>
    )),
    <text class="soft" x={0} y={bottom + 18}>
      rows
    </text>,
  ];
}

/** The ticks of a table that has hardly grown differ only in their later digits. */
function formatTick(rows: number): string {
  return rows < 1e6 ? count(rows) : `${rows / 1e6}M`;
}

function multiplesOf(step: number, from: number, to: number): number[] {
  const first = Math.ceil(from / step);
  return Array.from({ length: Math.floor(to / step) - first + 1 }, (_, i) => (first + i) * step);
}

/** Its label lies on the side with more room. */
function eventLine(scale: RowsScale, name: string, rows: number, line: number): JSX.Element {
  const [x, y] = [scale.x(rows), (line + 1) * LINE_HEIGHT];
  const isLeft = x > (GUTTER + scale.right) / 2;
  return (
    <g>
      <line x1={x} x2={x} y1={y - 10} y2={scale.bottom} stroke="var(--line)" />
      <text class="outside" x={x + (isLeft ? -5 : 5)} y={y} text-anchor={isLeft ? 'end' : 'start'}>
        {name}
      </text>
    </g>
  );
}
