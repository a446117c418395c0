import { expect, test } from 'vitest';
import { defectsOf } from './causes.ts';

test('what several checks see in the same runs is one defect, named by the most frequent', () => {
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

test('what was seen beside another failure once in three runs is a defect of its own', () => {
  const rare = [
    { signature: 'rare', also: ['often'] },
    { signature: 'rare' },
    { signature: 'rare' },
  ];
  const often = Array.from({ length: 9 }, () => ({ signature: 'often' }));
  expect(defectsOf([...rare, ...often]).get('rare')).toBe('rare');
});
