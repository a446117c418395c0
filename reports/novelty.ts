import { count } from '../base/counted.ts';

/** The novelty of a failure that no earlier soak had. */
export const NEW = 'new';

/**
 * `2 new, 1 known`, of the novelties of distinct failures. Empty if none of them had an earlier
 * soak to be compared with.
 */
export function countNovelties(novelties: readonly string[]): string {
  if (novelties.every((novelty) => novelty === '')) return '';
  const known = novelties.filter(isKnown).length;
  return `${count(novelties.length - known)} new, ${count(known)} known`;
}

export function isKnown(novelty: string): boolean {
  return novelty !== NEW && novelty !== '';
}
