import { describe, expect, test } from 'vitest';
import { figuresOf } from '../../checker/figures/compared.ts';
import type { RowCounters } from '../../checker/figures/row-counters.ts';
import { countPerformance } from '../../checker/rows/performance.ts';
import { sampledSeeds } from '../../runner/soak/nights/soak-figures.ts';
import { measuredSeeds, type SampleBuild } from '../../testing/samples/sample-measured.ts';
import { SAMPLE_RESULTS, sampleSoakReport } from '../../testing/samples/sample-soak.ts';
import type { FigureResult, ResultComparison } from '../model/comparison.ts';
import { renderComparisonText } from '../text/comparison-text.ts';
import { type ComparedResult, compareResults } from './compare.ts';
import { describeComparison } from './comparison-words.ts';

const PEAK = 'peak memory of the verification at full size';
const KILL = 'mean downtime when a server fails';

function soak(first: number, seeds: number, build: SampleBuild = {}): ComparedResult {
  return {
    kind: 'soak',
    side: { folder: `soak-${first}`, title: 'ledger', verdict: 'valid' },
    setup: [],
    isSimulated: true,
    lengthUs: 100,
    tested: { cases: ['ledger'], hasFaults: true, idleChecks: [] },
    failures: [],
    expected: [],
    runs: sampledSeeds(measuredSeeds(first, seeds, build)),
  };
}

function named(wanted: FigureResult, { figures }: ResultComparison): string[] {
  return figures.filter(({ result }) => result === wanted).map(({ name }) => name);
}

describe('soaks with different seeds', () => {
  const pairs = (count: number, build?: SampleBuild): ResultComparison[] =>
    Array.from({ length: count }, (_, nth) =>
      compareResults(soak(100 * nth + 1, 20), soak(100 * nth + 51, 20, build)),
    );

  test('of one build are rarely called worse', () => {
    const alarms = pairs(100).filter((comparison) => named('worse', comparison).length > 0);
    expect(alarms.length).toBeLessThanOrEqual(3);
  });

  test.each([
    [{ downtime: 2 }, [KILL]],
    [{ verificationMemory: 2 }, ['memory of the verification per added row', PEAK]],
  ])('name the figures that %o has doubled, and no others', (build, names) => {
    for (const comparison of pairs(10, build)) {
      expect(named('worse', comparison).sort()).toEqual(names);
    }
  });

  test('are better in the other direction, and the largest change comes first', () => {
    const comparison = compareResults(
      soak(1, 20, { downtime: 4, verificationMemory: 2 }),
      soak(51, 20),
    );
    expect(comparison.figures[0]).toMatchObject({ name: KILL, result: 'better' });
    expect(describeComparison(comparison)).toBe('3 figures are better');
  });

  test('have too few samples if each has three seeds, however large the change', () => {
    const comparison = compareResults(soak(1, 3), soak(51, 3, { downtime: 10 }));
    expect(new Set(comparison.figures.map(({ result }) => result))).toEqual(
      new Set(['too few samples']),
    );
    expect(describeComparison(comparison)).toContain('too few samples to compare the figures');
    expect(renderComparisonText(comparison, { colour: false })).not.toContain(KILL);
  });

  test('do not report a certain change of 5 %', () => {
    const comparison = compareResults(soak(1, 300), soak(501, 300, { downtime: 1.05 }));
    const figure = comparison.figures.find(({ name }) => name === KILL);
    expect(figure).toMatchObject({ result: 'no clear difference' });
    expect(figure?.p).toBeLessThan(0.001);
  });
});

test('three seeds are enough if both soaks have the same, unless their generators differ', () => {
  const [a, b] = [soak(1, 3), soak(1, 3, { downtime: 2 })];
  expect(named('worse', compareResults(a, b))).toEqual([KILL]);
  const setup = [{ name: 'generator', value: 'version 9', role: 'generator' }] as const;
  expect(named('worse', compareResults(a, { ...b, setup }))).toEqual([]);
});

test('faults without downtime do not hide that the others have doubled', () => {
  const withDowntimes = (factor: number): ComparedResult => {
    const waits = Array.from({ length: 12 }, (_, nth) => [factor * (100 + 5 * nth), 1]);
    const histogram = { 0: 20, ...Object.fromEntries(waits) };
    const counters = {
      faults: { effective: 32, downtime: { 'kill tikv': { overlapped: 0, histogram } } },
    };
    return {
      ...soak(1, 0),
      runs: [{ seed: `${factor}`, case: 'ledger', figures: figuresOf(counters) }],
      kind: 'run',
    };
  };
  expect(named('worse', compareResults(withDowntimes(1), withDowntimes(2)))).toEqual([KILL]);
});

/** Two soaks of twelve different seeds. The figures of the second have the factor 2. */
function worseWithDoubled(countersOf: (nth: number, factor: number) => RowCounters): string[] {
  const [a, b] = [1, 2].map((factor): ComparedResult => {
    const runs = Array.from({ length: 12 }, (_, nth) => ({
      seed: `${factor}00${nth}`,
      case: 'ledger',
      figures: figuresOf(countersOf(nth, factor)),
    }));
    return { ...soak(1, 0), runs };
  }) as [ComparedResult, ComparedResult];
  return named('worse', compareResults(a, b));
}

test('nor do they hide it in the mean of a seed, even beside negligible downtimes', () => {
  const worse = worseWithDoubled((nth, factor) => {
    const histogram = { 0: nth, 1: nth % 2, [factor * (100 + 5 * nth)]: 1 };
    return {
      faults: {
        effective: nth + 1 + (nth % 2),
        downtime: { 'kill tikv': { overlapped: 0, histogram } },
      },
    };
  });
  expect(worse).toEqual([KILL]);
});

test('memory that does not grow with the rows is a sample of zero', () => {
  const worse = worseWithDoubled((nth, factor) => {
    const verifications = [10, 300].map((rows) => ({
      rows,
      bytes: 30_000 * (nth + 1) + (factor - 1) * 10 * rows,
    }));
    return { performance: countPerformance({ load: [], verifications, residentBytes: [] }) };
  });
  expect(worse).toEqual(['memory of the verification per added row']);
});

test('a doubled cost of each row is found although the fixed cost of the seeds varies', () => {
  const worse = worseWithDoubled((nth, factor) => {
    const verifications = [10, 150, 300].map((rows) => ({
      rows,
      bytes: 30_000 * (nth + 1) + factor * (25 + nth) * rows,
    }));
    return { performance: countPerformance({ load: [], verifications, residentBytes: [] }) };
  });
  expect(worse).toEqual(['memory of the verification per added row']);
});

test('two runs have one peak each, which decides nothing', () => {
  const withMebibytes = (...samples: number[]): ComparedResult => {
    const counters = {
      performance: countPerformance({
        load: [],
        verifications: [],
        residentBytes: samples,
      }),
    };
    const runs = [{ seed: '1', case: 'ledger', figures: figuresOf(counters) }];
    return { ...soak(1, 0), isSimulated: false, runs };
  };
  // TiDB v8.5.3 in its first minute, without and with 400 MiB more of live heap.
  const base = withMebibytes(306, 541, 776, 1015, 1252, 1453, 1454, 1471, 1489, 1507, 1527);
  const larger = withMebibytes(768, 951, 1185, 1422, 1660, 1898, 2136, 2374, 2612, 2850, 3096);
  const comparison = compareResults(base, larger);
  expect(comparison.figures).toMatchObject([{ samples: [1, 1], result: 'too few samples' }]);
  expect(describeComparison(comparison)).toContain('too few samples');
});

describe('like is compared with like', () => {
  const [a, b] = [soak(1, 20), soak(51, 20, { downtime: 2, verificationMemory: 2 })];
  const on = (value: string, isSimulated: boolean) =>
    ({ isSimulated, setup: [{ name: 'machine', value, role: 'machine' }] }) as const;

  test('another load makes every figure incomparable', () => {
    const setup = [{ name: 'concurrency', value: '8', role: 'load' }] as const;
    const comparison = compareResults(a, { ...b, setup });
    expect(named('incomparable', comparison)).toHaveLength(comparison.figures.length);
    expect(comparison.notes).toEqual([
      'The loads differ (concurrency), so no figure is comparable.',
    ]);
  });

  test('another machine matters on real servers, and only for some figures', () => {
    const real = compareResults({ ...a, ...on('x', false) }, { ...b, ...on('y', false) });
    expect(named('incomparable', real)).toContain(KILL);
    expect(named('worse', real)).toHaveLength(2);
    expect(real.notes).toEqual([expect.stringContaining('The machines differ')]);
    const simulated = compareResults({ ...a, ...on('x', true) }, { ...b, ...on('y', true) });
    expect(named('incomparable', simulated)).toEqual([]);
    expect(simulated.setup).toEqual([{ name: 'machine', a: 'x', b: 'y' }]);
  });

  test('a machine that was not recorded is assumed to be the same, and that is said', () => {
    const comparison = compareResults({ ...a, isSimulated: false }, { ...b, ...on('y', false) });
    expect(named('worse', comparison)).toContain(KILL);
    expect(comparison.notes).toEqual([expect.stringContaining('assumed to be the same')]);
  });

  test('a longer workload makes only the peaks incomparable', () => {
    expect(named('incomparable', compareResults(a, { ...b, lengthUs: 200 })).sort()).toEqual([
      PEAK,
      'peak resident memory of TiDB',
    ]);
  });
});

describe('failures', () => {
  const failing = (...seeds: string[]): ComparedResult => ({
    ...soak(1, 0),
    failures: sampleSoakReport(SAMPLE_RESULTS.filter(({ seed }) => seeds.includes(seed))).failures,
  });
  const changesOf = ({ failures }: ResultComparison) =>
    failures.map(({ change, check }) => `${check} ${change}`);

  test('that appear, remain or disappear are listed by their harm', () => {
    const comparison = compareResults(failing('9', '12'), failing('10', '11'));
    expect(changesOf(comparison)).toEqual([
      'ledger.acked-present appeared',
      'ledger.total-zero remains',
      'worker disappeared',
    ]);
    expect(describeComparison(comparison)).toBe(
      '1 failure appeared (lost data); 1 failure did not recur',
    );
  });

  test.each([
    [{ cases: [] }, {}, 'B has no verdict'],
    [{ cases: ['bank'] }, {}, 'B did not run the case ledger'],
    [{ idleChecks: ['ledger.acked-present'] }, {}, 'B did not check ledger.acked-present'],
    [{ hasFaults: false }, {}, 'B had no faults'],
    [{}, { lengthUs: 10 }, 'B was too short'],
    [{}, { isSimulated: false }, 'only one result is simulated'],
  ])('have not disappeared if B could not have shown them: %j %j', (tested, scope, reason) => {
    const b = { ...failing(), ...scope, tested: { ...failing().tested, ...tested } };
    const comparison = compareResults(failing('10'), b);
    expect(changesOf(comparison)).toEqual(['ledger.acked-present undecided']);
    expect(describeComparison(comparison)).toBe(
      `cannot tell whether 1 failure would recur (lost data): ${reason}`,
    );
  });

  test('appear although a known defect with their signature was accepted before', () => {
    const b = failing('10');
    const violations = b.failures.flatMap((one) => one.violations);
    const changesAfter = (expected: typeof violations): string[] =>
      changesOf(compareResults({ ...failing(), expected }, b));
    expect(changesAfter(violations)).toEqual(['ledger.acked-present remains']);
    expect(changesAfter(violations.map((one) => ({ ...one, isKnownDefect: true })))).toEqual([
      'ledger.acked-present appeared',
    ]);
  });

  test('that have become expected have not disappeared', () => {
    const a = failing('10');
    const b = { ...failing(), expected: a.failures.flatMap(({ violations }) => violations) };
    expect(changesOf(compareResults(a, b))).toEqual(['ledger.acked-present remains']);
  });
});

test('one simulated seed on two nights needs no statistics', () => {
  const [same, slower] = [soak(1, 1), soak(1, 1, { downtime: 2 })];
  expect(describeComparison(compareResults(same, same))).toBe('no clear difference');
  expect(named('worse', compareResults(same, slower))).toEqual([KILL]);
  const real = { ...same, isSimulated: false };
  expect(describeComparison(compareResults(real, real))).toContain('too few samples');
});

test('a difference that all scenarios share is listed once, and a red scenario is named', () => {
  const setupWith = (bug: string, quota: string) =>
    ['bank', 'ledger'].flatMap((of) => [
      { name: 'bug', value: bug, of },
      { name: 'mem-quota', value: of === 'bank' ? quota : '1MB', of },
    ]);
  const side = (verdict: 'valid' | 'invalid', bug: string, quota: string): ComparedResult => ({
    ...soak(1, 0),
    setup: setupWith(bug, quota),
    scenarios: [
      { name: 'bank', verdict: 'valid' },
      { name: 'ledger', verdict },
    ],
  });
  expect(compareResults(side('valid', '', '1MB'), side('invalid', 'x', '2MB'))).toMatchObject({
    setup: [{ name: 'bug' }, { name: 'bank: mem-quota' }],
    scenarios: [{ name: 'ledger', a: 'valid', b: 'invalid' }],
  });
});
