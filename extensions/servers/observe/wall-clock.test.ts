import { expect, onTestFinished, test, vi } from 'vitest';
import { WallClock } from './wall-clock.ts';

test('a stopped clock leaves no timer that would keep the process alive', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const clock = new WallClock();
  void clock.sleep(120_000_000);
  expect(vi.getTimerCount()).toBe(1);
  clock.stop();
  void clock.sleep(120_000_000);
  expect(vi.getTimerCount()).toBe(0);
});
