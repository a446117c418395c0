import { describe, expect, test } from 'vitest';
import { describeDivergence } from './replay.ts';

function trace(...hashes: string[]) {
  return hashes.map((hash, i) => ({ events: (i + 1) * 4096, timeUs: (i + 1) * 1_000_000, hash }));
}

describe('where two traces diverge', () => {
  test('is between the last checkpoint that agrees and the first that does not', () => {
    expect(describeDivergence(trace('a', 'b', 'c'), trace('a', 'x', 'y'))).toBe(
      'the traces diverge between events 4096 and 8192, 1s to 2s of virtual time',
    );
  });

  test('may be before the first checkpoint', () => {
    expect(describeDivergence(trace('a'), trace('b'))).toBe(
      'the traces diverge between events 0 and 4096, 0s to 1s of virtual time',
    );
  });

  test('may be after the last that both have', () => {
    expect(describeDivergence(trace('a', 'b'), trace('a'))).toBe(
      'the traces agree up to event 4096, at 1s of virtual time, and diverge after it',
    );
  });
});
