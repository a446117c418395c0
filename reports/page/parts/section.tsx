import type { ComponentChildren, JSX } from 'preact';
import { useObserved } from './observable.ts';
import { FOLDED, fold } from './sections.ts';

interface SectionProps {
  readonly id?: string;
  readonly class?: string;
  readonly title: string;
  /** A remark beside the title. */
  readonly hint?: ComponentChildren;
  /** Buttons and fields after the hint. */
  readonly tools?: ComponentChildren;
  readonly children: ComponentChildren;
}

export function Section({ title, hint, tools, children, ...rest }: SectionProps): JSX.Element {
  const { id = '' } = rest;
  const isFolded = useObserved(FOLDED)[id];
  const toggle = (
    <button
      type="button"
      class="fold"
      aria-expanded={!isFolded}
      onClick={() => fold(id, !isFolded)}
    >
      {title}
    </button>
  );
  return (
    <section
      {...rest}
      class={[rest.class, isFolded && 'folded'].filter(Boolean).join(' ') || undefined}
    >
      <div class="head">
        <h2>{isFolded === undefined ? title : toggle}</h2>
        {hint !== undefined && <span class="soft">{hint}</span>}
        {tools && <div class="tools">{tools}</div>}
      </div>
      {children}
    </section>
  );
}
