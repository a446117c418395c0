/** The colour scheme: that of the system, until the reader switches it. */
import { Observable } from './observable.ts';
import { IS_PRINTING } from './printing.ts';

const STORAGE_KEY = 'wavetank-theme';
const SYSTEM_IS_DARK = matchMedia('(prefers-color-scheme: dark)');
const ROOT = document.documentElement;

/** Whether the page is dark. A canvas must be redrawn when it changes. */
export const IS_DARK = new Observable(false);

function apply(chosen: string): void {
  ROOT.setAttribute('data-theme', chosen);
  const isDark = chosen === '' ? SYSTEM_IS_DARK.matches : chosen === 'dark';
  IS_DARK.set(isDark && !IS_PRINTING.value);
}

/** Switching back to the system's scheme forgets the choice. */
export function switchTheme(): void {
  const other = IS_DARK.value ? 'light' : 'dark';
  const chosen = IS_DARK.value === SYSTEM_IS_DARK.matches ? other : '';
  apply(chosen);
  withStorage((storage) => storage.setItem(STORAGE_KEY, chosen));
}

/** A browser may deny storage to local files and sandboxed pages. */
function withStorage<T>(use: (storage: Storage) => T): T | undefined {
  try {
    return use(localStorage);
  } catch {
    return undefined;
  }
}

/** The current value of a colour of the style sheet, for a canvas. */
export function colour(property: string): string {
  // A custom property keeps `light-dark()` unresolved until an element uses it.
  const probe = ROOT.appendChild(document.createElement('i'));
  probe.style.color = `var(${property})`;
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}

apply(withStorage((storage) => storage.getItem(STORAGE_KEY)) ?? '');
const applyAgain = (): void => apply(ROOT.getAttribute('data-theme') ?? '');
SYSTEM_IS_DARK.addEventListener('change', applyAgain);
IS_PRINTING.listen(applyAgain);
