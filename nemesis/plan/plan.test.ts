import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import type { PlannedFault } from '../faults/fault.ts';
import { topologyOf } from '../faults/targets.ts';
import { NEMESES, nemesisOf } from '../index.ts';
import type { Nemesis } from '../nemesis.ts';
import { makePlan, type NemesisMode, type PlanRequest } from './plan.ts';
import { planProblems } from './plan-problems.ts';

const topology = topologyOf({ tidb: 2, tikv: 3, pd: 3 });

function request(
  seed: string,
  seconds: number,
  nemeses: readonly Nemesis[],
  mode: NemesisMode = 'round-robin',
): PlanRequest {
  const stream = (label: string): Rng => new Rng(seed, label);
  return { nemeses, mode, topology, lengthUs: seconds * SECOND_US, stream };
}

/** A nemesis that returns the same fault every time, and uses no random numbers. */
function fixed(name: string, seconds: number): Nemesis {
  return {
    name,
    origin: 'wavetank',
    summary: '',
    generate({ startUs }) {
      const untilUs = startUs + seconds * SECOND_US;
      return { faults: [kill(startUs, untilUs, 'tikv-0')], untilUs };
    },
  };
}

function kill(atUs: number, untilUs: number, target: string): PlannedFault {
  return { atUs, untilUs, nemesis: 'by hand', fault: 'kill', target, parameters: {} };
}

describe('a plan', () => {
  test('lets the nemeses take turns, each beginning when the one before has healed', () => {
    const { faults } = makePlan(request('1', 100, [fixed('a', 30), fixed('b', 20)]));
    const shown = faults.map(({ nemesis, atUs }) => `${nemesis}@${atUs / SECOND_US}`);
    expect(shown).toEqual(['a@10', 'b@40', 'a@60', 'b@90']);
  });

  test('gives the clients time to commit something before the first fault', () => {
    for (const mode of ['round-robin', 'overlap'] as const) {
      const begin = (seconds: number) =>
        makePlan(request('1', seconds, [fixed('a', 30)], mode)).faults[0]?.atUs;
      expect([5, 50, 3600].map(begin)).toEqual([500_000, 5_000_000, 10_000_000]);
    }
  });

  test('without a nemesis is empty', () => {
    expect(makePlan(request('1', 100, [])).faults).toEqual([]);
  });

  test('rejects a nemesis whose round takes no time, which would loop forever', () => {
    expect(() => makePlan(request('1', 100, [fixed('still', 0)]))).toThrow(/takes no time/);
  });

  test('restarts a single server within seconds, as nothing is tested while it is down', () => {
    const alone = { nodes: [{ name: 'mariadb-0', kind: 'server' }] } as const;
    const { faults } = makePlan({
      ...request('1', 600, [nemesisOf('random_kill')]),
      topology: alone,
    });
    expect(faults.length).toBeGreaterThan(2);
    for (const { atUs, untilUs } of faults) {
      expect((untilUs - atUs) / SECOND_US).toBeLessThanOrEqual(5);
    }
  });

  test('of random kills uses whole seconds, hits one node at a time, and is repeatable', () => {
    const seeds = fc.bigInt({ min: 0n, max: (1n << 64n) - 1n }).map(String);
    const lengths = fc.integer({ min: 1, max: 40_000 });
    fc.assert(
      fc.property(seeds, lengths, (seed, seconds) => {
        const { faults } = makePlan(request(seed, seconds, [nemesisOf('random_kill')]));
        expect(makePlan(request(seed, seconds, [nemesisOf('random_kill')])).faults).toEqual(faults);
        expect(planProblems({ faults }, topology, seconds * SECOND_US)).toEqual([]);
        let endUs = Math.min(10, seconds / 10) * SECOND_US;
        for (const [i, { atUs, untilUs }] of faults.entries()) {
          expect(atUs).toBe(endUs);
          const down = (untilUs - atUs) / SECOND_US;
          expect(down).toBeLessThanOrEqual(179);
          // The end of the run cuts the last one short.
          if (i === faults.length - 1) break;
          expect(Number.isInteger(down)).toBe(true);
          expect(down).toBeGreaterThanOrEqual(60);
          endUs = untilUs;
        }
        expect(faults.at(-1)?.untilUs).toBe(seconds * SECOND_US);
      }),
      { seed: 32624, numRuns: 40 },
    );
  });

  test('keeps the choices of one nemesis when another is added', () => {
    const alone = makePlan(request('5', 3600, [nemesisOf('random_kill')]));
    const joined = makePlan(request('5', 3600, [nemesisOf('random_kill'), fixed('other', 10)]));
    const targets = joined.faults.filter((f) => f.nemesis === 'random_kill').map((f) => f.target);
    expect(alone.faults.map((f) => f.target).slice(0, targets.length)).toEqual(targets);
  });
});

const SEEDS = fc.bigInt({ min: 0n, max: (1n << 64n) - 1n }).map(String);
const SIZES = fc.record({
  tidb: fc.integer({ min: 1, max: 4 }),
  tikv: fc.integer({ min: 1, max: 6 }),
  pd: fc.integer({ min: 1, max: 5 }),
});

describe('for any choice of nemeses', () => {
  const chosen = fc.shuffledSubarray([...NEMESES]);
  const modes = fc.constantFrom<NemesisMode>('round-robin', 'overlap');

  test('a plan is valid, sorted and repeatable', () => {
    fc.assert(
      fc.property(SEEDS, SIZES, chosen, modes, (seed, size, nemeses, mode) => {
        const planRequest = { ...request(seed, 3000, nemeses, mode), topology: topologyOf(size) };
        const plan = makePlan(planRequest);
        expect(planProblems(plan, planRequest.topology, planRequest.lengthUs)).toEqual([]);
        expect(makePlan(planRequest)).toEqual(plan);
        const times = plan.faults.map(({ atUs }) => atUs);
        expect(times).toEqual([...times].sort((a, b) => a - b));
      }),
      { seed: 32624, numRuns: 40 },
    );
  });

  test('omitting one changes the times of the others, but not their faults', () => {
    fc.assert(
      fc.property(SEEDS, chosen, fc.nat(), (seed, nemeses, which) => {
        const without = nemeses.filter((_, i) => i !== which % nemeses.length);
        const faultsByNemesis = (all: readonly Nemesis[]) => firstRounds(request(seed, 8000, all));
        const [some, rest] = [faultsByNemesis(nemeses), faultsByNemesis(without)];
        for (const { name } of without) expect(rest.get(name)).toEqual(some.get(name));
      }),
      { seed: 32624, numRuns: 30 },
    );
  });
});

/** The faults of each nemesis in its first round, without their times. */
function firstRounds(planRequest: PlanRequest): Map<string, unknown[]> {
  const faultsByNemesis = new Map<string, unknown[]>();
  const { faults } = makePlan(planRequest);
  for (const nemesis of planRequest.nemeses) {
    // Faults that wait for an event have no fixed position among the others.
    const isTimed = ({ after }: Pick<PlannedFault, 'after'>): boolean => after === undefined;
    const alone = faults.filter((fault) => fault.nemesis === nemesis.name).filter(isTimed);
    const count = nemesis
      .generate({ random: planRequest.stream(`nemesis/${nemesis.name}/0`), topology, startUs: 0 })
      .faults.filter(isTimed).length;
    const first = alone.slice(0, count).map(({ atUs, untilUs, ...rest }) => ({
      ...rest,
      lengthUs: untilUs - atUs,
    }));
    faultsByNemesis.set(nemesis.name, first);
  }
  return faultsByNemesis;
}

describe('nemeses that overlap', () => {
  test('run independently, each with a rest of less than a minute after each round', () => {
    const nemeses = [fixed('a', 30), fixed('b', 20)];
    const { faults } = makePlan(request('1', 600, nemeses, 'overlap'));
    for (const { name } of nemeses) {
      const own = faults.filter(({ nemesis }) => nemesis === name);
      expect(own[0]?.atUs).toBe(10 * SECOND_US);
      for (const [i, fault] of own.slice(1).entries()) {
        const rest = (fault.atUs - (own[i] as PlannedFault).untilUs) / SECOND_US;
        expect(rest).toBeGreaterThanOrEqual(0);
        expect(rest).toBeLessThan(60);
      }
    }
    const together = makePlan(request('1', 600, [...nemeses, fixed('c', 10)], 'overlap'));
    expect(together.faults.filter(({ nemesis }) => nemesis !== 'c')).toEqual(faults);
  });
});

describe('a plan made by hand', () => {
  test('is rejected for missing, invalid and unknown parameters', () => {
    const fault = (
      kind: PlannedFault['fault'],
      parameters: PlannedFault['parameters'],
      target = 'tikv-0',
    ) => ({
      ...kill(0, 10, target),
      fault: kind,
      parameters,
    });
    const wrong = (one: PlannedFault): string[] =>
      planProblems({ faults: [one] }, topology, 100).map(
        ({ field, message }) => `${field}: ${message}`,
      );
    expect(wrong(fault('loss', { percent: 101, strength: 3 }))).toEqual([
      'parameters: percent: expected a whole number from 0 to 100, got 101',
      'parameters: loss has no parameter "strength"',
    ]);
    expect(wrong(fault('partition', { direction: 'up' }))).toEqual([
      'parameters: direction: expected one of both, in, out, got up',
    ]);
    expect(wrong(fault('bridge', { side: 'tikv-1,tikv-9' }))).toEqual([
      'parameters: side: expected names of nodes, separated by commas, got tikv-1,tikv-9',
    ]);
    expect(wrong(fault('stall_disk', {}, 'tidb-0'))[0]).toMatch(/^target: no node "tidb-0"/);
    expect(wrong(fault('kill', {}, 'pd-leader'))).toEqual([]);
  });

  test('may overlap identical faults of two nemeses, but not of one', () => {
    const [one, other] = [kill(0, 10, 'tikv-0'), kill(5, 15, 'tikv-0')];
    expect(planProblems({ faults: [one, { ...other, nemesis: 'b' }] }, topology, 100)).toEqual([]);
    expect(planProblems({ faults: [one, other] }, topology, 100)).toHaveLength(1);
  });

  test('may have PD run several schedulers at once, but none of them twice', () => {
    const shuffle = (scheduler: string) => ({
      nemesis: 'plan',
      fault: 'scheduler',
      target: 'pd',
      atUs: 0,
      untilUs: 10,
      parameters: { scheduler },
    });
    const [leaders, regions] = [
      shuffle('shuffle-leader-scheduler'),
      shuffle('shuffle-region-scheduler'),
    ];
    expect(planProblems({ faults: [leaders, regions] }, topology, 100)).toEqual([]);
    expect(planProblems({ faults: [leaders, { ...leaders }] }, topology, 100)).toHaveLength(1);
  });

  test('reports faults that cannot be executed', () => {
    const faults = [
      kill(0, 10, 'tikv-0'),
      kill(5, 20, 'tikv-0'),
      kill(20, 30, 'tikv-9'),
      { ...kill(40, 50, 'pd-0'), fault: 'explode' },
      kill(60, 60, 'pd-1'),
      kill(100, 110, 'pd-2'),
    ];
    const problems = planProblems({ faults }, topology, 100);
    expect(problems.map(({ index, field }) => [index, field])).toEqual([
      [1, 'at'],
      [2, 'target'],
      [3, 'fault'],
      [4, 'until'],
      [5, 'at'],
    ]);
    expect(problems[0]?.message).toBe('an earlier kill of tikv-0 is still active');
  });
});
