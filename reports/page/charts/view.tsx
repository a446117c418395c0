import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { TimeWindow } from '../../drawing/downsample.ts';

/** A value that tells its listeners when it changes. */
class Shared<T> {
  private readonly listeners = new Set<(value: T) => void>();

  constructor(public value: T) {}

  set(value: T): void {
    if (value === this.value) return;
    this.value = value;
    for (const listener of this.listeners) listener(value);
  }

  /** Returns a function that ends the listening. */
  listen(listener: (value: T) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }
}

export function useShared<T>(shared: Shared<T>): T {
  const [value, setValue] = useState(shared.value);
  useEffect(() => shared.listen(setValue), [shared]);
  return value;
}

/**
 * State that all drawings of the page share: the stretch of the run they show, and the moment under
 * the pointer. One of them sets it, all of them follow.
 */
export class View {
  readonly range: Shared<TimeWindow>;
  readonly cursorUs = new Shared<number | undefined>(undefined);

  constructor(readonly whole: TimeWindow) {
    this.range = new Shared(whole);
  }

  /** Shows a stretch, cut to the run; one too short to see (below 1 ms) is ignored. */
  show(range: TimeWindow): void {
    const fromUs = Math.max(this.whole.fromUs, range.fromUs);
    const toUs = Math.min(this.whole.toUs, range.toUs);
    if (toUs - fromUs >= 1000) this.range.set({ fromUs, toUs });
  }
}

/** Width of an element in pixels, followed as it changes. 0 until it is laid out. */
export function useWidth(ref: { current: HTMLElement | null }): number {
  const [width, setWidth] = useState(0);
  useEffect(() => {
    const element = ref.current;
    if (element === null) return undefined;
    const measure = (): void => setWidth(Math.floor(element.clientWidth));
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, [ref]);
  return width;
}

const DARK = matchMedia('(prefers-color-scheme: dark)');
/** Follows the reader's choice; a canvas must be drawn anew for it. */
export const IS_DARK = new Shared(DARK.matches);
DARK.addEventListener('change', () => IS_DARK.set(DARK.matches));

/** The value of a CSS custom property now: a canvas takes its colours from the style sheet too. */
export function colour(name: string): string {
  return getComputedStyle(document.documentElement).getPropertyValue(name).trim();
}

/** Pixels left of every drawing, for names and numbers: one figure, so that their times align. */
export const GUTTER = 72;
/** Pixels right of every drawing. */
export const RIGHT_EDGE = 28;
/** Least distance of two marks of a time axis, in pixels. */
export const TICK_GAP = 90;

/** A drawing as wide as the page; `draw` is given the pixels between the gutter and the edge. */
export function FullWidth({ draw }: { draw: (width: number) => JSX.Element }): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box);
  return (
    <div class="drawing" ref={box}>
      {width > 0 && draw(Math.max(80, width - GUTTER - RIGHT_EDGE))}
    </div>
  );
}
