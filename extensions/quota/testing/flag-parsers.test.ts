import { expect, test } from 'vitest';
import { refusedAdviceIn } from '../../../testing/advice/accepted-advice.ts';

test.each([
  ['npx wavetank quota <file> --target=mysql://… --upto=1MB', /unknown option/],
  ['so add --up-to=8,8MiB to try more', /--up-to: expected/],
])('the advice %s is refused', (text, reason) => {
  expect(refusedAdviceIn(text)).toEqual([expect.stringMatching(reason)]);
});
