import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { setAwakeTimeout, setLongTimeout } from './long-timer.ts';

const DAY_MS = 86_400_000;

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

test.each([1, 30, 100])('a timer of %i days fires once, and not early', (days) => {
  const action = vi.fn();
  setLongTimeout(action, days * DAY_MS);
  vi.advanceTimersByTime(days * DAY_MS - 1);
  expect(action).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(action).toHaveBeenCalledOnce();
});

test('a timer can be cancelled after it has been re-armed', () => {
  const cancel = setLongTimeout(expect.unreachable, 60 * DAY_MS);
  vi.advanceTimersByTime(30 * DAY_MS);
  cancel();
  expect(vi.getTimerCount()).toBe(0);
});

test('a suspension that outlasts a timeout does not use it up', async () => {
  vi.useRealTimers();
  const fired: string[] = [];
  const awake = new Promise((resolve) => setAwakeTimeout(() => resolve(fired.push('awake')), 270));
  setLongTimeout(() => fired.push('wall'), 280);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
  await awake;
  expect(fired).toEqual(['wall', 'awake']);
});
