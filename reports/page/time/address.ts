/** Keeps the page's address and its view in step, so that the address is a link to the moment. */
import { formatPlace, parsePlace } from '../../html/moment-link.ts';
import { CURRENT_TAB, DESTINATION, SEARCH } from '../parts/tabs.ts';
import type { View } from './view.ts';

/** Browsers limit how often a page may change its address. */
const WRITE_DELAY_MS = 300;

/** A link to a tab, by default the current one, with the cursor and the time range. */
export function linkTo(view: View, section = DESTINATION.value?.id ?? CURRENT_TAB.value): string {
  const { cursor, range, whole } = view;
  const isZoomed = range.value.fromUs > whole.fromUs || range.value.toUs < whole.toUs;
  const fragment = formatPlace({
    section,
    moment: cursor.value,
    range: isZoomed ? range.value : undefined,
    search: section === 'operations' ? SEARCH.value : undefined,
  });
  return location.href.replace(/#.*/, '') + fragment;
}

/** Applies the address to the view now, and each to the other whenever it changes. */
export function followAddress(view: View): void {
  const read = (): void => {
    const { moment, range, search } = parsePlace(location.hash);
    if (search !== undefined) SEARCH.set(search);
    if (moment !== undefined || range !== undefined) view.show(range ?? view.whole);
    if (moment !== undefined) view.moveTo(moment.atUs, moment.event);
  };
  let timer: number | undefined;
  const write = (): void => {
    clearTimeout(timer);
    timer = setTimeout(() => history.replaceState(history.state, '', linkTo(view)), WRITE_DELAY_MS);
  };
  read();
  addEventListener('hashchange', () => {
    read();
    write();
  });
  DESTINATION.listen(write);
  SEARCH.listen(write);
  view.cursor.listen(write);
  view.range.listen(write);
}
