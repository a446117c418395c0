import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { countDowntime, downtimeIn } from './merged-downtime.ts';
import type { MachineLoad } from './other-causes.ts';
import { type Condition, RecoveryPeriods, type RecoverySite } from './periods.ts';

interface Load {
  readonly perSecond: number;
  readonly ms: number;
  readonly errorShare?: number;
  readonly contendedShare?: number;
}

type Step = readonly [condition: Condition, seconds: number, load: Load];

const USUAL: Load = { perSecond: 20, ms: 100 };
const SLOW: Load = { perSecond: 2, ms: 1000 };
const FAILING: Load = { ...USUAL, errorShare: 0.8 };
const QUIET: MachineLoad = { cores: 2, servers: 1, others: 0.1, ioWait: 0 };

/** The outcome of the last period, after a minute of the usual load and a short fault. */
function outcomeOf(
  steps: readonly Step[],
  machineLoad?: RecoverySite['machineLoad'],
  thinkUs = 0,
  loadedRows = 0,
): unknown {
  const site = { faults: () => [], machineLoad };
  const periods = new RecoveryPeriods({ loadedRows, thinkUs }, site, 0);
  const all: Step[] = [['start', 60, USUAL], ['disturbed', 5, SLOW], ...steps];
  let nowUs = 0;
  for (const [condition, seconds, { perSecond, ms, errorShare = 0, contendedShare = 0 }] of all) {
    if (condition !== periods.condition) periods.change(condition, nowUs);
    for (let second = 0; second < seconds; second++) {
      const { window } = periods;
      window.lengthUs += SECOND_US;
      window.busyUs += perSecond * ms * 1000;
      window.contendedUs += contendedShare * perSecond * ms * 1000;
      window.ended += perSecond;
      window.unserved += perSecond * errorShare;
      window.succeeded += perSecond * (1 - errorShare);
      nowUs += SECOND_US;
      periods.update(nowUs);
    }
  }
  periods.change('disturbed', nowUs);
  const last = periods.judged.at(-1);
  return periods.collector.violations[0]?.variant ?? last?.reason ?? last?.result;
}

function rest(seconds: number, load: Load): Step {
  return ['rest', seconds, load];
}

function becoming(later: Partial<MachineLoad>): RecoverySite['machineLoad'] {
  return (fromUs) => (fromUs < 60 * SECOND_US ? QUIET : { ...QUIET, ...later });
}

test.each<[string, Step[], string]>([
  ['a tenth of the throughput is a collapse', [rest(130, SLOW)], 'throughput'],
  ['so is a fifth', [rest(130, { perSecond: 4, ms: 500 })], 'throughput'],
  ['half of it is none', [rest(130, { perSecond: 10, ms: 200 })], 'recovered'],
  ['a paced load shows it in its latency', [rest(130, { ...USUAL, ms: 1000 })], 'latency'],
  ['errors must end', [rest(130, { ...USUAL, errorShare: 0.3 })], 'errors'],
  ['a collapse may begin late in a rest', [rest(60, USUAL), rest(130, SLOW)], 'throughput'],
  ['a recovery may take three minutes', [rest(180, SLOW), rest(30, USUAL)], 'recovered'],
  [
    'a brief relief is no recovery',
    [rest(70, SLOW), rest(10, USUAL), rest(70, SLOW)],
    'throughput',
  ],
  ['a recovery may not take six minutes', [rest(360, SLOW), rest(30, USUAL)], 'throughput'],
  ['a short rest proves no collapse', [rest(60, SLOW)], 'too soon'],
])('%s', (_title, steps, outcome) => {
  expect(outcomeOf(steps)).toContain(outcome);
});

test('a load that is slow only half of the time has not collapsed', () => {
  const turns = Array.from({ length: 41 }, (_, at) => rest(10, at % 2 ? USUAL : SLOW));
  expect(outcomeOf(turns)).toContain('too soon');
});

/** After each fault, the clients are slower than at first by the next of these factors. */
function declining(factors: readonly number[], restSeconds: number): Step[] {
  return factors.flatMap((factor): Step[] => [
    ['disturbed', 5, SLOW],
    rest(restSeconds, { perSecond: USUAL.perSecond / factor, ms: USUAL.ms * factor }),
  ]);
}

const LARGE_TABLE = 1_000_000;

test.each<[string, Step[], string]>([
  ['losses that add up over several faults are a collapse', declining([2, 5], 130), 'throughput'],
  ['short rests add up to a lasting decline', declining([2, 5, 5, 5], 50), 'throughput'],
  [
    'a decline includes the windows that were slower still',
    [...declining([2], 130), ...declining([10], 80), rest(50, { perSecond: 4, ms: 500 })],
    'throughput',
  ],
  ['one short rest proves no decline', declining([2, 5], 50), 'too soon'],
  ['a rest at the first speed ends a decline', declining([2, 4, 4, 1, 4], 50), 'too soon'],
  ['a loss that does not add up is no decline', declining([2, 2, 2], 130), 'recovered'],
  [
    'an outage is not held against the first baseline',
    [...declining([2], 130), ['minority outage', 130, { perSecond: 4, ms: 500 }]],
    'recovered',
  ],
])('%s', (_title, steps, outcome) => {
  expect(outcomeOf(steps, undefined, 0, LARGE_TABLE)).toContain(outcome);
});

test('a decline is not checked if the table has grown as much, or the machine is busier', () => {
  const steps = declining([2, 5], 130);
  expect(outcomeOf(steps)).toContain('growth of the data');
  expect(outcomeOf(steps, becoming({ others: 1 }), 0, LARGE_TABLE)).toContain('other processes');
});

test('a rest beside a busy neighbour does not make a later decline last', () => {
  const busyUntil300: RecoverySite['machineLoad'] = (fromUs) =>
    fromUs >= 60 * SECOND_US && fromUs < 300 * SECOND_US ? { ...QUIET, others: 1 } : QUIET;
  const steps = [...declining([2, 5], 130), ...declining([5], 50)];
  expect(outcomeOf(steps, busyUntil300, 0, LARGE_TABLE)).toContain('too soon');
});

test('latency that rises with the data is not checked', () => {
  const minutes = Array.from({ length: 20 }, (_, at) => rest(60, { ...USUAL, ms: 200 * (at + 1) }));
  expect(outcomeOf(minutes)).toContain('growth of the data');
});

test('pauses that the baseline lacked do not reduce what growth explains', () => {
  const minutes = Array.from({ length: 40 }, (_, at) => rest(60, { ...USUAL, ms: 100 * (at + 1) }));
  expect(outcomeOf(minutes, undefined, SECOND_US)).toContain('growth of the data');
});

test('conflicting commits explain a slowdown only if they take most of its time', () => {
  expect(outcomeOf([rest(130, { ...SLOW, contendedShare: 0.8 })])).toContain('conflicting commits');
  expect(outcomeOf([rest(130, { ...SLOW, contendedShare: 0.3 })])).toBe('throughput');
  expect(outcomeOf([rest(130, { ...FAILING, contendedShare: 1 })])).toBe('errors');
});

test('a busy neighbour explains a slowdown only if no core is idle', () => {
  const steps = [rest(130, SLOW)];
  expect(outcomeOf(steps, becoming({}))).toBe('throughput');
  expect(outcomeOf(steps, becoming({ others: 1 }))).toContain('other processes used 1.0 of 2');
  expect(outcomeOf(steps, becoming({ others: 1, servers: 0.1 }))).toBe('throughput');
  expect(outcomeOf(steps, becoming({ ioWait: 1 }))).toContain('disks');
});

test('a busy neighbour does not explain errors that arrive at once', () => {
  expect(outcomeOf([rest(130, FAILING)], becoming({ others: 1 }))).toBe('errors');
});

test('on machines that Wavetank cannot see, nothing is decided', () => {
  for (const load of [USUAL, FAILING])
    expect(outcomeOf([rest(130, load)], () => undefined)).toContain('not visible');
});

test('the typical downtime of a soak is the median of all faults, not of its seeds', () => {
  const seeds: Record<string, number>[] = [{ 100: 1 }, { 9: 3 }, { 200: 1 }];
  const rows = seeds.map((histogram) => ({ fault: 'kill', overlapped: 1, histogram }));
  expect(downtimeIn(countDowntime(rows))).toMatchObject([
    { count: 5, overlapped: 3, typicalSeconds: 0.9, worstSeconds: 20 },
  ]);
});
