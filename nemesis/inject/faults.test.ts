import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { BareHost } from '../../testing/faults/fault-host.ts';
import type { PlannedFault } from '../faults/fault.ts';
import { topologyOf } from '../faults/targets.ts';
import { NEMESES } from '../index.ts';
import { makePlan } from '../plan/plan.ts';
import { simulatedSite } from './index.ts';
import { Injector } from './inject.ts';

const NAMES = ['tidb-0', 'tikv-0', 'tikv-1', 'pd-0'];
const CLIENT = 0;
const [TIDB, TIKV0, TIKV1, PD] = [1, 2, 3, 4] as const;

function fault(
  kind: PlannedFault['fault'],
  target: string,
  parameters: PlannedFault['parameters'] = {},
): PlannedFault {
  return { atUs: 10, untilUs: 20, nemesis: 'hand', fault: kind, target, parameters };
}

/** The state of the nodes in the middle of a fault, and the record of the fault. */
function during<T>(planned: PlannedFault, look: (host: BareHost) => T) {
  const host = new BareHost(NAMES);
  const injector = new Injector(simulatedSite(host), { faults: [planned] }, 0);
  const before = look(host);
  host.advanceTo(15);
  const meanwhile = look(host);
  expect(injector.records()).toMatchObject([{ tookEffect: true, note: '' }]);
  host.advanceTo(200 * SECOND_US);
  expect(look(host)).toEqual(before);
  const [record] = injector.records();
  expect(record).toMatchObject({ healed: true });
  return { meanwhile, effect: record?.effect };
}

/** Blocked links, as `from>to`. */
function blocked(host: BareHost): string[] {
  return ways((from, to) => host.world.network.link(from, to).blocked);
}

/** Links with an active fault of a kind. */
function under(kind: string): (host: BareHost) => string[] {
  return (host) =>
    ways((from, to) =>
      host.world.network.link(from, to).activeFaults.some(({ fault }) => fault.kind === kind),
    );
}

function ways(holds: (from: number, to: number) => boolean): string[] {
  const all = [CLIENT, TIDB, TIKV0, TIKV1, PD];
  return all.flatMap((from) =>
    all.filter((to) => from !== to && holds(from, to)).map((to) => `${from}>${to}`),
  );
}

describe('a partition', () => {
  test('isolates a node from the others, but not from the client', () => {
    const { meanwhile } = during(fault('partition', 'tikv-0', { direction: 'both' }), blocked);
    expect(meanwhile).toEqual(['1>2', '2>1', '2>3', '2>4', '3>2', '4>2']);
  });

  test('may block only inbound or only outbound traffic', () => {
    const deaf = during(fault('partition', 'tikv-0', { direction: 'in' }), blocked);
    expect(deaf.meanwhile).toEqual(['1>2', '3>2', '4>2']);
    const mute = during(fault('partition', 'tikv-0', { direction: 'out' }), blocked);
    expect(mute.meanwhile).toEqual(['2>1', '2>3', '2>4']);
  });

  test('with a bridge leaves one node connected to both sides', () => {
    const { meanwhile } = during(fault('bridge', 'tikv-1', { side: 'tikv-0' }), blocked);
    expect(meanwhile).toEqual(['1>2', '2>1', '2>4', '4>2']);
  });
});

describe('a link', () => {
  test.each(['loss', 'corrupt', 'duplicate', 'reorder'] as const)(
    'has %s on all that a node sends, also to the client',
    (kind) => {
      const parameters = { percent: 40, correlation: 25 };
      const { meanwhile, effect } = during(fault(kind, 'tidb-0', parameters), under(kind));
      expect(meanwhile).toEqual(['1>0', '1>2', '1>3', '1>4']);
      expect(effect).toMatch(/^\w+ 0 (packets|messages)$/);
    },
  );

  test('delays all that a node sends', () => {
    const parameters = { latencyUs: 90_000, jitterUs: 90_000, correlation: 25 };
    const { meanwhile } = during(fault('delay', 'pd-0', parameters), under('delay'));
    expect(meanwhile).toEqual(['4>0', '4>1', '4>2', '4>3']);
  });

  test('delays only its links with the nodes of "from", in both directions', () => {
    const delay = fault('delay', 'tidb-0', { latencyUs: 50_000, from: 'tikv-0,tikv-1' });
    expect(during(delay, under('delay')).meanwhile).toEqual(['1>2', '1>3', '2>1', '3>1']);
  });

  test('is clogged both ways', () => {
    const { meanwhile } = during(fault('clog', 'tidb-0'), under('clog'));
    expect(meanwhile).toEqual(['0>1', '1>0', '1>2', '1>3', '1>4', '2>1', '3>1', '4>1']);
  });

  test('reports how many packets a fault has hit', () => {
    const host = new BareHost(NAMES);
    const injector = new Injector(simulatedSite(host), { faults: [fault('clog', 'tikv-0')] }, 0);
    host.at(15, () => host.world.process(PD)?.send(TIKV0, 'hello', 0));
    host.advanceTo(SECOND_US);
    expect(injector.records()).toMatchObject([{ effect: 'held back 1 packet' }]);
  });
});

describe('a process', () => {
  const state = (host: BareHost): string =>
    [host.isAlive(TIKV0) ? 'alive' : 'dead', host.isPaused(TIKV0) ? 'paused' : ''].join(' ').trim();

  test('is killed, loses power, or is paused', () => {
    expect(during(fault('kill', 'tikv-0'), state).meanwhile).toBe('dead');
    expect(during(fault('power_cut', 'tikv-0'), state).meanwhile).toBe('dead');
    expect(during(fault('pause', 'tikv-0'), state).meanwhile).toBe('alive paused');
  });
});

describe('a clock and a disk', () => {
  test('are skewed, and the record says by how much', () => {
    const skew = fault('skew', 'pd-0', { offsetUs: -150_000 });
    const { meanwhile, effect } = during(skew, (host) => host.world.clocks.of(PD).skewUs);
    expect([meanwhile, effect]).toEqual([-150_000, 'the clock was 150 ms behind when it ended']);
  });

  test('strobe', () => {
    const strobe = fault('strobe', 'pd-0', { offsetUs: 5000, periodUs: 3 });
    // At 15 µs it was skewed from 10 to 13, and is correct until 16.
    expect(during(strobe, (host) => host.world.clocks.of(PD).skewUs).meanwhile).toBe(0);
  });

  test('are slow, or stall', () => {
    const kinds = (host: BareHost) => host.disk(TIKV1)?.activeFaults.map(({ fault }) => fault.kind);
    const slow = during(fault('slow_disk', 'tikv-1', { factor: 50 }), kinds);
    expect([slow.meanwhile, slow.effect]).toEqual([['slow'], 'slowed 0 syncs']);
    expect(during(fault('stall_disk', 'tikv-1'), kinds).meanwhile).toEqual(['stall']);
  });
});

test('a cluster grows by nodes of one component, and shrinks back', () => {
  const names = (host: BareHost): string[] => host.nodes().map(({ name }) => name);
  const { meanwhile, effect } = during(fault('scale_out', 'tikv', { count: 2 }), names);
  expect(meanwhile).toEqual([...NAMES, 'tikv-5', 'tikv-6']);
  expect(effect).toBe('added tikv-5, tikv-6');
});

test.each([
  ['during the fault, which is then healed', 15, { tookEffect: true, healed: true }],
  ['before the fault, which says so', 25, { note: 'tidb-5 is not in the cluster' }],
])('a scale-in may remove the target of a kill %s', (_, atUs, record) => {
  const host = new BareHost(NAMES);
  const kill = { ...fault('kill', 'tidb-5'), atUs, untilUs: 30 };
  const faults = [fault('scale_out', 'tidb', { count: 1 }), kill];
  const injector = new Injector(simulatedSite(host), { faults }, 0);
  host.advanceTo(200 * SECOND_US);
  expect(injector.records()).toMatchObject([{ healed: true }, record]);
  expect(host.calls.join()).not.toContain('restart');
  expect(host.nodes().map(({ name }) => name)).toEqual(NAMES);
});

describe('every nemesis', () => {
  const HOUR_US = 3600 * SECOND_US;
  const topology = topologyOf({ tidb: 2, tikv: 3, pd: 3 });

  // `cases/shared/schema-changes/` tests the one that needs a case.
  test.each(NEMESES.map(({ name }) => name).filter((name) => name !== 'schema_changes'))(
    '%s takes effect and leaves nothing behind',
    (name) => {
      const host = new BareHost(topology.nodes.map((node) => node.name));
      host.leader = host.nodes().find((node) => node.name === 'pd-1')?.id;
      const plan = makePlan({
        nemeses: NEMESES.filter((nemesis) => nemesis.name === name),
        mode: 'round-robin',
        topology,
        lengthUs: HOUR_US,
        stream: (label) => new Rng('7', label),
      });
      const injector = new Injector(simulatedSite(host), plan, 0);
      host.advanceTo(HOUR_US);
      injector.healAll();
      // Faults that wait for an event do not begin, because there are no events here.
      const timed = plan.faults.filter(({ after }) => after === undefined);
      expect(injector.records()).toHaveLength(timed.length);
      // Nor is there traffic, so some faults were in place, but had nothing to act on.
      expect(injector.records().filter((record) => !record.tookEffect && !record.wasIdle)).toEqual(
        [],
      );
      expect(injector.records().filter((record) => !record.healed)).toEqual([]);
      expect(host.nodes().map((node) => [node.name, node.alive])).toEqual(
        topology.nodes.map((node) => [node.name, true]),
      );
      const ids = [host.clientId, ...host.nodes().map(({ id }) => id)];
      for (const from of ids) {
        expect([host.isPaused(from), host.world.clocks.of(from).skewUs]).toEqual([false, 0]);
        expect(host.disk(from)?.activeFaults ?? []).toEqual([]);
        for (const to of ids) expect(host.world.network.link(from, to).activeFaults).toEqual([]);
      }
    },
  );
});
