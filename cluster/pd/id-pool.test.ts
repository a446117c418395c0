import { expect, test } from 'vitest';
import { IdPool } from './id-pool.ts';

test('a pool whose first save fails tries again, although nobody can take an id', () => {
  const saves: ((first: number | undefined) => void)[] = [];
  const pool = new IdPool((_count, done) => saves.push(done));
  saves[0]?.(undefined);
  saves[1]?.(5000);
  expect(pool.take()).toBe(5000);
});
