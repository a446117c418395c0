import { expect, test } from 'vitest';
import { describeFault } from './fault-words.ts';

test('a scheduler is shown by its name, and a time with its sign and unit', () => {
  expect(describeFault('scheduler', { scheduler: 'random-merge-scheduler' })).toBe(
    'random-merge-scheduler',
  );
  expect(describeFault('skew', { offsetUs: -145_000 })).toBe('clock skew offset=-145 ms');
});
