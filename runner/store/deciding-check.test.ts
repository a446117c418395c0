import { expect, test } from 'vitest';
import { decidingCheckOf } from './deciding-check.ts';

const checks = [
  { name: 'first', verdict: 'invalid', cause: 'a row is missing' },
  { name: 'second', verdict: 'invalid', cause: 'a row is missing' },
  { name: 'third', verdict: 'invalid', cause: 'the total is wrong' },
] as const;

test('the deciding check is found even if another has the same cause', () => {
  const run = { verdict: 'invalid', cause: 'a row is missing', check: 'second', checks } as const;
  expect(decidingCheckOf(run)?.name).toBe('second');
});

test('it is also found in the summary of an older release, which does not name it', () => {
  expect(decidingCheckOf({ verdict: 'invalid', cause: 'the total is wrong', checks })?.name).toBe(
    'third',
  );
});
