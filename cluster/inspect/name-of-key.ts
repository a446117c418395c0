import type { Key } from '../shared/key.ts';

/** A row or index entry: `ledger_accounts(7)`. */
export function nameOfKey(key: Key): string {
  return `${key.space.name}(${key.values.map((value) => value ?? 'NULL').join(', ')})`;
}
