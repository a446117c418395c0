/** Keeps the page's address and its view in step, so that the address is a link to the moment. */

import { formatPlace, parsePlace } from '../../html/moment-link.ts';
import { applyPlace, LISTS, listOf } from '../parts/list-state.ts';
import { CURRENT_TAB, DESTINATION } from '../parts/tabs.ts';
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
    ...listOf(section)?.value,
  });
  return location.href.replace(/#.*/, '') + fragment;
}

/** Applies the address to the view now, and each to the other whenever it changes. */
export function followAddress(view: View): void {
  const read = (): void => {
    const place = parsePlace(location.hash);
    const { moment, range } = place;
    applyPlace(place);
    if (moment !== undefined || range !== undefined) view.show(range ?? view.whole);
    if (moment !== undefined) view.moveTo(moment.atUs, moment.event);
  };
  let timer: number | undefined;
  const write = (): void => {
    clearTimeout(timer);
    timer = setTimeout(() => writeAddress(linkTo(view)), WRITE_DELAY_MS);
  };
  read();
  addEventListener('hashchange', () => {
    read();
    write();
  });
  DESTINATION.listen(write);
  for (const list of Object.values(LISTS)) list.listen(write);
  view.cursor.listen(write);
  view.range.listen(write);
}

/** A new search is a step that Back undoes. Further typing belongs to the same step. */
function writeAddress(address: string): void {
  const [before, now] = [parsePlace(location.hash), parsePlace(new URL(address).hash)];
  const [was = '', is = ''] = [before.search, now.search];
  const isTyping = was !== '' && is !== '' && (is.startsWith(was) || was.startsWith(is));
  if (was === is || isTyping) history.replaceState(history.state, '', address);
  else history.pushState(null, '', address);
}
