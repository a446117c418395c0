import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import { formatFigure } from '../../comparison/comparison-words.ts';
import { describeTrend, describeWorseFigure } from '../../comparison/trend-words.ts';
import type { NightlyTrend, TrendFigure, TrendNight } from '../../model/store-index.ts';
import { Section } from '../parts/section.tsx';

const WIDTH = 240;
const HEIGHT = 56;
const MARGIN = 6;

/** A small chart of each figure over the nights, and the nights that are clearly worse. */
export function Trends({ trends }: { readonly trends: readonly NightlyTrend[] }): JSX.Element {
  return (
    <Section id="trends" title="Trend" hint="each soak is a night; scales begin at zero">
      {trends.map(trendOf)}
    </Section>
  );
}

function trendOf(trend: NightlyTrend): JSX.Element {
  const { title, nights, figures } = trend;
  const last = nights.at(-1);
  const marked = nights
    .flatMap((night) => (night.worse ? { night, ...night.worse } : []))
    .reverse();
  return (
    <article class="card nights">
      <h3>
        {title}: {counted(nights.length, 'night')}
      </h3>
      <p class="soft">
        from {describeNight(nights[0])} to {describeNight(nights.at(-1))}
      </p>
      {last && !last.worse && <p>The last night: {describeTrend([trend], [last.name])}.</p>}
      {marked.map(({ night, link, figures: worse }) => (
        <p class="worse-night">
          <b class="invalid">▲ worse</b> on <a href={link}>{describeNight(night)}</a>:{' '}
          {worse.map(describeWorseFigure).join('; ')}
        </p>
      ))}
      <div class="small-charts">{figures.map((figure) => chartOf(figure, nights))}</div>
    </article>
  );
}

/** `2027-01-03 (short-12, commit 1a2b3c4d, simulated TiDB v8.5.0)`. */
function describeNight(night: TrendNight | undefined): string {
  if (night === undefined) return '';
  const { startedAt, name, commit, version } = night;
  const facts = [name, commit && `commit ${commit.slice(0, 8)}`, version].filter(Boolean);
  return `${startedAt.slice(0, 10)} (${facts.join(', ')})`;
}

function chartOf({ name, unit, values }: TrendFigure, nights: readonly TrendNight[]): JSX.Element {
  const most = Math.max(...values.map((value) => value ?? 0)) || 1;
  const points = nights.flatMap((night, at) => {
    const value = values[at] ?? null;
    if (value === null) return [];
    const x = MARGIN + (at * (WIDTH - 2 * MARGIN)) / Math.max(1, nights.length - 1);
    const y = HEIGHT - MARGIN - (value / most) * (HEIGHT - 2 * MARGIN);
    const isWorse = night.worse?.figures.some((figure) => figure.name === name) ?? false;
    return { x, y, night, isWorse, text: formatFigure(value, unit) };
  });
  const label = `${name} on each night: ${points.map(({ text }) => text).join(', ')}`;
  return (
    <figure>
      <figcaption>
        {name} <b>{formatFigure(values.at(-1) ?? undefined, unit)}</b>
      </figcaption>
      <svg viewBox={`0 0 ${WIDTH} ${HEIGHT}`} role="img" aria-label={label}>
        <line x1={0} x2={WIDTH} y1={HEIGHT - MARGIN} y2={HEIGHT - MARGIN} />
        <polyline points={points.map(({ x, y }) => `${x},${y}`).join(' ')} />
        {points.map(({ x, y, night, isWorse, text }) => (
          <g key={night.name} transform={`translate(${x},${y})`}>
            <title>{`${text} on ${describeNight(night)}`}</title>
            {isWorse ? <path d="M0,-6 L6,5 H-6 Z" /> : <circle r={2.2} />}
          </g>
        ))}
      </svg>
    </figure>
  );
}
