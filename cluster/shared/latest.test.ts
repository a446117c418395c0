import { expect, test } from 'vitest';
import { Latest } from './latest.ts';

test('the latest entries are remembered, and not many more', () => {
  const latest = new Latest<string>(10);
  for (let key = 0; key < 105; key++) {
    latest.set(key, String(key));
    for (let back = 0; back < Math.min(10, key); back++) {
      expect(latest.get(key - back)).toBe(String(key - back));
    }
  }
  const known = Array.from({ length: 105 }, (_, key) => latest.get(key) !== undefined);
  expect(known.filter(Boolean).length).toBeLessThan(20);
});

test('a key that is set again has its new value', () => {
  const latest = new Latest<string>(2);
  for (const key of [1, 2, 3]) latest.set(key, 'old');
  latest.set(1, 'new');
  expect(latest.get(1)).toBe('new');
});
