import type { ComponentChildren, JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { usAt, type Viewport, xOf } from '../../drawing/lanes.ts';
import { useObserved } from '../parts/observable.ts';
import { useWidth } from '../parts/use-width.ts';
import type { View } from './view.ts';

/** Margins of every drawing in pixels, shared so that their time axes align. */
export const GUTTER = 76;
export const RIGHT_EDGE = 28;
/** Minimum distance between two ticks of a time axis, in pixels. */
export const TICK_GAP = 90;

/** A shorter drag is a click, and a click this close to a mark is on it; pixels. */
const TOLERANCE = 5;

interface TimeAreaProps {
  readonly view: View;
  /** Times of marks that the cursor snaps to. */
  readonly marksUs?: readonly number[];
  /** Draws the content; the viewport is the part between the margins. */
  draw(viewport: Viewport): JSX.Element;
}

/** A drawing over the view's time range. A click moves the cursor, and a drag zooms. */
export function TimeArea({ view, marksUs = [], draw }: TimeAreaProps): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const outerWidth = useWidth(box);
  const width = Math.max(80, outerWidth - GUTTER - RIGHT_EDGE);
  const viewport = { ...useObserved(view.range), width };
  return (
    <div ref={box}>
      <Gestures view={view} viewport={viewport} marksUs={marksUs}>
        {outerWidth > 0 && draw(viewport)}
      </Gestures>
    </div>
  );
}

interface GesturesProps {
  readonly view: View;
  readonly viewport: Viewport;
  readonly marksUs: readonly number[];
  readonly children: ComponentChildren;
}

/** A separate component, so that a moving pointer does not redraw the content. */
function Gestures({ view, viewport, marksUs, children }: GesturesProps): JSX.Element {
  const cursor = useObserved(view.cursor);
  const hoverUs = useObserved(view.hoverUs);
  const [dragX, setDragX] = useState<number>();
  const layer = useRef<HTMLDivElement>(null);
  const xAt = ({ clientX }: PointerEvent): number => {
    const left = (layer.current?.getBoundingClientRect().left ?? 0) + GUTTER;
    return Math.min(Math.max(clientX - left, 0), viewport.width);
  };
  const release = (event: PointerEvent): void => {
    setDragX(undefined);
    if (dragX === undefined) return;
    const x = xAt(event);
    const distance = (us: number): number => Math.abs(xOf(viewport, us) - x);
    const [mark] = marksUs
      .filter((us) => distance(us) < TOLERANCE)
      .sort((a, b) => distance(a) - distance(b));
    const [from, to] = [Math.min(x, dragX), Math.max(x, dragX)];
    if (to - from < TOLERANCE) view.moveTo(mark ?? usAt(viewport, x));
    else view.show({ fromUs: usAt(viewport, from), toUs: usAt(viewport, to) });
  };
  const handlers = {
    onPointerDown: (event: PointerEvent) => setDragX(event.button === 0 ? xAt(event) : undefined),
    onPointerMove: (event: PointerEvent) => view.hoverUs.set(usAt(viewport, xAt(event))),
    onPointerUp: release,
    onPointerCancel: () => setDragX(undefined),
    onPointerLeave(event: PointerEvent) {
      release(event);
      view.hoverUs.set(undefined);
    },
    onDblClick: () => view.show(view.whole),
  };
  const line = (look: string, us: number | undefined, otherX?: number) => {
    const x = us === undefined ? -1 : xOf(viewport, us);
    if (x < 0 || x > viewport.width) return null;
    const [left, width] = [GUTTER + Math.min(x, otherX ?? x), Math.abs(x - (otherX ?? x))];
    return <div class={look} style={{ left: `${left}px`, width: `${width}px` }} />;
  };
  return (
    <div {...handlers} class="time-area" ref={layer}>
      {children}
      {line('hover-line', hoverUs, dragX)}
      {line('cursor-line', cursor?.atUs)}
    </div>
  );
}
