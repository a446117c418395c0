import { expect, test } from 'vitest';
import { rotationOf } from './rotation.ts';

test('a new case joins the rotation after the listed turns, which keep their seeds', () => {
  expect(rotationOf(['a', 'b', 'a'], ['new', 'a', 'b'])).toEqual(['a', 'b', 'a', 'new', 'a']);
});

test('with any number of cases, a shard gets each of them in one rotation', () => {
  for (let count = 17; count <= 40; count++) {
    const rotation = rotationOf([], [...Array(count).keys()]);
    for (let shards = 1; shards <= 16; shards++) {
      const own = rotation.map((_, turn) => rotation[(turn * shards) % rotation.length]);
      expect(new Set(own).size, `${count} cases, ${shards} shards`).toBe(count);
    }
  }
});
