/**
 * Removes an item from a short list, usually the last one. With high churn a list is cheaper than a
 * `Set`, which reallocates its table whenever it becomes empty.
 */
export function removeFrom<T>(list: T[], item: T): void {
  if (list[list.length - 1] === item) {
    list.pop();
    return;
  }
  const at = list.indexOf(item);
  if (at >= 0) list.splice(at, 1);
}
