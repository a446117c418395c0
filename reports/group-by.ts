/** Things by their key, in the order in which they come: `Map.groupBy` is not in Node 20. */
export function groupBy<T>(things: Iterable<T>, keyOf: (thing: T) => string) {
  const groups = new Map<string, [T, ...T[]]>();
  for (const thing of things) {
    const key = keyOf(thing);
    if (groups.has(key)) groups.get(key)?.push(thing);
    else groups.set(key, [thing]);
  }
  return groups;
}
