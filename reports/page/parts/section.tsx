import type { ComponentChildren, JSX } from 'preact';

interface SectionProps {
  readonly id?: string;
  readonly title: string;
  /** A remark beside the title. */
  readonly hint?: ComponentChildren;
  /** Buttons and fields after the hint. */
  readonly tools?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A title above several cards. */
export function Section({ title, hint, tools, children, ...rest }: SectionProps): JSX.Element {
  return (
    <section {...rest}>
      <div class="head">
        <h2>{title}</h2>
        {hint !== undefined && <span class="soft">{hint}</span>}
        {tools && <div class="tools">{tools}</div>}
      </div>
      {children}
    </section>
  );
}
