import fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatRoughBytes, roughly } from '../../base/full-size.ts';
import { SECOND_US } from '../../base/time-units.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { addCounters } from '../counters.ts';
import type { PressureRecord } from '../quota/pressure-record.ts';
import { countSizes, type SizeCounters } from '../quota/size-counts.ts';
import { describeSize, SIZE, summarizeSize } from './size.ts';

const MIB = 2 ** 20;
const QUERY = 'The query that sums all balances';
const FACTS = '(quota 1 GiB; production sizes, from a 1/1024 scale model)';
const OUTCOMES = {
  '.': 'completed',
  s: 'spilled',
  c: 'cancelled',
  p: 'panicked',
  i: 'interrupted',
  k: 'cancelled',
} as const;

const KILL = { fault: 'kill', atUs: 0, untilUs: 1e9 * SECOND_US } as FaultRecord;

/** A letter for each verification. A capital one was slow. The table starts with 1,000 rows. */
function sizesOf(letters: string, addedRows = 500, quotaBytes = MIB): SizeCounters {
  const pressure = [...letters].map((letter, i): PressureRecord => {
    const outcome = OUTCOMES[letter.toLowerCase() as keyof typeof OUTCOMES];
    const fromUs = 100 * i * SECOND_US;
    return {
      fromUs,
      untilUs: fromUs + (/[A-Z]/.test(letter) ? 50 : 10) * SECOND_US,
      isVerification: true,
      quotaBytes,
      peakBytes: outcome === 'completed' ? 0.44 * MIB : 1.17 * MIB,
      breachUs: outcome === 'completed' || letter === 'k' ? undefined : fromUs,
      rows: 1000 + addedRows * i,
      actions:
        letter === 'k'
          ? [{ atUs: fromUs, action: 'kill', reason: 'server limit', limitBytes: 12.8 * MIB }]
          : [],
      hasSpilled: outcome === 'spilled',
      outcome,
    };
  });
  const facts = { faults: [KILL], kindOfFault: () => 'kill tikv', scale: 1024, isRequested: false };
  return countSizes({ ...facts, pressure }) as SizeCounters;
}

const BOTH = `${QUERY} spills from about 3 million rows, and is cancelled from about 6 million ${FACTS}.`;
const LIMIT = expect.stringMatching(/ 12\.8 GiB.* 16 GiB.*--server-memory-limit/);

test.each([
  ['a steady growth', '....sssssscccc', [BOTH]],
  ['gaps after a threshold', '....ss.sisccscc', [BOTH]],
  [
    'a single early spill',
    '.s..sssssscccc',
    [BOTH, 'Below that size it spilled once, at 1.5 million.'],
  ],
  [
    'an early cancellation that a fault has slowed down',
    '.C..sssssscccc',
    [BOTH, 'Below that size it was cancelled once, at 1.5 million, when TiKV was killed.'],
  ],
  [
    'a single panic at the end',
    '....ssssssp',
    [`${QUERY} spills from about 3 million rows ${FACTS}.`, 'It panicked once, at 6 million.'],
  ],
  ['a single kill for the server', '.k..sssssscccc', [BOTH]],
  [
    'steady kills',
    '....kkk',
    [`${QUERY} is killed by the server's limit from about 3 million rows ${FACTS}.`, LIMIT],
  ],
  ['few spills before the cancellations', '....ssccc', [BOTH.replace('6 million', '4 million')]],
  ['no spill', '....ppp', [`${QUERY} panics from about 3 million rows ${FACTS}.`]],
  [
    'a table that is too large from the start',
    'cccc',
    [`${QUERY} is cancelled already at about 1 million rows ${FACTS}.`],
  ],
])('the sizes of %s (%s) are those of production', (_, letters, sentences) => {
  expect(describeSize(sizesOf(letters))).toEqual(sentences);
});

test('a table that does not grow has no threshold, but endings and a peak', () => {
  expect(describeSize(sizesOf('sccc', 1))).toEqual([
    `${QUERY} spilled once, and was cancelled 3 times, at 1 million rows (peak about 1.2 GiB, quota 1 GiB; production sizes, from a 1/1024 scale model).`,
  ]);
  expect(summarizeSize(sizesOf('sccc', 1))).toEqual({
    verification: 'cancelled 3 of 4',
    peak: '1.2 GiB',
  });
  expect(summarizeSize(sizesOf('..i', 1))).toEqual({ verification: 'completed', peak: '450 MiB' });
});

test('a kill names the limit, also at one size and in a soak of different quotas', () => {
  expect(describeSize(sizesOf('k', 1))).toContainEqual(LIMIT);
  const seeds = addCounters([sizesOf('k', 1), sizesOf('.', 1, 2 * MIB)]) as SizeCounters;
  expect(describeSize(seeds, 2)).toContainEqual(LIMIT);
});

test('a query that always fits has a row only if the user gave the size of its table', () => {
  const verdicts = { violation: undefined, runs: 1, undecided: 0, endedEarly: 0, isRunning: false };
  const linesOf = (requested: number) =>
    SIZE.describe({ ...sizesOf('...', 1), requested }, verdicts).row?.lines;
  expect(linesOf(0)).toEqual([]);
  expect(linesOf(1)?.[0]).toContain('completed in memory 3 times, at 1 million rows');
});

test('a soak gives thresholds only if every seed has them, under one quota', () => {
  const soakOf = (...seeds: SizeCounters[]): string[] =>
    describeSize(addCounters(seeds) as SizeCounters, seeds.length);
  const usual = sizesOf('....sssssscccc');
  expect(soakOf(usual, sizesOf('......sssscccc'))).toEqual([
    BOTH.replace('3 million', '3 million to 4 million'),
  ]);
  expect(soakOf(usual, sizesOf('....ssssss'))[0]).toContain('and was cancelled 4 times');
  expect(soakOf(usual, sizesOf('...', 500, 2 * MIB))).toEqual([
    `${QUERY} completed in memory 7 times, spilled 6 times, and was cancelled 4 times.`,
  ]);
});

test('whatever the endings are, a failure is mentioned, and spills begin before failures', () => {
  const letters = fc.array(fc.constantFrom('.', 's', 'c'), { minLength: 1, maxLength: 40 });
  fc.assert(
    fc.property(letters, (each) => {
      const sizes = sizesOf(each.join(''));
      expect(describeSize(sizes).join().includes('cancelled')).toBe(each.includes('c'));
      const [spills = 0, fails = Infinity] = [
        sizes.thresholds?.spilled,
        sizes.thresholds?.cancelled,
      ].map((one) => one && Number(Object.keys(one.rows)[0]));
      expect(spills).toBeLessThan(fails);
    }),
    { seed: 153 },
  );
});

test('an estimate is rounded by less than the error of the model', () => {
  fc.assert(
    fc.property(fc.integer({ min: 10, max: 1e9 }), (n) => Math.abs(roughly(n) / n - 1) < 0.15),
    { seed: 153 },
  );
  expect([0.96, 1.04].map((gib) => formatRoughBytes(gib * 2 ** 30))).toEqual(['1 GiB', '1 GiB']);
});
