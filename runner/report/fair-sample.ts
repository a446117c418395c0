import { groupBy } from '../../base/group-by.ts';

/**
 * At most `limit` items, in their order. Every kind gets an equal share, so rare kinds are kept in
 * full, and frequent ones are sampled evenly.
 */
export function fairSample<T>(all: readonly T[], kindOf: (item: T) => string, limit: number): T[] {
  const groups = [...groupBy(all, kindOf).values()].sort((a, b) => a.length - b.length);
  const kept = new Set<T>();
  for (const [i, items] of groups.entries()) {
    const share = Math.min(items.length, Math.floor((limit - kept.size) / (groups.length - i)));
    for (let n = 0; n < share; n++) kept.add(items[Math.floor((n * items.length) / share)] as T);
  }
  return all.filter((item) => kept.has(item));
}
