import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { useObserved } from './observable.ts';
import { CURRENT_TAB } from './tabs.ts';

interface ScrollBoxProps {
  /** Name for screen readers. */
  readonly label: string;
  readonly class?: string;
  /** Whenever this value changes, the first element of class `current` is scrolled into view. */
  readonly follows?: unknown;
  readonly children: ComponentChildren;
}

/** Pixels kept visible around the current element; more than a sticky header. */
const CONTEXT = 64;

/** Content that scrolls on its own, also by keyboard. A table scrolls only sideways. */
export function ScrollBox(props: ScrollBoxProps): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (box.current !== null) reveal(box.current);
  }, [props.follows, useObserved(CURRENT_TAB)]);
  return (
    // biome-ignore lint/a11y/useSemanticElements: not a form, so not a fieldset.
    <div
      ref={box}
      class={`scroll ${props.class ?? ''}`}
      role="group"
      aria-label={props.label}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: must be scrollable by keyboard.
      tabIndex={0}
    >
      {props.children}
    </div>
  );
}

/** Scrolls only the box. `scrollIntoView` would move the page whenever the cursor moves. */
function reveal(box: HTMLElement): void {
  const current = box.querySelector('.current')?.getBoundingClientRect();
  if (current === undefined) return;
  const { top, bottom } = box.getBoundingClientRect();
  const [above, below] = [top + CONTEXT - current.top, current.bottom + CONTEXT - bottom];
  if (above > 0) box.scrollTop -= above;
  else if (below > 0) box.scrollTop += Math.min(below, -above);
}
