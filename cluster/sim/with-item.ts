/**
 * The list with one more item; it may be the same list. Most lists of an event get one item, and
 * at the first `push` V8 makes room for seventeen.
 */
export function withItem<T>(list: T[], item: T): T[] {
  if (list.length === 0) return [item];
  if (list.length === 1) return [list[0] as T, item];
  list.push(item);
  return list;
}
