import type { JSX } from 'preact';
import { formatFigure } from '../../comparison/comparison-words.ts';
import type { TrendFigure, TrendNight } from '../../model/store-index.ts';
import { formatDay } from '../../wording/dates.ts';

const WIDTH = 260;
const HEIGHT = 52;
const MARGIN = 6;
/** Of a line of labels, above and below the plot. */
const LABEL = 12;

interface SparklineProps {
  readonly figure: TrendFigure;
  readonly nights: readonly TrendNight[];
}

/** One figure over the nights, with a band behind each invalid night. */
export function Sparkline({ figure, nights }: SparklineProps): JSX.Element {
  const { name, unit, values } = figure;
  const most = Math.max(...values.map((value) => value ?? 0)) || 1;
  const step = WIDTH / nights.length;
  const bands = nights.map(
    (night, at) =>
      night.verdict === 'invalid' && <rect x={at * step} width={step} height={HEIGHT - MARGIN} />,
  );
  const points = nights.flatMap((night, at) => {
    const value = values[at] ?? null;
    if (value === null) return [];
    const y = HEIGHT - MARGIN - (value / most) * (HEIGHT - 2 * MARGIN);
    const isWorse = night.worse?.figures.some((one) => one.name === name) ?? false;
    const text = formatFigure(value, unit) + (night.verdict === 'invalid' ? ' (invalid)' : '');
    return { x: (at + 0.5) * step, y, night, isWorse, text };
  });
  const [first, last] = [nights[0], nights.at(-1)].map((one) => one && formatDay(one.startedAt));
  const label = `${name} on each night: ${points.map(({ text }) => text).join(', ')}`;
  return (
    <svg
      class="sparkline"
      viewBox={`0 ${-LABEL} ${WIDTH} ${HEIGHT + 2 * LABEL}`}
      role="img"
      aria-label={label}
    >
      {bands}
      <line x1={0} x2={WIDTH} y1={HEIGHT - MARGIN} y2={HEIGHT - MARGIN} />
      <line x1={0} x2={WIDTH} y1={MARGIN} y2={MARGIN} stroke-dasharray="3" />
      <text y={-1}>{formatFigure(most, unit)}</text>
      <text y={HEIGHT + MARGIN}>{first}</text>
      <text x={WIDTH} y={HEIGHT + MARGIN} text-anchor="end">
        {last}
      </text>
      <polyline points={points.map(({ x, y }) => `${x},${y}`).join(' ')} />
      {points.map(({ x, y, night, isWorse, text }) => (
        <g key={night.name} transform={`translate(${x},${y})`}>
          <title>{`${text} on ${describeNight(night)}`}</title>
          {isWorse ? <path d="M0,-6 L6,5 H-6 Z" /> : <circle r={2.2} />}
        </g>
      ))}
    </svg>
  );
}

/** `2027-01-03 (short-12, commit 1a2b3c4d, simulated TiDB v8.5.0)`. */
export function describeNight({ startedAt, name, commit, version }: TrendNight): string {
  const facts = [name, commit && `commit ${commit.slice(0, 8)}`, version].filter(Boolean);
  return `${startedAt.slice(0, 10)} (${facts.join(', ')})`;
}
