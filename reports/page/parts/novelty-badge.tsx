import type { JSX } from 'preact';
import { NEW } from '../../failures/novelty.ts';

/** Marks a failure as new or known; nothing if there was no earlier soak to compare with. */
export function NoveltyBadge({ novelty }: { readonly novelty: string }): JSX.Element | null {
  if (novelty === '') return null;
  return <span class={novelty === NEW ? 'badge new' : 'badge'}>{novelty}</span>;
}
