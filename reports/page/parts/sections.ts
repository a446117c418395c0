/** Navigation between the sections of a page. */
import { Observable } from './observable.ts';

/** The id of a section, and its name in the top bar. */
export type SectionLink = readonly [id: string, label: string];

/** Id of the section that the reader is in. */
export const CURRENT_SECTION = new Observable('');

/** The sections that can be folded, and whether each is now. */
export const FOLDED = new Observable<Readonly<Record<string, boolean>>>({});

export function fold(id: string, isFolded: boolean): void {
  if (id in FOLDED.value) FOLDED.set({ ...FOLDED.value, [id]: isFolded });
}

/** A section becomes current when its top is this close to the top of the window, in pixels. */
const READING_LINE = 160;

/** Keeps {@link CURRENT_SECTION} up to date. Returns a function that stops it. */
export function trackSections(sections: readonly SectionLink[]): () => void {
  const topOf = (id: string) =>
    document.getElementById(id)?.getBoundingClientRect().top ?? Infinity;
  const update = (): void => {
    // The last sections cannot be scrolled to the top, so one that was jumped to stays current.
    const isAtEnd = scrollY + innerHeight >= document.documentElement.scrollHeight - 1;
    const top = topOf(CURRENT_SECTION.value);
    if (isAtEnd && top > 0 && top < innerHeight) return;
    const [id = ''] = sections.findLast(([each]) => topOf(each) <= READING_LINE) ?? [];
    CURRENT_SECTION.set(id || (sections[0]?.[0] ?? ''));
  };
  CURRENT_SECTION.set(sections[0]?.[0] ?? '');
  addEventListener('scroll', update, { passive: true });
  return () => removeEventListener('scroll', update);
}

/** Unfolds a section, scrolls to it, and moves the keyboard focus there. */
export function goToSection(id: string): void {
  const section = document.getElementById(id);
  if (section === null) return;
  fold(id, false);
  // Rendering comes later, but the page must be long enough to scroll, and its fields focusable.
  section.classList.remove('folded');
  section.tabIndex = -1;
  section.focus({ preventScroll: true });
  section.scrollIntoView();
  CURRENT_SECTION.set(id);
}

/** Goes to the next section, or with -1 to the previous one. */
export function stepSection(sections: readonly SectionLink[], by: 1 | -1): void {
  const at = sections.findIndex(([id]) => id === CURRENT_SECTION.value);
  goToSection(sections[at + by]?.[0] ?? '');
}
