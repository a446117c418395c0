/**
 * Appends an item, and returns the same list or a new one. Most lists of an event get only one
 * item, but V8 allocates seventeen slots at the first `push`.
 */
export function withItem<T>(list: T[], item: T): T[] {
  if (list.length === 0) return [item];
  if (list.length === 1) return [list[0] as T, item];
  list.push(item);
  return list;
}
