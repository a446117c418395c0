import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { TimeWindow } from '../../drawing/downsample.ts';

/** An observable value. */
class Shared<T> {
  private readonly listeners = new Set<(value: T) => void>();

  constructor(public value: T) {}

  set(value: T): void {
    if (value === this.value) return;
    this.value = value;
    for (const listener of this.listeners) listener(value);
  }

  /** Returns a function that removes the listener. */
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
 * State that all charts of the page share: the visible time range and the time under the pointer.
 */
export class View {
  readonly range: Shared<TimeWindow>;
  readonly cursorUs = new Shared<number | undefined>(undefined);

  constructor(readonly whole: TimeWindow) {
    this.range = new Shared(whole);
  }

  /** Shows a time range, clamped to the run. Ranges below 1 ms are ignored. */
  show(range: TimeWindow): void {
    const fromUs = Math.max(this.whole.fromUs, range.fromUs);
    const toUs = Math.min(this.whole.toUs, range.toUs);
    if (toUs - fromUs >= 1000) this.range.set({ fromUs, toUs });
  }
}

/** Tracks the width of an element in pixels; 0 until it is laid out. */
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
/** Whether the colour scheme is dark. A canvas must be redrawn when it changes. */
export const IS_DARK = new Shared(DARK.matches);
DARK.addEventListener('change', () => IS_DARK.set(DARK.matches));

/** The current value of a CSS custom property, so that canvases use the style sheet's colours. */
export function colour(name: string): string {
  return getComputedStyle(document.documentElement).getPropertyValue(name).trim();
}

/** Left margin of every chart in pixels, shared so that their time axes align. */
export const GUTTER = 72;
/** Right margin of every chart in pixels. */
export const RIGHT_EDGE = 28;
/** Minimum distance between two ticks of a time axis, in pixels. */
export const TICK_GAP = 90;

/** A full-width chart; `draw` receives the width between the margins, in pixels. */
export function FullWidth({ draw }: { draw: (width: number) => JSX.Element }): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box);
  return (
    <div class="drawing" ref={box}>
      {width > 0 && draw(Math.max(80, width - GUTTER - RIGHT_EDGE))}
    </div>
  );
}
