/**
 * Reloads a page without losing the reader's place. A page that was opened from a file cannot
 * fetch new data, and the browser cannot restore the position of content that a script renders.
 */

/** Kept in the history entry, which survives a reload and needs no storage permission. */
interface Position {
  readonly scrollY: number;
  /** Whether each `<details>` element of the open tab is open, in document order. */
  readonly unfolded: readonly boolean[];
}

const folds = (): HTMLDetailsElement[] => [
  ...document.querySelectorAll<HTMLDetailsElement>('.panel:not([hidden]) details'),
];

export function reloadInPlace(): void {
  const position: Position = { scrollY, unfolded: folds().map(({ open }) => open) };
  history.replaceState(position, '');
  location.reload();
}

/** Returns to the position before {@link reloadInPlace}. Call it once the page is rendered. */
export function restorePosition(): void {
  const position: Position | null = history.state;
  if (position === null) return;
  history.replaceState(null, '');
  for (const [i, fold] of folds().entries()) fold.open = position.unfolded[i] ?? fold.open;
  const scroll = (): void => scrollTo(0, position.scrollY);
  scroll();
  // Again after the next frame, in which charts get their height and the address is applied.
  requestAnimationFrame(() => {
    scroll();
    requestAnimationFrame(scroll);
  });
}
