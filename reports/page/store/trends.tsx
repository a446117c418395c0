import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import {
  byWorsening,
  describeMatched,
  formatFigure,
  MORE_SAMPLES,
} from '../../comparison/comparison-words.ts';
import {
  describeOtherFigures,
  describeTrend,
  describeWorseFigure,
} from '../../comparison/trend-words.ts';
import type {
  IndexedSoak,
  NightlyTrend,
  TrendFigure,
  TrendNight,
} from '../../model/store-index.ts';
import { jobOf } from '../../store-index/night-grid.ts';
import { formatDay } from '../../wording/dates.ts';
import { asSentence } from '../../wording/wording.ts';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { Tile } from '../parts/tiles.tsx';
import { describeNight, Sparkline } from './sparkline.tsx';

interface TrendsProps {
  readonly trends: readonly NightlyTrend[];
  readonly soaks: readonly IndexedSoak[];
}

/** The figures that the first screen has room for. */
const CHANGES_SHOWN = 4;

/** A small chart of each figure over the nights, and the nights that are clearly worse. */
export function Trends(props: TrendsProps): JSX.Element {
  const titles = titlesOf(props);
  return (
    <div id="trends">
      <p class="soft">
        Scales begin at zero. A red band is an invalid night, and ▲ a figure that is clearly worse.
        A night counts with its first 600 seeds.
      </p>
      {props.trends.map((trend, at) => trendOf(trend, titles[at] ?? '', props.soaks))}
    </div>
  );
}

/** A tile for each figure that was clearly worse on the last night, and one line for the others. */
export function ChangedFigures(
  props: TrendsProps & { readonly lastNight: readonly string[] },
): JSX.Element | null {
  const { trends, soaks, lastNight } = props;
  if (trends.length === 0 || lastNight.length === 0) return null;
  const titles = titlesOf(props);
  const changes = trends.flatMap((trend, at) => {
    const last = trend.nights.at(-1);
    if (last === undefined || !lastNight.includes(last.name)) return [];
    return (last.worse?.figures ?? []).map((figure) => ({ figure, trend, title: titles[at] }));
  });
  changes.sort((a, b) => byWorsening(a.figure, b.figure));
  const tiles = changes.slice(0, CHANGES_SHOWN).map(({ figure, trend, title }) => {
    const { name, a, b, unit, since = figure.against } = figure;
    const series = trend.figures.find((one) => one.name === name);
    return (
      <Tile label={asSentence(name)} value={formatFigure(b, unit)} verdict="invalid">
        clearly worse than {formatFigure(a, unit)} {since ? `on ${formatDay(since)}` : 'before'}
        <p>{describeMatched(figure)}</p>
        <p>{title}</p>
        {series && <Sparkline figure={series} nights={trend.nights} soaks={soaks} />}
      </Tile>
    );
  });
  const further = changes.length - tiles.length;
  const others = [
    ...(further > 0 ? [`${counted(further, 'further figure')} clearly worse`] : []),
    ...describeOtherFigures(trends, lastNight),
  ];
  const line = changes.length === 0 ? describeTrend(trends, lastNight) : others.join('; ');
  return (
    <div id="changed-figures">
      <div class="tiles">{tiles}</div>
      {line && (
        <p class="footnote">
          <a href="#trends">Trend</a>: {line}.
        </p>
      )}
    </div>
  );
}

/** Two loads of one job are told apart by the name of their latest soak. */
function titlesOf({ trends, soaks }: TrendsProps): string[] {
  const names = trends.map(({ nights }) => nights.at(-1)?.name);
  const jobs = trends.map(({ title }, at) => {
    const soak = soaks.find(({ name }) => name === names[at]);
    return soak ? jobOf(soak) : `soak of ${title}`;
  });
  return jobs.map((job, at) =>
    jobs.indexOf(job) === jobs.lastIndexOf(job) ? job : `${job} (${names[at]})`,
  );
}

function trendOf(trend: NightlyTrend, title: string, soaks: readonly IndexedSoak[]): JSX.Element {
  const { nights, figures } = trend;
  const last = nights.at(-1);
  const marked = nights
    .flatMap((night) => (night.worse ? { night, ...night.worse } : []))
    .reverse();
  const extent = [nights[0], last].map((night?: TrendNight) => night && describeNight(night));
  // By name, so that the downtimes of all faults stand together.
  const sorted = figures.toSorted((a, b) => b.name.localeCompare(a.name));
  const charts = sorted.map((figure) => (
    <figure>
      <figcaption>
        {figure.name} <b>{formatFigure(figure.values.at(-1) ?? undefined, figure.unit)}</b>
      </figcaption>
      <Sparkline figure={figure} nights={nights} soaks={soaks} />
    </figure>
  ));
  return (
    <Card title={asSentence(title)} hint={counted(nights.length, 'night')}>
      <p class="soft">From {extent.join(' to ')}</p>
      {last && !last.worse && <p>The last night: {describeTrend([trend], [last.name])}.</p>}
      {(last?.undecided?.length ?? 0) > 0 && <p class="soft">{MORE_SAMPLES}</p>}
      {marked.map(({ night, link, figures: worse }) => (
        <p class="worse-night">
          <b class="invalid">▲ worse</b> on <a href={link}>{describeNight(night)}</a>:{' '}
          {worse.map(describeWorseFigure).join('; ')}
        </p>
      ))}
      <div class="small-charts">{charts}</div>
      <details>
        <summary>Values by night</summary>
        <ScrollBox label={`Values by night of ${title}`}>
          <Table columns={valueColumns(nights)} rows={sorted} />
        </ScrollBox>
      </details>
    </Card>
  );
}

/** The latest night comes first, so that a phone shows it without scrolling. */
function valueColumns(nights: readonly TrendNight[]): Columns<TrendFigure> {
  const ofNights: Columns<TrendFigure> = nights.map(({ startedAt }, at) => [
    formatDay(startedAt),
    'num tight',
    ({ values, unit }) => formatFigure(values[at] ?? undefined, unit),
  ]);
  return [['figure', 'figure', ({ name }) => name], ...ofNights.toReversed()];
}
