import { Observable } from './observable.ts';

/** While this is true, a page draws all its tabs and all the rows of its lists. */
export const IS_PRINTING = new Observable(false);

let unfolded: HTMLDetailsElement[] = [];

/** Opens every fold until the printing has ended. */
export function unfoldForPrinting(): void {
  unfolded = [...document.querySelectorAll('details')].filter(({ open }) => !open);
  for (const fold of unfolded) fold.open = true;
}

function setPrinting(isPrinting: boolean): void {
  // Charts measure their room before the print styles apply, so this class narrows the page.
  document.documentElement.classList.toggle('printing', isPrinting);
  IS_PRINTING.set(isPrinting);
}

addEventListener('beforeprint', () => setPrinting(true));
addEventListener('afterprint', () => {
  for (const fold of unfolded) fold.open = false;
  setPrinting(false);
});
