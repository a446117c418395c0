import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import type { TimeWindow } from '../../drawing/downsample.ts';
import type { Backdrop } from '../../drawing/page-data.ts';
import { useObserved } from '../parts/observable.ts';
import { IS_DARK } from '../parts/theme.ts';
import { TimeArea } from '../time/time-area.tsx';
import type { View } from '../time/view.ts';
import { CHART_HEIGHT, type ChartSpec } from './chart-spec.ts';
import { Legend } from './legend.tsx';
import { plotOptions } from './plot-options.ts';

interface ChartProps {
  readonly spec: ChartSpec;
  readonly report: Backdrop;
  readonly view: View;
}

/** A chart that is tied to the page's time cursor and time range. */
export function Chart(props: ChartProps): JSX.Element {
  const { spec, view } = props;
  const marksUs = (spec.marks ?? []).flatMap(({ points }) => points.map(({ atUs }) => atUs));
  const { fromUs, toUs } = useObserved(view.range);
  // The view of the whole page has its buttons elsewhere.
  const canReset = view.isCloseUp && (fromUs > view.whole.fromUs || toUs < view.whole.toUs);
  return (
    <div class="chart">
      <Legend {...props} />
      {canReset && (
        <button type="button" class="reset-zoom" onClick={() => view.show(view.whole)}>
          Reset zoom
        </button>
      )}
      <TimeArea
        view={view}
        marksUs={marksUs}
        draw={({ width }) => <Plot {...props} width={width} />}
      />
    </div>
  );
}

function Plot({ spec, report, view, width }: ChartProps & { width: number }): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const isDark = useObserved(IS_DARK);
  useLayoutEffect(() => {
    if (box.current === null) return undefined;
    const data = [spec.atUs, ...spec.lines.map((line) => line.values)] as uPlot.AlignedData;
    const plot = new uPlot(plotOptions(spec, report, width), data, box.current);
    const show = ({ fromUs, toUs }: TimeWindow) => plot.setScale('x', { min: fromUs, max: toUs });
    const stop = view.range.listen(show);
    show(view.range.value);
    return () => {
      stop();
      plot.destroy();
    };
  }, [spec, report, view, isDark, width]);
  const height = `${spec.height ?? CHART_HEIGHT}px`;
  return <div ref={box} role="img" aria-label={spec.name} style={{ height }} />;
}
