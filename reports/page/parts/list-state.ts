/** What a list shows. It is part of the address, so that a link can set it and Back can undo it. */

import type { Place } from '../../html/moment-link.ts';
import { Observable } from './observable.ts';

export type ListState = Pick<Place, 'search' | 'only' | 'open'>;

/** By the id of the tab that has the list. */
export const LISTS = {
  operations: new Observable<ListState>({}),
  logs: new Observable<ListState>({}),
  finished: new Observable<ListState>({}),
};

export function listOf(tab: string | undefined): Observable<ListState> | undefined {
  return tab !== undefined && Object.hasOwn(LISTS, tab)
    ? LISTS[tab as keyof typeof LISTS]
    : undefined;
}

/** Shows in the list of a tab what an address names. */
export function applyPlace({ section, search, only, open }: Place): void {
  listOf(section)?.set({ search, only, open });
}
