import { expect, test } from 'vitest';
import { StartProgress } from './start-progress.ts';

/** Logs one line every 30 s, and returns why the wait ended. */
function failureWith(lineAt: (step: number) => string): string | undefined {
  const progress = new StartProgress(60_000);
  for (let step = 0; step < 100; step++) {
    progress.add(lineAt(step));
    const failure = progress.failureAfter(step * 30_000);
    if (failure !== undefined) return failure;
  }
  return undefined;
}

test('a server that only retries is given up after the timeout', () => {
  expect(failureWith((step) => `[00:${step}] PD is unreachable`)).toMatch(
    /^no response after 90 s, and no progress/,
  );
});

test('a server that logs new messages is awaited far longer, but not forever', () => {
  expect(failureWith((step) => `created table ${'t'.repeat(step)}`)).toBe(
    'no response after 930 s',
  );
});
