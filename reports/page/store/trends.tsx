import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import {
  describeMatched,
  formatFigure,
  ratioOf,
  testedValues,
} from '../../comparison/comparison-words.ts';
import { describeTrend, describeWorseFigure } from '../../comparison/trend-words.ts';
import type {
  IndexedSoak,
  NightlyTrend,
  TrendFigure,
  TrendNight,
} from '../../model/store-index.ts';
import { jobOf } from '../../store-index/night-grid.ts';
import { formatDay, formatMinute } from '../../wording/dates.ts';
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
        A red band is a night on which that scenario failed, and ▲ a figure that got worse.
      </p>
      {props.trends.map((trend, at) => trendOf(trend, titles[at] ?? ''))}
    </div>
  );
}

/** A tile for each figure that was worse on the last night, or else one sentence. */
export function ChangedFigures(
  props: TrendsProps & { readonly lastNight: readonly string[] },
): JSX.Element | null {
  const { trends, lastNight } = props;
  if (trends.length === 0 || lastNight.length === 0) return null;
  const titles = titlesOf(props);
  const changes = trends.flatMap((trend, at) => {
    const last = trend.nights.at(-1);
    if (last === undefined || !lastNight.includes(last.name)) return [];
    return (last.worse?.figures ?? []).map((figure) => ({ figure, trend, title: titles[at] }));
  });
  changes.sort((a, b) => ratioOf(b.figure) - ratioOf(a.figure) || 0);
  const tiles = changes.slice(0, CHANGES_SHOWN).map(({ figure, trend, title }) => {
    const { name, unit, since } = figure;
    const { a, b } = testedValues(figure);
    const series = trend.figures.find((one) => one.name === name);
    return (
      <Tile label={asSentence(name)} value={formatFigure(b, unit)} verdict="invalid">
        worse than {formatFigure(a, unit)} on {since ? formatDay(since) : 'the night before'}
        <p>{describeMatched(figure)}</p>
        <p>{title}</p>
        {series && <Sparkline figure={series} nights={trend.nights} />}
      </Tile>
    );
  });
  const further = changes.length - tiles.length;
  const line =
    changes.length === 0
      ? describeTrend(trends, lastNight)
      : further > 0 && `${counted(further, 'further figure')} got worse`;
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
    if (trends[at]?.nights[0]?.scenario !== undefined) return title;
    const soak = soaks.find(({ name }) => name === names[at]);
    return soak ? jobOf(soak) : `soak of ${title}`;
  });
  return jobs.map((job, at) =>
    jobs.indexOf(job) === jobs.lastIndexOf(job) ? job : `${job} (${names[at]})`,
  );
}

function trendOf(trend: NightlyTrend, title: string): JSX.Element {
  const { nights, figures } = trend;
  const last = nights.at(-1);
  const marked = nights
    .flatMap((night) => (night.worse ? { night, ...night.worse } : []))
    .reverse();
  const extent = [nights[0], last].map((night?: TrendNight) => night && describeNight(night));
  const charts = figures.map((figure) => (
    <figure>
      <figcaption>
        {figure.name} <b>{formatFigure(figure.values.at(-1) ?? undefined, figure.unit)}</b>
      </figcaption>
      <Sparkline figure={figure} nights={nights} />
    </figure>
  ));
  return (
    <Card title={title} hint={counted(nights.length, 'night')}>
      <p class="soft">From {extent.join(' to ')}</p>
      {last && !last.worse && <p>{asSentence(describeTrend([trend], [last.name]))}.</p>}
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
          <Table columns={valueColumns(nights)} rows={figures} />
        </ScrollBox>
      </details>
    </Card>
  );
}

/** The latest night comes first, so that a phone shows it without scrolling. */
function valueColumns(nights: readonly TrendNight[]): Columns<TrendFigure> {
  const ofNights: Columns<TrendFigure> = nights.map(({ startedAt }, at) => [
    formatMinute(startedAt),
    'num tight',
    ({ values, unit }) => formatFigure(values[at] ?? undefined, unit),
  ]);
  return [['figure', 'figure', ({ name }) => name], ...ofNights.toReversed()];
}
