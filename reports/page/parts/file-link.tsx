import type { ComponentChildren, JSX } from 'preact';

interface FileLinkProps {
  /** Relative to the page, with either kind of slash. */
  readonly path: string;
  /** Replaces the path as the text. */
  readonly children?: ComponentChildren;
}

export function FileLink({ path, children }: FileLinkProps): JSX.Element {
  return <a href={path.split(/[\\/]/).map(encodeURIComponent).join('/')}>{children ?? path}</a>;
}
