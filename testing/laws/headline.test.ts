import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { compose } from '../../checker/checker.ts';
import { compareFailures } from '../../reports/comparison/compare-failures.ts';
import { causesOf } from '../../reports/store-index/causes.ts';
import { latestOf } from '../../reports/store-index/latest.ts';
import { checksOfWorstFailure } from '../../runner/phases/worst-failure.ts';
import { failureName, failuresIn } from '../../runner/run/failed-check.ts';
import { readSoaks } from '../../runner/soak/results-folder/read-store.ts';
import {
  checksOf,
  type FailingRules,
  type FailingSeeds,
  failingRules,
  failingSeeds,
  withNights,
} from './generated-nights.ts';

const SAMPLES = { seed: 132, numRuns: 60 };

describe('law 3: every step keeps the headline', () => {
  test('`replay` and `shrink` follow the violation that heads the result', () => {
    const law = (run: FailingRules): void =>
      withNights((nights) => {
        const [headline] = nights.add(1, [run]).harms;
        const [followed] = failuresIn(checksOf(run), 0);
        expect(headline?.rules).toContain(followed && failureName(followed));
        expect(followed?.harm).toBe(headline?.harm);
      });
    fc.assert(fc.property(failingRules, law), SAMPLES);
  });

  test('the check that decides a run has reported its worst failure', () => {
    const law = (run: FailingRules): void =>
      withNights((nights) => {
        const { check } = compose(checksOfWorstFailure(checksOf(run)));
        const { failures, harms } = nights.add(1, [run]);
        const worst = failures.filter((one) => one.harms[0]?.harm === harms[0]?.harm);
        expect(worst.flatMap(({ violations }) => violations.map((one) => one.check))).toContain(
          check,
        );
      });
    fc.assert(fc.property(failingRules, law), SAMPLES);
  });

  test('a soak, its first failure, the index and the comparison name one violation', () => {
    const law = (before: FailingSeeds, runs: FailingSeeds): void =>
      withNights((nights) => {
        const [a, b] = [nights.add(1, before), nights.add(2, runs)];
        fc.pre(b.verdict === 'invalid');
        const { harm, rule, seed } = b.harms[0] ?? {};
        const soaks = readSoaks(nights.out);
        const changes = compareFailures({ ...a, expected: [] }, { ...b, expected: [] });
        const headlines = [
          b.failures[0]?.harms[0],
          latestOf({ runs: [], soaks })?.harms[0],
          changes.find(({ change }) => change !== 'disappeared')?.harms[0],
        ];
        for (const headline of headlines) expect(headline).toMatchObject({ harm, rule, seed });
        expect(b.failures[0]?.seeds[0]).toBe(seed);
        expect(causesOf([], soaks.slice(0, 1))[0]?.harms[0]?.harm).toBe(harm);
      });
    fc.assert(fc.property(failingSeeds, failingSeeds, law), SAMPLES);
  });

  test('the first failure of a night has its headline, and the seeds of all its soaks', () => {
    const law = (short: FailingSeeds, long: FailingSeeds): void =>
      withNights((nights) => {
        const reports = [nights.add(1, short), nights.add(1, long, 'ledger')];
        const { harms = [], failures = [] } =
          latestOf({ runs: [], soaks: readSoaks(nights.out) }) ?? {};
        expect(failures[0]?.seeds[0]).toBe(harms[0]?.seed);
        const total = (all: readonly { readonly count: number }[]): number =>
          all.reduce((sum, { count }) => sum + count, 0);
        expect(total(failures)).toBe(total(reports.flatMap((report) => report.failures)));
      });
    fc.assert(fc.property(failingSeeds, failingSeeds, law), SAMPLES);
  });

  test('"new" and "since" count nights, not the soaks of one night', () => {
    const law = (runs: FailingSeeds): void =>
      withNights((nights) => {
        fc.pre(runs.length > 0);
        nights.add(1, []);
        const sincesOn = (day: number): unknown[] => {
          const soaks = [nights.add(day, runs), nights.add(day, runs, 'ledger')];
          const failures = soaks.flatMap((soak) => soak.failures);
          return [...new Set(failures.map(({ knownSince }) => knownSince?.startedAt.slice(0, 10)))];
        };
        expect([sincesOn(2), sincesOn(3)]).toEqual([[undefined], ['2026-11-12']]);
        expect(latestOf({ runs: [], soaks: readSoaks(nights.out) })?.since).toMatch(/^2026-11-12/);
      });
    fc.assert(fc.property(failingSeeds, law), { ...SAMPLES, numRuns: 20 });
  });
});
