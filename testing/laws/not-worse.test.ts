import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { compareResults } from '../../reports/comparison/compare.ts';
import { describeComparison } from '../../reports/comparison/comparison-words.ts';
import type { SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import type { SoakPlan } from '../../runner/soak/folder/soak-record.ts';
import { comparedSoak } from '../../runner/soak/nights/compared-soak.ts';
import { ANY_RUNS, SHORT_RUNS } from '../../runner/soak/swarm-run-time.ts';
import { wavetankIn } from '../commands/command-line.ts';
import { FIGURE_KINDS, soakWithFigure } from '../samples/sample-figures.ts';
import { measuredSeeds } from '../samples/sample-measured.ts';
import { SAMPLE_RESULTS, sampleSoakReport } from '../samples/sample-soak.ts';
import { saveNight } from '../samples/saved-night.ts';

type Kind = keyof typeof FIGURE_KINDS;
type Seeds = readonly (readonly number[])[];

const UNCHANGED = 'no clear difference';
const RUNS = { seed: 1, numRuns: 500 } as const;

/** A soak's samples are steady or scattered, and may have zeros. */
function soaks(...kinds: Kind[]) {
  const ranges = fc.constantFrom([1, 1], [10, 13], [0, 1], [0, 20], [1, 1000]);
  return fc.tuple(fc.constantFrom(...kinds), ranges).chain(([kind, [min, max]]) => {
    const sample = fc.integer(kind === 'share' ? { min: 0, max: min ? 0 : 1 } : { min, max });
    const samples = fc.array(sample, { minLength: 1, maxLength: 8 });
    return fc.record({
      kind: fc.constant(kind),
      seeds: fc.array(samples, { minLength: 1, maxLength: 30, size: 'max' }),
      hasSameSeeds: fc.boolean(),
    });
  });
}

const ALL_KINDS = Object.keys(FIGURE_KINDS) as Kind[];

function compare(soak: { kind: Kind; seeds: Seeds; hasSameSeeds: boolean }, b: Seeds) {
  const kind = FIGURE_KINDS[soak.kind];
  const firstSeed = soak.hasSameSeeds ? 1 : 1001;
  return compareResults(soakWithFigure(kind, soak.seeds), soakWithFigure(kind, b, firstSeed));
}

function resultOf(...sides: Parameters<typeof compare>): string | undefined {
  return compare(...sides).figures[0]?.result;
}

function changed(seeds: Seeds, change: (sample: number, nthSeed: number) => number): Seeds {
  return seeds.map((samples, nth) => samples.map((sample) => change(sample, nth)));
}

describe('"Not worse" is said only if it could have been seen', () => {
  test('where equal samples are "no clear difference", a doubling would have been worse', () => {
    let examined = 0;
    const property = fc.property(soaks('latency', 'throughput', 'peak', 'downtime'), (soak) => {
      const { kind, seeds } = soak;
      const isZero = compare(soak, seeds).figures[0]?.a === 0;
      if (isZero || resultOf(soak, seeds) !== UNCHANGED) return;
      examined++;
      const doubled = changed(seeds, (sample) => sample * (kind === 'throughput' ? 0.5 : 2));
      expect(resultOf(soak, doubled)).toBe('worse');
    });
    fc.assert(property, RUNS);
    expect(examined).toBeGreaterThan(RUNS.numRuns / 4);
  });

  test('where a share is "no clear difference", a change to all or none would be seen', () => {
    const property = fc.property(soaks('share'), (soak) => {
      if (resultOf(soak, soak.seeds) !== UNCHANGED) return;
      const extremes = [0, 1].map((sample) => changed(soak.seeds, () => sample));
      expect(extremes.some((b) => /worse|better/.test(resultOf(soak, b) ?? ''))).toBe(true);
    });
    fc.assert(property, RUNS);
  });

  test('seeds that stall, and a peak 20 times higher, are not "no clear difference"', () => {
    const property = fc.property(soaks('throughput', 'peak'), fc.nat(30), (soak, last) => {
      const seeds = changed(soak.seeds, (sample) => sample + 1);
      const highest = Math.max(...seeds.flat());
      const damaged = seeds.map((samples, nth) => {
        if (nth > last) return samples;
        return soak.kind === 'peak' ? samples.with(0, 20 * highest) : samples.map(() => 0);
      });
      expect(['worse', 'too few samples']).toContain(resultOf({ ...soak, seeds }, damaged));
    });
    fc.assert(property, RUNS);
  });

  test('the headline says "too few samples" if any figure is undecided and none has changed', () => {
    const property = fc.property(soaks(...ALL_KINDS), soaks(...ALL_KINDS), (x, y) => {
      const figures = [x, y].flatMap((soak) => compare(soak, soak.seeds).figures);
      const headline = describeComparison({ ...compare(x, x.seeds), figures });
      const isDecided = figures.every(({ result }) => result === UNCHANGED);
      expect(headline.includes('too few samples')).toBe(!isDecided);
    });
    fc.assert(property, { ...RUNS, numRuns: 100 });
  });

  test('the trend does not clear a night that is far worse than the oldest', async () => {
    const steps = fc.array(fc.constantFrom(1.2, 1.5, 3), { minLength: 5, maxLength: 7 });
    const sizes = fc.constantFrom(1, 6, 20);
    const property = fc.asyncProperty(steps, sizes, fc.boolean(), async (factors, seeds, same) => {
      const home = mkdtempSync(join(tmpdir(), 'wavetank-not-worse-'));
      try {
        let downtime = 1;
        for (const [nth, factor] of [1, ...factors, 1].entries()) {
          downtime *= factor;
          const results = measuredSeeds(same ? 1 : 100 * nth, seeds, { downtime });
          saveNight(join(home, 'store'), nth + 1, results);
        }
        const { stderr } = await wavetankIn(home, 'report', '--no-open');
        expect(stderr).toMatch(/trend: (?:worse than before: mean downtime|too few seeds)/);
      } finally {
        rmSync(home, { recursive: true });
      }
    });
    await fc.assert(property, { ...RUNS, numRuns: 6 });
  });

  test('two set-ups are the same only if their plans are', () => {
    const fault = fc.record({
      atUs: fc.constant(0),
      untilUs: fc.constantFrom(1, 2),
      nemesis: fc.constant('plan'),
      fault: fc.constantFrom('kill', 'pause'),
      target: fc.constantFrom('tikv-0', 'pd-0'),
      parameters: fc.constant({}),
    });
    const parts = {
      case: fc.constantFrom('bank', 'a/own.mjs', 'b/own.mjs'),
      checkDeterminism: fc.boolean(),
      faults: fc.array(fault, { maxLength: 2 }),
      runTime: fc.constantFrom(SHORT_RUNS, ANY_RUNS),
      pins: fc.constantFrom({}, { concurrency: 2 }, { tikv: 5 }),
    };
    const report = sampleSoakReport(SAMPLE_RESULTS);
    const some = fc.record(parts, { requiredKeys: [] });
    const property = fc.property(fc.record(parts), some, (first, differs) => {
      const plans = [first, { ...first, ...differs }].map(
        ({ case: name, checkDeterminism, ...swarm }): SoakPlan => {
          return { case: name, checkDeterminism, swarm: { ...swarm, nemeses: [] } };
        },
      );
      const [a, b] = plans.map((plan) => {
        const record = { plan, seeds: '1', versions: { wavetank: '1' } };
        return comparedSoak({ path: 'soak', record } as SoakFolder, report, []);
      });
      const isSame = a && b && compareResults(a, b).setup.length === 0;
      expect(isSame).toBe(JSON.stringify(plans[0]) === JSON.stringify(plans[1]));
    });
    fc.assert(property, RUNS);
  });
});
