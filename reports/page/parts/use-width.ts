import { useLayoutEffect, useState } from 'preact/hooks';
import { useObserved } from './observable.ts';
import { IS_PRINTING } from './printing.ts';

/** Tracks the width of an element in pixels; 0 until it is laid out. */
export function useWidth(ref: { current: HTMLElement | null }): number {
  const [width, setWidth] = useState(0);
  // A browser reports no change of size before it prints.
  const isPrinting = useObserved(IS_PRINTING);
  useLayoutEffect(() => {
    const element = ref.current;
    if (element === null) return undefined;
    // An element of a hidden tab has no width, and keeps its drawing.
    const measure = (): void => setWidth((before) => Math.floor(element.clientWidth) || before);
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, [ref, isPrinting]);
  return width;
}
