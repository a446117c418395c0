/** Navigation between the tabs of a page. The fragment of the address names a tab or a section. */

import type { ComponentChildren } from 'preact';
import { formatPlace } from '../../html/moment-link.ts';
import { listOf } from './list-state.ts';
import { Observable } from './observable.ts';

export interface Tab {
  readonly id: string;
  readonly label: string;
  /** The ids of its sections. A link to one of them opens this tab. */
  readonly sections?: readonly string[];
  /** Is first called when the tab is opened or printed. */
  draw(): ComponentChildren;
}

interface Destination {
  /** Of a tab or of a section. */
  readonly id: string;
  /** Selects the element that gets the keyboard focus, within the destination. */
  readonly focus?: string | undefined;
}

/** The place that the reader has last asked for; undefined while the page shows its first tab. */
export const DESTINATION = new Observable<Destination | undefined>(undefined);

/** Id of the open tab. */
export const CURRENT_TAB = new Observable('');

/** Opens a tab or a section, and adds it to the browser's history. */
export function goTo(id: string, focus?: string): void {
  const address = formatPlace({ section: id, ...listOf(id)?.value });
  if (location.hash !== address) history.pushState(null, '', address);
  DESTINATION.set({ id, focus });
}

/** Scrolls to a destination whose tab is open, and moves the keyboard focus there. */
export function reveal({ id, focus }: Destination): void {
  const section = document.getElementById(id);
  const isTab = id === CURRENT_TAB.value;
  for (let fold = section?.closest('details'); fold; fold = fold.parentElement?.closest('details'))
    fold.open = true;
  if (section !== null && !isTab) {
    section.tabIndex = -1;
    section.focus({ preventScroll: true });
  }
  if (focus !== undefined) section?.querySelector<HTMLElement>(focus)?.focus();
  if (isTab) scrollTo(0, 0);
  // The charts above the section get their height in the next frame.
  else requestAnimationFrame(() => section?.scrollIntoView());
}
