import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import { topologyOf } from '../../nemesis/faults/targets.ts';
import { NEMESES, nemesisOf } from '../../nemesis/index.ts';
import { makePlan } from '../../nemesis/plan/plan.ts';
import { readPlan } from './plan-file.ts';
import { writePlan } from './write-yaml.ts';

const topology = topologyOf({ tidb: 1, tikv: 3, pd: 1 });

/** Seconds in which a nemesis draws the same parameters again; a storm is thick with faults. */
const LENGTHS: Readonly<Record<string, number>> = { loss: 20_000, storm: 100 };

function textOf(fault: PlannedFault): string {
  return JSON.stringify(Object.entries(fault).sort(([a], [b]) => (a < b ? -1 : 1)));
}

describe('a plan file', () => {
  test('reads back as the plan that was written', () => {
    fc.assert(
      fc.property(fc.string(), fc.integer({ min: 1, max: 5000 }), (seed, seconds) => {
        const lengthUs = seconds * SECOND_US;
        const stream = (label: string): Rng => new Rng(seed, label);
        const plan = makePlan({
          nemeses: [nemesisOf('random_kill')],
          mode: 'round-robin',
          topology,
          lengthUs,
          stream,
        });
        expect(readPlan('plan.yaml', writePlan(plan), topology, lengthUs)).toEqual(plan);
      }),
      { seed: 2, numRuns: 50 },
    );
  });

  test('keeps parameters and is put in order of time', () => {
    const text = [
      'faults:',
      '  - { at: 2m, until: 3m, nemesis: x, fault: kill, target: tikv-1, parameters: { pick: 5 } }',
      '  - { at: 0s, until: 1m, nemesis: hand, fault: kill, target: tikv-0 }',
    ].join('\n');
    const { faults } = readPlan('plan.yaml', text, topology, 600 * SECOND_US);
    expect(faults.map(({ target, parameters }) => [target, parameters])).toEqual([
      ['tikv-0', {}],
      ['tikv-1', { pick: 5 }],
    ]);
  });

  test('may be the JSON that is printed, indented by an editor or not', () => {
    const [atUs, untilUs] = [10 * SECOND_US, 20 * SECOND_US];
    const fault = { atUs, untilUs, fault: 'kill', target: 'pd-0', parameters: {}, nemesis: 'x' };
    const printed = { schema: 'wavetank.plan/1', seed: '3', faults: [fault] };
    for (const indent of [undefined, 2, '\t']) {
      const text = JSON.stringify(printed, null, indent);
      expect(readPlan('p.json', text, topology, 600 * SECOND_US)).toEqual({ faults: [fault] });
    }
  });

  test('from any nemesis stays valid when its faults are deleted, moved or copied', () => {
    const whole = topologyOf({ tidb: 2, tikv: 3, pd: 3 });
    for (const nemesis of NEMESES) {
      const lengthUs = (LENGTHS[nemesis.name] ?? 1000) * SECOND_US;
      const stream = (label: string): Rng => new Rng('7', label);
      const request = { mode: 'round-robin', topology: whole, lengthUs, stream } as const;
      const { faults } = makePlan({ ...request, nemeses: [nemesis] });
      const changed = [...faults].reverse().slice(0, -1);
      const text = writePlan({ faults: [...changed, ...changed.slice(0, 3)] });
      expect(text).not.toMatch(/[&*]a\d/);
      const kept = readPlan('p.yaml', text, whole, lengthUs).faults;
      expect(kept.map(textOf).sort()).toEqual(faults.slice(1).map(textOf).sort());
    }
  });

  test('may aim at several nodes, by role too, and repeat a fault until the end', () => {
    const text = [
      'faults:',
      '  - { at: 0s, until: 1m, every: 4m, fault: pause, target: "tikv-0, tikv-1" }',
      '  - at: 30s',
      '    until: 1m',
      '    fault: partition',
      '    target: pd-leader, tidb-0',
      '    parameters: { direction: both, from: "tikv-0, tikv-1" }',
      '  - { at: 40s, until: 1m, fault: skew, target: pd-leader, parameters: { offsetUs: -365d } }',
    ].join('\n');
    const { faults } = readPlan('plan.yaml', text, topology, 600 * SECOND_US);
    const [first, , cut, skew] = faults;
    expect(first?.nemesis).toBe('by_hand');
    const lines = faults.map(({ atUs, fault, target }) => `${atUs / SECOND_US} ${fault} ${target}`);
    expect(lines).toEqual([
      '0 pause tikv-0',
      '0 pause tikv-1',
      '30 partition pd-leader,tidb-0',
      '40 skew pd-leader',
      '240 pause tikv-0',
      '240 pause tikv-1',
      '480 pause tikv-0',
      '480 pause tikv-1',
    ]);
    expect(cut?.parameters).toEqual({ direction: 'both', from: 'tikv-0,tikv-1' });
    expect(skew?.parameters).toEqual({ offsetUs: -365 * 86_400 * SECOND_US });
  });

  test('may have faults wait for an event, and target the node where it happened', () => {
    const text = [
      'faults:',
      '  - { after: { event: commit, nth: 30 }, at: 1ms, until: 2s, fault: kill, target: there }',
      '  - { after: { event: pd-leader }, at: 0s, until: 5s, fault: pause, target: pd-leader }',
    ].join('\n');
    const plan = readPlan('plan.yaml', text, topology, 600 * SECOND_US);
    expect(plan.faults).toMatchObject([
      { after: { event: 'pd-leader', nth: 1 }, target: 'pd-leader' },
      { after: { event: 'commit', nth: 30 }, target: 'there', atUs: 1000 },
    ]);
    expect(readPlan('p.yaml', writePlan(plan), topology, 600 * SECOND_US)).toEqual(plan);
  });

  test('that an older version wrote may have any number of aliases', () => {
    const other = '  - { at: 2m, until: 3m, fault: loss, target: T, parameters: *a1 }';
    const lines = Array.from({ length: 200 }, (_, i) =>
      other.replace('T', 'tikv-0').replace('2m, until: 3m', `${i + 2}m, until: ${i + 3}m`),
    );
    const first = [
      'faults:',
      '  - at: 0s',
      '    until: 1m',
      '    fault: loss',
      '    target: tikv-0',
      '    parameters: &a1 { percent: 25, correlation: 25 }',
    ];
    const read = (text: readonly string[]) =>
      readPlan('p.yaml', text.join('\n'), topology, 86_400 * SECOND_US).faults;
    expect(read([...first, ...lines])).toHaveLength(201);
    expect(() => read(['faults:', ...lines])).toThrow(
      /^p\.yaml:2:\d+ \*a1 refers to &a1, which does not exist: write out its value$/,
    );
  });

  test('of 20,000 faults is read in seconds, with or without aliases', () => {
    const faults = Array.from({ length: 20_000 }, (_, i) => {
      const parameters = i === 0 ? '&a { percent: 25, correlation: 25 }' : '*a';
      return `  - { at: ${i}s, until: ${i}s500ms, fault: loss, target: tikv-0, parameters: ${parameters} }`;
    });
    const text = ['faults:', ...faults].join('\n');
    expect(readPlan('p.yaml', text, topology, 20_000 * SECOND_US).faults).toHaveLength(20_000);
  });

  test('of ten years is refused if it repeats too often', () => {
    const years = 10 * 365 * 86_400 * SECOND_US;
    const text = (every: string) =>
      `faults:\n  - { at: 0s, until: 1s, every: ${every}, fault: kill, target: 'tikv-0,tikv-1' }\n`;
    expect(readPlan('p.yaml', text('24h'), topology, years).faults).toHaveLength(7300);
    expect(() => readPlan('p.yaml', text('2s'), topology, years)).toThrow(
      'p.yaml:2:5 faults[0]: a plan has at most 100,000 faults: repeat them less often',
    );
  });

  const mistakes: [sentence: string, text: string, line: string][] = [
    [
      'a node that is not there',
      'faults:\n  - { at: 0s, until: 1m, nemesis: hand, fault: kill, target: tikv-7 }\n',
      'p.yaml:2:54 faults[0].target: no node "tikv-7", expected one of tidb-0, tikv-0, ',
    ],
    [
      'a fault without a target',
      'faults:\n  - { at: 0s, until: 1m, nemesis: hand, fault: kill }\n',
      'p.yaml:2:5 faults[0].target: expected a name, got nothing',
    ],
    [
      'a bare number for a time',
      'faults:\n  - { at: 0s, until: 60, nemesis: hand, fault: kill, target: pd-0 }\n',
      'p.yaml:2:15 faults[0].until: expected a duration such as 90s, 1h30m or 250ms, got 60',
    ],
    [
      'a fault that repeats before it is over',
      'faults:\n  - { at: 0s, until: 1m, every: 30s, fault: kill, target: pd-0 }\n',
      'p.yaml:2:7 faults[0].at: an earlier kill of pd-0 is still active',
    ],
    [
      'a fault that has no end',
      'faults:\n  - { at: 0s, fault: kill, target: pd-0 }\n',
      'p.yaml:2:5 faults[0].until: expected a duration such as 90s, 1h30m or 250ms, got nothing',
    ],
    [
      'an unknown event',
      'faults:\n  - { after: { event: spilt }, at: 0s, until: 1m, fault: kill, target: pd-0 }\n',
      'p.yaml:2:7 faults[0].after: unknown event "spilt", expected one of leader, split, ',
    ],
    [
      'the place of an event and no event',
      'faults:\n  - { at: 0s, until: 1m, fault: kill, target: there }\n',
      'faults[0].target: the target "there" means the node of an event: add after, such as',
    ],
    ['no faults at all', 'fault: []\n', 'p.yaml:1:1 faults: expected a list, got nothing'],
  ];
  test.each(mistakes)('with %s is refused, with the location', (_, text, line) => {
    expect(() => readPlan('p.yaml', text, topology, 600 * SECOND_US)).toThrow(line);
  });
});

describe('a plan as people write it', () => {
  const read = (fault: string, seed = '1') =>
    readPlan('p.yaml', `faults: [{ at: 1s, until: 2s, ${fault} }]`, topology, 60 * SECOND_US, seed)
      .faults;

  test('may have lists of nodes, and a partition without a direction', () => {
    const zones =
      'fault: partition, target: [tidb-0, tikv-0], parameters: { from: [tikv-1, pd-0] }';
    expect(read(zones)).toMatchObject([
      { target: 'tidb-0,tikv-0', parameters: { from: 'tikv-1,pd-0' } },
    ]);
    expect(read('fault: kill, target: [tikv-0, tikv-1]')).toHaveLength(2);
  });

  test('may leave nodes to the seed, in each turn and never one twice', () => {
    const targets = (seed: string) =>
      read('every: 2s, fault: kill, target: [random-tikv, random-tikv]', seed).map(
        ({ target }) => target,
      );
    expect(targets('1')).toHaveLength(60);
    expect(new Set(targets('1'))).toEqual(new Set(['tikv-0', 'tikv-1', 'tikv-2']));
    expect(targets('1')).toEqual(targets('1'));
    expect(targets('1')).not.toEqual(targets('2'));
    expect(() => read('fault: kill, target: [pd-0, random-pd]')).toThrow(
      'no node is left for random-pd',
    );
  });

  test('may slow a disk by a duration', () => {
    const disk = 'fault: slow_disk, target: tikv-0';
    expect(read(`${disk}, parameters: { latencyUs: 20ms }`)[0]?.parameters).toEqual({
      latencyUs: 20_000,
    });
    expect(() => read(disk)).toThrow('slow_disk needs factor, such as 50, or latencyUs');
  });

  test.each([
    ['kind: PodChaos\nspec:\n  action: pod-failure', /^[^\n]* Chaos Mesh .*fault: kill,[^\n]*$/],
    ['kind: TimeChaos\n---\nspec: { action: loss }', /fault: skew,.*fault: loss,/],
    ['kind: StressChaos', /its fault has no counterpart/],
  ])('is told from the Chaos Mesh file %j', (rest, message) => {
    const text = `apiVersion: chaos-mesh.org/v1alpha1\n${rest}`;
    expect(() => readPlan('p.yaml', text, topology, SECOND_US)).toThrow(message);
  });
});
