import type { JSX } from 'preact';
import type { Execution } from '../../../checker/contract/execution.ts';
import { labelOf, peakOf, summaryOf } from '../../wording/quota-table.ts';
import { bytes } from '../../wording/wording.ts';
import { ScrollBox } from '../parts/scroll-box.tsx';

const PLOT = { left: 64, top: 10, height: 220, step: 84, bar: 24 } as const;
/** Below the plot: the quota, then a line for each ending. */
const LINE_HEIGHT = 16;
const MAX_GRID_LINES = 6;
/** A quota more than this many times the peak is not drawn: it would flatten all bars. */
const FAR_ABOVE = 8;
/** A chart that would have to shrink further is scrolled instead. */
const SMALLEST_SCALE = 0.8;

/** Any other label is a violation. */
const COLOURS: Readonly<Record<string, string>> = {
  completed: 'var(--soft)',
  spilled: 'var(--spill)',
  cancelled: 'var(--cancel)',
  failed: 'var(--unsure)',
  disconnected: 'var(--unsure)',
  'timed out': 'var(--unsure)',
  interrupted: 'var(--unsure)',
};

/** Powers of two at the bottom and the top of the axis. */
export type Range = readonly [low: number, high: number];

/** One logarithmic scale for all these executions, so that charts can be compared. */
export function rangeOf(executions: readonly Execution[]): Range {
  const peak = peakOf(executions, 'memoryBytes') || Infinity;
  const powers = executions
    .flatMap(({ quotaBytes, memoryBytes = 0, diskBytes = 0 }) => [
      quotaBytes <= FAR_ABOVE * peak ? quotaBytes : 0,
      memoryBytes,
      diskBytes,
    ])
    .filter((value) => value > 0)
    .map(Math.log2);
  return powers.length === 0
    ? [0, 1]
    : [Math.max(0, Math.floor(Math.min(...powers)) - 1), Math.ceil(Math.max(...powers))];
}

/** The executions under one quota. */
type Step = readonly Execution[];

/** Peak memory and disk usage beside each quota, from the largest quota to the smallest. */
export function QuotaChart(props: { steps: readonly Step[]; range: Range }): JSX.Element {
  const { steps, range } = props;
  const [low, high] = range;
  const bottom = PLOT.top + PLOT.height;
  const y = (value: number): number =>
    bottom - (PLOT.height * Math.max(0, Math.log2(value) - low)) / (high - low);
  const width = PLOT.left + steps.length * PLOT.step;
  const lines = 1 + Math.max(...steps.map((step) => endingsOf(step).length));
  const height = bottom + lines * LINE_HEIGHT + 8;
  const stride = Math.ceil((high - low) / MAX_GRID_LINES);
  const grid = Array.from(
    { length: Math.floor((high - low) / stride) + 1 },
    (_, i) => 2 ** (high - i * stride),
  );
  return (
    <figure>
      <ScrollBox label="Chart of the sweep">
        <svg
          role="img"
          viewBox={`0 0 ${width} ${height}`}
          width={width}
          style={{ minWidth: `${SMALLEST_SCALE * width}px` }}
        >
          <title>
            Peak memory and disk usage under each quota. The tab Executions has the figures.
          </title>
          {grid.map((value) => (
            <g key={value}>
              <path d={`M${PLOT.left} ${y(value)}H${width}`} stroke="var(--line)" />
              <text x={PLOT.left - 6} y={y(value) + 4} text-anchor="end" fill="var(--soft)">
                {bytes(value)}
              </text>
            </g>
          ))}
          {steps.map((step, i) => (
            <g key={i} transform={`translate(${PLOT.left + (i + 0.5) * PLOT.step})`}>
              <Column step={step} sweep={steps.flat()} y={y} bottom={bottom} />
            </g>
          ))}
        </svg>
      </ScrollBox>
      <figcaption class="soft">
        <span style="color:var(--node)">■</span> peak memory{' '}
        <span style="color:var(--spill)">■</span> spilled to disk{' '}
        <span style="color:var(--ink)">━</span> quota
      </figcaption>
    </figure>
  );
}

function Column(props: {
  step: Step;
  sweep: Step;
  y(value: number): number;
  bottom: number;
}): JSX.Element {
  const { step, sweep, y, bottom } = props;
  const quotaBytes = step[0]?.quotaBytes ?? 0;
  const { memory, disk } = summaryOf(step);
  const bar = (x: number, value: number | undefined, fill: string, title: string) =>
    value !== undefined &&
    value > 0 && (
      <rect x={x} y={y(value)} width={PLOT.bar} height={bottom - y(value)} fill={fill}>
        <title>{title}</title>
      </rect>
    );
  const half = PLOT.bar + 8;
  return (
    <>
      {bar(-PLOT.bar - 1, peakOf(step, 'memoryBytes'), 'var(--node)', `memory ${memory}`)}
      {bar(1, peakOf(step, 'diskBytes'), 'var(--spill)', `disk ${disk}`)}
      {quotaBytes > 0 && y(quotaBytes) >= PLOT.top && (
        <path d={`M${-half} ${y(quotaBytes)}H${half}`} stroke="var(--ink)" stroke-width="2" />
      )}
      <text y={bottom + LINE_HEIGHT} text-anchor="middle" fill="var(--ink)">
        {labelOf({ quotaBytes }, sweep)}
      </text>
      {endingsOf(step).map((ending, i) => (
        <text
          key={ending}
          y={bottom + (i + 2) * LINE_HEIGHT}
          text-anchor="middle"
          fill={COLOURS[ending] ?? 'var(--bad)'}
        >
          {ending}
        </text>
      ))}
    </>
  );
}

function endingsOf(step: Step): string[] {
  const labels = step.flatMap(({ ending, loggedPanic, leakedFiles }) => [
    ending,
    ...(loggedPanic === undefined ? [] : ['panicked']),
    ...(leakedFiles === undefined ? [] : ['left files']),
  ]);
  return [...new Set(labels)];
}
