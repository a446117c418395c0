import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { BareHost } from '../../testing/faults/fault-host.ts';
import type { FaultRecord, PlannedFault } from '../faults/fault.ts';
import { type ArmedFault, simulatedSite } from './index.ts';
import { Injector } from './inject.ts';

function planned(
  fault: PlannedFault['fault'],
  target: string,
  atUs: number,
  untilUs: number,
  parameters: PlannedFault['parameters'] = {},
): PlannedFault {
  return { atUs, untilUs, nemesis: 'hand', fault, target, parameters };
}

function kill(atUs: number, untilUs: number, target: string): PlannedFault {
  return planned('kill', target, atUs, untilUs);
}

/** Three stores with the ids 1 to 3. */
function stores(): BareHost {
  return new BareHost(['tikv-0', 'tikv-1', 'tikv-2']);
}

/** The injector's records of a plan, long after its end. */
function executed(host: BareHost, ...faults: readonly PlannedFault[]): FaultRecord[] {
  const injector = new Injector(simulatedSite(host), { faults }, 0);
  host.advanceTo(10_000 * SECOND_US);
  return injector.records();
}

describe('an injector', () => {
  test('injects and heals at the times of the plan and verifies the node after both', () => {
    const host = stores();
    const plan = { faults: [kill(10, 20, 'tikv-1'), kill(20, 30, 'tikv-2')] };
    const injector = new Injector(simulatedSite(host), plan, 1000);
    host.advanceTo(2000);
    expect(host.calls).toEqual(['1010 kill 2', '1020 restart 2', '1020 kill 3', '1030 restart 3']);
    const seen = {
      nemesis: 'hand',
      fault: 'kill',
      tookEffect: true,
      healed: true,
      crowdedOut: false,
    };
    const logged = { effect: '', note: '' };
    expect(injector.records()).toMatchObject([
      { ...seen, ...logged, target: 'tikv-1', hit: 'tikv-1', atUs: 1010, untilUs: 1020 },
      { ...seen, ...logged, target: 'tikv-2', hit: 'tikv-2', atUs: 1020, untilUs: 1030 },
    ]);
  });

  test('logs when a fault begins and when it is over', () => {
    const host = stores();
    const logged: string[] = [];
    const plan = { faults: [kill(10, 20, 'tikv-1')] };
    new Injector(simulatedSite(host), plan, 0, (event) => logged.push(`${host.nowUs()} ${event}`));
    host.advanceTo(2000);
    expect(logged).toEqual(['10 kill of tikv-1 begins', '20 kill of tikv-1 is over']);
  });

  test('detects a kill that leaves the node alive', () => {
    const host = stores();
    host.deaf = true;
    expect(executed(host, kill(10, 20, 'tikv-0'))).toMatchObject([
      { tookEffect: false, note: 'tikv-0 showed no effect' },
    ]);
  });

  test.each([
    ['is over before it can be seen counts as crowded out', 20, true],
    ['lasts, and is never seen, does not', SECOND_US, false],
  ])('on real servers: a fault that %s', (_, untilUs, crowdedOut) => {
    const host = stores();
    host.deaf = true;
    const site = { ...simulatedSite(host), settleUs: 60 * SECOND_US };
    const injector = new Injector(site, { faults: [kill(10, untilUs, 'tikv-0')] }, 0);
    host.advanceTo(10 * SECOND_US);
    expect(injector.records()).toMatchObject([{ tookEffect: false, crowdedOut }]);
  });

  test('on real servers: an effect that first shows at the heal stays recorded', () => {
    const host = stores();
    let isDown = false;
    const armed: ArmedFault = {
      hit: 'tikv-0',
      inject: () =>
        void host.at(15, () => {
          isDown = true;
        }),
      heal() {
        isDown = false;
      },
      isActive: () => isDown,
      isOver: () => host.nowUs() > SECOND_US,
    };
    const site = { ...simulatedSite(host), settleUs: 60 * SECOND_US, arm: () => armed };
    const injector = new Injector(site, { faults: [kill(10, 20, 'tikv-0')] }, 0);
    host.advanceTo(10 * SECOND_US);
    expect(injector.records()).toMatchObject([{ tookEffect: true, healed: true }]);
  });

  test('detects a restart that leaves the node dead, despite retries', () => {
    const host = stores();
    const injector = new Injector(simulatedSite(host), { faults: [kill(10, 20, 'tikv-0')] }, 0);
    host.advanceTo(15);
    host.deaf = true;
    host.advanceTo(1000 * SECOND_US);
    expect(injector.records()).toMatchObject([
      { tookEffect: true, healed: false, note: 'tikv-0 did not recover' },
    ]);
    expect(host.calls.length).toBeGreaterThan(500);
  });

  test('does not time out a heal while another fault is running', () => {
    const host = stores();
    const faults = [kill(10, 20, 'tikv-0'), kill(10, 900 * SECOND_US, 'tikv-1')];
    const injector = new Injector(simulatedSite(host), { faults }, 0);
    host.advanceTo(15);
    host.deaf = true;
    host.advanceTo(1000 * SECOND_US);
    host.deaf = false;
    host.advanceTo(1010 * SECOND_US);
    expect(injector.records()).toMatchObject([{ healed: true }, { healed: true }]);
  });

  test('heals a fault late if it could not be healed in time', () => {
    const host = stores();
    const injector = new Injector(simulatedSite(host), { faults: [kill(10, 20, 'tikv-0')] }, 0);
    host.advanceTo(15);
    host.deaf = true;
    host.advanceTo(5 * SECOND_US);
    host.deaf = false;
    host.advanceTo(10 * SECOND_US);
    const untilUs = 5 * SECOND_US + 20;
    expect(injector.records()).toMatchObject([{ healed: true, untilUs, note: '' }]);
  });

  test('reports that the node was already down', () => {
    const host = stores();
    host.kill(1);
    expect(executed(host, kill(10, 20, 'tikv-0'))).toMatchObject([
      { tookEffect: false, healed: true, note: 'tikv-0 was already in that state' },
    ]);
  });

  test('heals running faults and cancels those that have not begun, when all is healed', () => {
    const host = stores();
    const plan = { faults: [kill(10, 100, 'tikv-0'), kill(100, 200, 'tikv-1')] };
    const injector = new Injector(simulatedSite(host), plan, 0);
    host.advanceTo(50);
    expect([injector.begun, injector.running]).toEqual([1, 1]);
    injector.healAll();
    expect(injector.running).toBe(0);
    host.advanceTo(500);
    expect(injector.records()).toMatchObject([{ target: 'tikv-0', untilUs: 50, healed: true }]);
    expect(host.calls).toEqual(['10 kill 1', '50 restart 1']);
  });
});

describe('overlapping faults on one process', () => {
  test('are over when the last of them ends', () => {
    const host = stores();
    const records = executed(host, kill(10, 100, 'tikv-0'), kill(50, 200, 'tikv-0'));
    expect(host.calls).toEqual(['10 kill 1', '200 restart 1']);
    expect(records).toMatchObject([
      { atUs: 10, untilUs: 200, tookEffect: true, healed: true, note: '' },
      { atUs: 50, untilUs: 200, tookEffect: true, healed: true, note: '' },
    ]);
  });

  test('may follow each other: the second waits until the first is healed', () => {
    const host = stores();
    const faults = [kill(10, 20, 'tikv-0'), kill(20, 60 * SECOND_US, 'tikv-0')];
    const injector = new Injector(simulatedSite(host), { faults }, 0);
    host.advanceTo(15);
    host.deaf = true;
    host.advanceTo(5 * SECOND_US);
    host.deaf = false;
    host.advanceTo(100 * SECOND_US);
    const [first, second] = injector.records();
    expect(first).toMatchObject({ tookEffect: true, healed: true, note: '' });
    expect(second).toMatchObject({ tookEffect: true, healed: true, note: '' });
    expect(second?.atUs).toBeGreaterThanOrEqual(first?.untilUs ?? Number.NaN);
    expect(host.isAlive(1)).toBe(true);
  });

  test('may be a kill within a pause: the node stays down until the pause is over', () => {
    const host = stores();
    const records = executed(host, planned('pause', 'tikv-0', 10, 200), kill(50, 100, 'tikv-0'));
    expect(host.calls).toEqual(['50 kill 1', '200 restart 1']);
    expect(records).toMatchObject([
      { fault: 'pause', tookEffect: true, healed: true },
      { fault: 'kill', untilUs: 200, tookEffect: true, healed: true },
    ]);
  });

  test('may be a pause of a node that is down, which has no further effect', () => {
    const host = stores();
    const pause = planned('pause', 'tikv-0', 50, 200);
    expect(executed(host, kill(10, 100, 'tikv-0'), pause)).toMatchObject([
      { untilUs: 200, tookEffect: true, healed: true },
      { fault: 'pause', tookEffect: true, healed: true },
    ]);
    expect(host.isAlive(1)).toBe(true);
  });

  test('are healed together when all is healed', () => {
    const host = stores();
    const faults = [kill(10, 100, 'tikv-0'), kill(20, 200, 'tikv-0')];
    const injector = new Injector(simulatedSite(host), { faults }, 0);
    host.advanceTo(30);
    injector.healAll();
    expect(injector.records()).toMatchObject([
      { untilUs: 30, healed: true },
      { untilUs: 30, healed: true },
    ]);
  });
});

describe('a role', () => {
  const members = (): BareHost => new BareHost(['pd-0', 'pd-1', 'pd-2']);

  test('is resolved when the fault begins, and the record names the node', () => {
    const host = members();
    host.leader = 1;
    host.at(5, () => {
      host.leader = 3;
    });
    expect(executed(host, kill(10, 20, 'pd-leader'))).toMatchObject([
      { target: 'pd-leader', hit: 'pd-2', tookEffect: true, healed: true },
    ]);
  });

  test('of a follower is picked modulo the number of followers', () => {
    const picked = [0, 1, 2, 7].map((pick) => {
      const host = members();
      host.leader = 2;
      return executed(host, planned('kill', 'pd-follower', 10, 20, { pick }))[0]?.hit;
    });
    expect(picked).toEqual(['pd-0', 'pd-2', 'pd-0', 'pd-2']);
  });

  test('that no node has yet is retried until the fault is over', () => {
    const host = members();
    host.at(2 * SECOND_US + 1, () => {
      host.leader = 2;
    });
    expect(executed(host, kill(10, 20 * SECOND_US, 'pd-leader'))).toMatchObject([
      { hit: 'pd-1', atUs: 2 * SECOND_US + 10, tookEffect: true, note: '' },
    ]);
    expect(executed(members(), kill(10, 20, 'pd-leader'))).toMatchObject([
      { hit: 'pd-leader', tookEffect: false, healed: true, note: 'PD has no leader' },
    ]);
  });

  test('that no node has because of other faults counts as crowded out', () => {
    const [cause, victim] = [kill(10, 40, 'pd-0'), kill(20, 30, 'pd-leader')];
    expect(executed(members(), cause, victim)).toMatchObject([
      { tookEffect: true, crowdedOut: false },
      { tookEffect: false, crowdedOut: true, healed: true },
    ]);
    expect(executed(members(), victim)).toMatchObject([{ tookEffect: false, crowdedOut: false }]);
  });
});

describe('a fault that waits for an event', () => {
  const after = { event: 'split', nth: 2 } as const;

  test('begins at the event, on the node at which it happened', () => {
    const host = stores();
    for (const [us, node] of [
      [100, 1],
      [200, 2],
      [300, 3],
    ] as const) {
      host.at(us, () => host.happens('split', node));
      host.at(us, () => host.happens('merge', node));
    }
    expect(executed(host, { ...kill(5, 25, 'there'), after })).toMatchObject([
      { target: 'there', hit: 'tikv-1', after, atUs: 205, untilUs: 225, tookEffect: true },
    ]);
  });

  test('leaves no record if there is no such event', () => {
    const host = stores();
    host.at(100, () => host.happens('split', 1));
    expect(executed(host, { ...kill(5, 25, 'tikv-0'), after })).toEqual([]);
  });
});

describe('PD', () => {
  const SHUFFLE = { scheduler: 'shuffle-leader-scheduler' };

  test('runs a scheduler for as long as the fault lasts', () => {
    const host = new BareHost(['pd-0']);
    host.leader = 1;
    const seen: (readonly string[])[] = [];
    for (const us of [5, 15, 25]) host.at(us, () => seen.push(host.pdControl.schedulers() ?? []));
    const fault = planned('scheduler', 'pd', 10, 20, SHUFFLE);
    expect(executed(host, fault)).toMatchObject([
      { hit: 'shuffle-leader-scheduler', tookEffect: true, healed: true },
    ]);
    expect(seen).toEqual([[], ['shuffle-leader-scheduler'], []]);
  });

  test('that refuses is retried, for the injection and for the heal', () => {
    const host = new BareHost(['pd-0']);
    host.refusal = 'PD has no leader';
    const times = [3, 9, 12];
    times.forEach((second, i) => {
      host.at(second * SECOND_US, () => {
        host.refusal = i === 1 ? 'PD has no leader' : undefined;
      });
    });
    const fault = planned('scheduler', 'pd', SECOND_US, 10 * SECOND_US, SHUFFLE);
    expect(executed(host, fault)).toMatchObject([
      { atUs: 3 * SECOND_US, untilUs: 12 * SECOND_US, tookEffect: true, healed: true, note: '' },
    ]);
  });

  test('records the effect of an operation on a region', () => {
    const host = new BareHost(['pd-0']);
    host.leader = 1;
    const parameters = { operation: 'split', pick: 1 };
    const fault = planned('region_operation', 'pd', 10, 20, parameters);
    expect(executed(host, fault)).toMatchObject([
      { tookEffect: true, healed: true, effect: 'split of 0: finished' },
    ]);
  });
});
