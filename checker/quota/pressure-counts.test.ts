import { expect, test } from 'vitest';
import { countPressure, sessionPanicsIn, verificationEndings } from './pressure-counts.ts';
import type { PressureAction, PressureRecord } from './pressure-record.ts';
import { describeEndings } from './pressure-words.ts';

const SECOND_US = 1_000_000;

/** A verification in its own second, on a table of 1,000 rows for each second. */
function verification(
  second: number,
  outcome: PressureRecord['outcome'],
  ...steps: (readonly [PressureAction['action'], PressureAction['reason']])[]
): PressureRecord {
  const atUs = second * SECOND_US;
  return {
    fromUs: atUs,
    untilUs: atUs + 1,
    isVerification: true,
    quotaBytes: 1024,
    rows: 1000 * second,
    breachUs: steps.some(([, reason]) => reason === 'quota') ? atUs : undefined,
    actions: steps.map(([action, reason]) => ({ atUs, action, reason })),
    hasSpilled: outcome === 'spilled',
    outcome,
  };
}

const GROWING = [
  verification(1, 'completed'),
  verification(2, 'spilled', ['spill', 'forced']),
  verification(3, 'completed', ['spill', 'soft limit']),
  verification(4, 'cancelled', ['kill', 'server limit']),
  verification(5, 'spilled', ['spill', 'soft limit']),
  verification(6, 'spilled', ['spill', 'soft limit'], ['spill', 'quota']),
  verification(7, 'cancelled', ['spill', 'quota'], ['cancel', 'quota']),
];

test('only a statement that reached its own quota is a breach', () => {
  const { breaches, belowQuota } = countPressure(GROWING, [], true);
  expect(breaches).toMatchObject({ total: 2, spilled: 1, cancelled: 1 });
  expect(belowQuota).toEqual({ forced: 1, completed: 1, killed: 1, spilled: 1 });
});

test('the first spill, breach and cancellation are those that the size of the table caused', () => {
  expect(countPressure(GROWING, [], true).first).toMatchObject({
    spill: { rows: 5000 },
    breach: { rows: 6000 },
    cancel: { rows: 7000 },
  });
});

test("a panic at the server's limit is counted, although it is no breach", () => {
  const counts = countPressure([verification(1, 'panicked', ['kill', 'server limit'])], [], true);
  expect([counts.breaches.total, sessionPanicsIn(counts)]).toEqual([0, 1]);
});

test.each([
  ['completed', 'rate limit', 'was throttled and then succeeded once'],
  ['completed', 'log', 'completed in memory once'],
  ['interrupted', 'rate limit', 'was ended by a fault or KILL once'],
  ['spilled', 'rate limit', 'spilled once'],
] as const)('a breach that ends %s after the action %s %s', (outcome, action, words) => {
  const counts = countPressure([verification(1, outcome, [action, 'quota'])], [], true);
  expect(describeEndings(verificationEndings(counts))).toBe(words);
});
