import type { JSX } from 'preact';
import { clock, clockMs } from '../../../base/virtual-time.ts';
import { useObserved } from '../parts/observable.ts';
import type { View } from './view.ts';

/** A shorter range is given in milliseconds, µs. */
const SHORT_US = 10_000_000;

/** The visible time range, and buttons that change it. */
export function ZoomButtons({ view }: { view: View }): JSX.Element {
  const { fromUs, toUs } = useObserved(view.range);
  const format = toUs - fromUs < SHORT_US ? clockMs : clock;
  return (
    <>
      <span class="soft">
        {format(fromUs)} to {format(toUs)}. Drag to zoom.
      </span>
      <button type="button" aria-label="Zoom in" onClick={() => view.zoom(2)}>
        +
      </button>
      <button type="button" aria-label="Zoom out" onClick={() => view.zoom(0.5)}>
        −
      </button>
      <button type="button" onClick={() => view.show(view.whole)}>
        Whole run
      </button>
    </>
  );
}
