import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { clockMs } from '../../../base/virtual-time.ts';
import type { ReproductionPicture } from '../../drawing/page-data.ts';
import type { ColumnResult } from '../../model/reproduction.ts';
import { describePeakMemory } from '../../wording/memory-words.ts';
import { describePanics } from '../../wording/panics.ts';
import { Chart } from '../charts/chart.tsx';
import type { ChartSpec } from '../charts/chart-spec.ts';
import { endingsChart } from '../memory/memory-charts.ts';
import { Badge } from '../parts/badge.tsx';
import type { View } from '../time/view.ts';

interface VersionResultProps {
  readonly column: ColumnResult;
  readonly picture: ReproductionPicture | undefined;
  readonly view: View;
  /** Top of the scale that all versions share, in bytes. */
  readonly reach: number;
}

const HEIGHT = 200;

export function chartOf(picture: ReproductionPicture): ChartSpec | undefined {
  const { memory, verifications = [], untilUs } = picture;
  return memory && endingsChart(memory, verifications, untilUs);
}

/** The result of one version, above its memory against the quota. */
export function VersionResult({ column, picture, view, reach }: VersionResultProps): JSX.Element {
  const { title, summary, expected, trouble } = column;
  const spec = useMemo(() => {
    const own = picture && chartOf(picture);
    return own && { ...own, reach, height: HEIGHT };
  }, [picture, reach]);
  if (summary === undefined) {
    return (
      <article class="card">
        <h2>{title}</h2>
        <p class="invalid">No result: {trouble}</p>
      </article>
    );
  }
  const { verdict, cause, memory } = summary;
  const panics = describePanics(summary);
  return (
    <article class="card">
      <h2>{title}</h2>
      <p>
        <Badge verdict={verdict} />{' '}
        <span class="soft">{verdict === expected ? 'as expected' : `expected ${expected}`}</span>
        {picture && [' · ', <a href={picture.link}>report of the run</a>]}
      </p>
      <p class="what">
        {picture?.firstViolation && `At ${clockMs(picture.firstViolation.atUs)}: `}
        {summary.headline?.sentence ?? cause}
      </p>
      {memory && (
        <p class="soft">
          Peak memory {describePeakMemory(summary)}
          {panics && ['; ', <b class="invalid">{panics}</b>]}
        </p>
      )}
      {picture && spec && <Chart spec={spec} report={picture} view={view} />}
    </article>
  );
}
