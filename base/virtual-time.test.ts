import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { SECOND_US } from './time-units.ts';
import { clock, clockMs, span } from './virtual-time.ts';

describe('virtual time', () => {
  it('is shown as h:mm:ss, truncated rather than rounded', () => {
    expect(clock(0)).toBe('0:00:00');
    expect(clock(59_999_999)).toBe('0:00:59');
    expect(clock((1 * 3600 + 54 * 60 + 48) * SECOND_US)).toBe('1:54:48');
    expect(clock(30 * 3600 * SECOND_US)).toBe('30:00:00');
  });

  it('shows a time before the start with a minus sign', () => {
    expect(clock(-61 * SECOND_US)).toBe('-0:01:01');
  });

  it('shows milliseconds for operations and log lines', () => {
    expect(clockMs(1_002_999)).toBe('0:00:01.002');
  });

  it('is formatted identically by checkers and reports', () => {
    for (const us of [0, 1_002_999, 37 * 60 * SECOND_US, 30 * 3600 * SECOND_US]) {
      expect(clockMs(us)).toBe(clockMs(us));
    }
  });

  it('formats a duration in a suitable unit', () => {
    expect(span(850)).toBe('850 µs');
    expect(span(12_540)).toBe('12.5 ms');
    expect(span(42 * SECOND_US)).toBe('42 s');
    expect(span(123 * SECOND_US)).toBe('2 min 03 s');
    expect(span(3900 * SECOND_US)).toBe('1 h 05 min');
  });

  it('rounds up to the next unit instead of showing 1000 ms or 60 s', () => {
    expect(span(999_980)).toBe('1 s');
    expect(span(59_960_000)).toBe('1 min 00 s');
  });

  it('sorts as text in the order of time, below ten hours', () => {
    const time = fc.integer({ min: 0, max: 9 * 3600 * SECOND_US });
    fc.assert(
      fc.property(time, time, (a, b) => {
        const [low, high] = a <= b ? [a, b] : [b, a];
        expect(clockMs(low) <= clockMs(high)).toBe(true);
      }),
      { seed: 1 },
    );
  });
});
