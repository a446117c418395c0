import type { ComponentChildren, JSX } from 'preact';
import { formatPlace } from '../../html/moment-link.ts';

interface OperationLinkProps {
  /** What to look up, as a reader would type it: `#478`. */
  readonly search: string;
  readonly class?: string;
  readonly children?: ComponentChildren;
}

/** Opens the tab Operations with a search. One that finds a single operation opens it. */
export function OperationLink({ search, children, ...rest }: OperationLinkProps): JSX.Element {
  const href = formatPlace({ section: 'operations', search });
  return (
    <a {...rest} href={href}>
      {children ?? search}
    </a>
  );
}
