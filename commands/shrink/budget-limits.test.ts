import { expect, onTestFinished, test, vi } from 'vitest';
import { BudgetLimits } from './budget-limits.ts';

test('a limit moves when the machine turns out to be busy', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let slowdown = 1;
  const limit = new BudgetLimits(new AbortController().signal, () => slowdown).after(1000);
  vi.advanceTimersByTime(900);
  slowdown = 3;
  vi.advanceTimersByTime(2000);
  expect(limit.aborted).toBe(false);
  vi.advanceTimersByTime(100);
  expect(limit.aborted).toBe(true);
});
