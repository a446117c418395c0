import type { ComponentChildren, JSX } from 'preact';

interface CardProps {
  readonly id?: string;
  readonly title: ComponentChildren;
  /** A remark beside the title. */
  readonly hint?: ComponentChildren;
  /** Buttons at the right of the title. */
  readonly tools?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A framed picture or table with a title. */
export function Card({ title, hint, tools, children, ...rest }: CardProps): JSX.Element {
  return (
    <div {...rest} class="card">
      <div class="head">
        <h2>{title}</h2>
        {hint && <span class="soft">{hint}</span>}
        {tools && <div class="tools">{tools}</div>}
      </div>
      {children}
    </div>
  );
}
