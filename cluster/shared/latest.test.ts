import fc from 'fast-check';
import { expect, test } from 'vitest';
import { keySpace, makeKey } from './key.ts';
import { Latest, RowTimes } from './latest.ts';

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

test('setting a key again replaces its value', () => {
  const latest = new Latest<string>(2);
  for (const key of [1, 2, 3]) latest.set(key, 'old');
  latest.set(1, 'new');
  expect(latest.get(1)).toBe('new');
});

test('transactions are found regardless of their order of arrival', () => {
  const property = fc.property(
    fc.array(fc.nat(200), { size: 'large', maxLength: 300 }),
    (starts) => {
      const latest = new Latest<number>(1000);
      for (const [i, ts] of starts.entries()) latest.set(ts, i);
      for (let ts = 0; ts <= 200; ts++)
        if ((latest.get(ts) ?? -1) !== starts.lastIndexOf(ts)) return false;
      return true;
    },
  );
  fc.assert(property, { seed: 1 });
});

test('a row has its own newest timestamp or none, and recent rows always have it', () => {
  const space = keySpace({ tableId: 1, indexId: 0, name: 't', keyKinds: ['int'], valueKinds: [] });
  const keys = Array.from({ length: 60_000 }, (_, i) => makeKey(space, [i]));
  const times = new RowTimes();
  for (const [i, key] of keys.entries()) {
    times.raise(key, i + 2);
    times.raise(key, i + 1);
  }
  const found = keys.map((key) => times.since(key, 1));
  expect(found.filter((ts, i) => ts !== 0 && ts !== i + 2)).toEqual([]);
  expect(found.slice(-1000)).not.toContain(0);
  expect(found.slice(-20_000).filter(Boolean).length).toBeGreaterThan(18_000);
  expect(keys.filter((key) => times.since(key, 60_001) > 0)).toEqual(keys.slice(-1));
});
