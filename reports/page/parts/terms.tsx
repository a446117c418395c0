import type { ComponentChildren, JSX } from 'preact';

export type Term = readonly [name: string, value: ComponentChildren];

export function Terms(props: { class: string; terms: readonly Term[] }): JSX.Element {
  return (
    <dl class={props.class}>
      {props.terms.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
