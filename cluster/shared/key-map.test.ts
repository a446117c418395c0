import { array, assert, constantFrom, integer, property, tuple } from 'fast-check';
import { expect, test } from 'vitest';
import { keySpace, makeKey } from './key.ts';
import { KeyMap } from './key-map.ts';

const SPACE = keySpace({
  tableId: 1,
  indexId: 0,
  name: 't',
  keyKinds: ['int'],
  valueKinds: [],
});

test('it behaves as a Map does, including the order of iteration', () => {
  const step = tuple(constantFrom('set', 'set', 'delete', 'get'), integer({ min: 0, max: 40 }));
  // biome-ignore lint/nursery/noFloatingPromises: a synchronous property returns no promise.
  assert(
    property(array(step, { maxLength: 200 }), (steps) => {
      const model = new Map<number, number>();
      const map = new KeyMap<number>();
      steps.forEach(([action, id], i) => {
        const key = makeKey(SPACE, [id]);
        const before = model.get(id);
        if (action === 'set') {
          model.set(id, i);
          expect(map.set(key, i)).toBe(before);
        } else if (action === 'delete') {
          model.delete(id);
          expect(map.delete(key)).toBe(before);
        } else {
          expect(map.get(key)).toBe(before);
          expect(map.has(key)).toBe(model.has(id));
        }
      });
      expect(map.size).toBe(model.size);
      expect([...map.values()]).toEqual([...model.values()]);
    }),
  );
});
