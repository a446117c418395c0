import { expect, test } from 'vitest';
import { defectsOf } from './causes.ts';

test('checks that fail in the same runs are one defect, named after the most frequent', () => {
  const runs = [
    { signature: 'lost' },
    { signature: 'lost', also: ['sum'] },
    { signature: 'lost' },
    { signature: 'sum', also: ['lost'] },
    { signature: 'sum' },
    { signature: 'other' },
    { signature: 'other', also: ['x'] },
    { signature: 'rare', also: ['sum'] },
  ];
  expect(Object.fromEntries(defectsOf(runs))).toEqual({
    lost: 'lost',
    sum: 'lost',
    rare: 'lost',
    other: 'other',
  });
});

test('a failure that coincides with another in one of three runs is a separate defect', () => {
  const rare = [
    { signature: 'rare', also: ['often'] },
    { signature: 'rare' },
    { signature: 'rare' },
  ];
  const often = Array.from({ length: 9 }, () => ({ signature: 'often' }));
  expect(defectsOf([...rare, ...often]).get('rare')).toBe('rare');
});
