import { expect, test } from 'vitest';
import type { Key } from '../../shared/key.ts';
import { DeadlockDetector } from './deadlock-detector.ts';

const LIFE_US = 3_000_000;

function waits(detector: DeadlockDetector, waiter: number, holder: number, nowUs = 0) {
  const key = { encoded: `${holder}'s` } as Key;
  return detector.detect({ waiter, holder, key }, nowUs)?.at(-1)?.key.encoded;
}

test('an edge that closes a cycle is rejected, with the key that others wait for', () => {
  const detector = new DeadlockDetector(LIFE_US);
  expect(waits(detector, 1, 2)).toBeUndefined();
  expect(waits(detector, 2, 3)).toBeUndefined();
  expect(waits(detector, 3, 1)).toBe("3's");
  expect(waits(detector, 3, 4)).toBeUndefined();
  expect(waits(detector, 4, 1)).toBe("4's");
});

test('a removed or expired edge closes no cycle', () => {
  const detector = new DeadlockDetector(LIFE_US);
  waits(detector, 1, 2);
  detector.remove(1, 2);
  expect(waits(detector, 2, 1)).toBeUndefined();
  detector.remove(2, 1);
  waits(detector, 1, 2);
  expect(waits(detector, 2, 1, LIFE_US + 1)).toBeUndefined();
});

test('a transaction may wait for several others, and every cycle is found', () => {
  const detector = new DeadlockDetector(LIFE_US);
  waits(detector, 1, 2);
  waits(detector, 1, 3);
  waits(detector, 3, 4);
  expect(waits(detector, 4, 1)).toBe("4's");
  expect(waits(detector, 2, 1)).toBe("2's");
});
