import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  compareFailures,
  type FailuresOfResult,
} from '../../reports/comparison/compare-failures.ts';
import { harmsOf } from '../../reports/failures/rank.ts';
import { HARMS, type Harm, harmsData } from '../../rules/harm.ts';
import type { Violation } from '../../rules/violation.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { sampleViolation } from '../samples/sample-violation.ts';
import { type FailingSeeds, failingRules, failingSeeds, withNights } from './generated-nights.ts';

const SAMPLES = { seed: 132, numRuns: 60 };

const harmsIn = ({ harms }: Pick<SoakReport, 'harms'>): Harm[] => harms.map(({ harm }) => harm);

const newHarmsIn = ({ failures }: SoakReport): Harm[] =>
  failures.filter(({ knownSince }) => knownSince === undefined).flatMap(harmsIn);

describe('law 2: more damage never gives a milder result', () => {
  test('a harm that no earlier night had is new, and has appeared, whatever else is known', () => {
    const law = (before: FailingSeeds, tonight: FailingSeeds): void =>
      withNights((nights) => {
        const [a, b] = [nights.add(1, before), nights.add(2, tonight)];
        const added = harmsIn(b).filter((harm) => !harmsIn(a).includes(harm));
        expect(newHarmsIn(b)).toEqual(expect.arrayContaining(added));
        const changes = compareFailures({ ...a, expected: [] }, { ...b, expected: [] });
        const appeared = changes.filter(({ change }) => change === 'appeared').flatMap(harmsIn);
        expect(appeared).toEqual(expect.arrayContaining(added));
      });
    fc.assert(fc.property(failingSeeds, failingSeeds, law), SAMPLES);
  });

  test('further violations neither soften the headline nor make new damage to data known', () => {
    const property = fc.property(failingSeeds, failingRules, failingRules, (before, run, further) =>
      withNights((nights) => {
        nights.add(1, before);
        const less = nights.add(2, [run]);
        const more = nights.add(2, [[...new Set([...further, ...run])]], 'ledger');
        const rankOf = (soak: SoakReport): number => HARMS.indexOf(harmsIn(soak)[0] as Harm);
        expect(rankOf(more)).toBeLessThanOrEqual(rankOf(less));
        const damage = less.failures
          .filter(({ knownSince, harms }) => !knownSince && harmsData(harms[0]?.harm))
          .filter(({ violations }) => violations.every(({ harm }) => harmsData(harm)));
        if (damage.length > 0) expect(newHarmsIn(more).some(harmsData)).toBe(true);
      }),
    );
    fc.assert(property, SAMPLES);
  });

  test('damaged data is not attributed to another failure without a traced link', () => {
    const law = (runs: FailingSeeds): void =>
      withNights((nights) => {
        const { failures } = nights.add(1, runs);
        const damaging = failures.filter((failure) => harmsIn(failure).some(harmsData));
        const causes = damaging.map(({ violations: [cause] }) => cause);
        expect(causes.filter((cause) => !harmsData(cause?.harm))).toEqual([]);
      });
    fc.assert(fc.property(failingSeeds, law), SAMPLES);
  });

  test('damage has not disappeared because the next replay could not trace it', () => {
    const damage = sampleViolation('ledger.causality-contiguous');
    const traced = sampleViolation('requests.rows-sent', { isTraced: true });
    const resultWith = (...violations: Violation[]): FailuresOfResult => ({
      failures: [{ violations, harms: harmsOf([violations]), check: '', cause: '', count: 1 }],
      expected: [],
    });
    const changes = compareFailures(resultWith(traced, damage), resultWith(damage));
    expect(changes.map(({ change }) => change)).toEqual(['remains']);
  });

  test('a night that repeats the one before has nothing new', () => {
    const law = (runs: FailingSeeds): void =>
      withNights((nights) => {
        nights.add(1, runs);
        expect(newHarmsIn(nights.add(2, runs))).toEqual([]);
      });
    fc.assert(fc.property(failingSeeds, law), SAMPLES);
  });
});
