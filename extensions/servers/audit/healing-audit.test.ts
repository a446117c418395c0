import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import type { CheckResult } from '../../../checker/checker.ts';
import { LONGEST_REPAIR_US } from '../../../checker/healing/repairs.ts';
import { AUDITED_SEED_LIMITS } from '../../../runner/settings/servers-target.ts';
import { PdError } from '../connect/pd-api.ts';
import { HealingAudit, type HealingServers } from './healing-audit.ts';

/** Times are seconds after the heal. */
interface Behaviour {
  readonly balancesAt?: number;
  readonly preparedAt?: number;
  readonly busyUntil?: number;
  readonly pendingUntil?: number;
  readonly operatorUntil?: number;
  readonly paused?: readonly string[];
  readonly hasPausedRange?: boolean;
  readonly scalesOut?: boolean;
  readonly zone?: string;
  readonly crashed?: string;
  readonly storeStarts?: boolean;
  /** Replaces requests to PD. */
  readonly pd?: Partial<HealingServers['pd']>;
}

const NEVER = Number.POSITIVE_INFINITY;
const BALANCERS = ['balance-leader', 'balance-region'];
const OPERATOR =
  'balance-leader {transfer leader: store 1 to 2} (kind:leader, region:3(5, 5), createAt:…, ' +
  'startAt:…, currentStep:0, size:1, steps:[…], timeout:[1m0s])';

/** A PD with four regions on three stores, whose leaders are balanced. It never moves a peer. */
async function audit(behaviour: Behaviour): Promise<CheckResult & { seconds: number }> {
  const {
    balancesAt = 5,
    preparedAt = 0,
    busyUntil = 0,
    pendingUntil = 0,
    operatorUntil = 0,
  } = behaviour;
  const config = {
    'schedulers-v2': BALANCERS.map((type) => ({ type, disable: false })),
    'leader-schedule-limit': 4,
  };
  const stores = [1, 2, 3];
  const peers = stores.map((id) => ({ store_id: id, role_name: 'Voter' }));
  let leaders = [1, 2, 3, 1];
  let seconds = 0;
  const pd: HealingServers['pd'] = {
    configure: async (values) => void Object.assign(config, values),
    schedule: async () => config,
    schedulers: async () =>
      seconds < preparedAt ? [] : BALANCERS.map((one) => `${one}-scheduler`),
    pausedSchedulers: async () => behaviour.paused ?? [],
    hasPausedRange: async () => behaviour.hasPausedRange ?? false,
    maxReplicas: async () => 3,
    stores: async () =>
      (seconds % 1 === 0 ? stores : stores.toReversed()).map((id) => ({
        id,
        address: `tikv-${id}`,
        state_name: 'Up',
        labels: [{ key: 'zone', value: behaviour.zone ?? `tikv-${id}` }],
        is_busy: id === 3 && seconds < busyUntil,
      })),
    regionsIn: async () =>
      leaders.map((store, id) => ({
        id,
        peers,
        leader: { store_id: store },
        pending_peers: seconds < pendingUntil ? [{ store_id: 3 }] : [],
        approximate_size: 1,
      })),
    operators: async () => (seconds < operatorUntil ? [OPERATOR] : []),
    async moveLeader(region: number, store: number) {
      leaders[region] = store;
    },
    ...behaviour.pd,
  };
  const scaleOut = {
    hit: 'tikv',
    inject: () => void stores.push(4),
    heal: () => void stores.pop(),
    isActive: () => behaviour.storeStarts ?? true,
    isOver: () => true,
  };
  const result = await new HealingAudit({
    pd,
    hadFaults: true,
    scaleOut: behaviour.scalesOut ? scaleOut : undefined,
    crashedNode: () => behaviour.crashed,
    splitTables: async () => {},
    nodeAt: (address) => address,
    say: () => {},
    nowUs: () => seconds * SECOND_US,
    async sleep(us) {
      seconds += us / SECOND_US;
      if (seconds >= balancesAt && config['leader-schedule-limit'] > 0) leaders = [1, 2, 3, 1];
    },
  }).run();
  return { ...result, seconds };
}

test.each<[string, Behaviour, number]>([
  ['a healthy PD', {}, 5],
  ['a PD that prepares', { preparedAt: 300, balancesAt: 305 }, 305],
  ['a busy store', { busyUntil: 300, balancesAt: 305 }, 305],
  ['a peer that catches up', { pendingUntil: 100 }, 101],
  ['an operator that times out', { operatorUntil: 65 }, 66],
])('%s is awaited only as long as it needs', async (_, behaviour, seconds) => {
  expect(await audit(behaviour)).toMatchObject({ verdict: 'valid', seconds });
});

test.each<[string, string, Behaviour]>([
  ['a balancer that has stopped', 'leaders', { balancesAt: NEVER }],
  ['a balancer that never starts', 'leaders', { balancesAt: NEVER, preparedAt: NEVER }],
  ['a store that stays busy', 'leaders', { balancesAt: NEVER, busyUntil: NEVER }],
  ['a new store that stays empty', 'peers', { scalesOut: true }],
  ['a peer that stays pending', 'replicas', { pendingUntil: NEVER }],
  ['an operator that outlasts its timeout', 'operators', { operatorUntil: NEVER }],
])('%s violates the rule on %s', async (_, rule, behaviour) => {
  const result = await audit(behaviour);
  expect(result.rule).toBe(`cluster.healing.${rule}`);
  expect(result.seconds).toBeLessThan(LONGEST_REPAIR_US / SECOND_US);
});

test('a PD that repairs in vain is invalid before a local soak stops the seed', async () => {
  let created = 0;
  const operators = async (): Promise<string[]> =>
    [0, 1, 2, 3].map((region) =>
      OPERATOR.replace('region:3', `region:${region}`).replace('…', String(created++)),
    );
  const { verdict, rule, seconds } = await audit({ pendingUntil: NEVER, pd: { operators } });
  expect([verdict, rule]).toEqual(['invalid', 'cluster.healing.replicas']);
  expect(Math.floor(seconds)).toBe(LONGEST_REPAIR_US / SECOND_US);
  expect(1000 * seconds).toBeLessThan(AUDITED_SEED_LIMITS.checksMs);
});

test.each<[string, Behaviour]>([
  ['balance-leader-scheduler is paused', { paused: ['balance-leader-scheduler'] }],
  ['the scheduling of a key range is paused', { hasPausedRange: true }],
  ['the stores have labels', { zone: 'east' }],
  ['tikv-3 has crashed', { crashed: 'tikv-3' }],
])('if %s, the result says what was not checked', async (why, behaviour) => {
  const note = expect.stringContaining(`not checked: ${why}`);
  expect(await audit(behaviour)).toMatchObject({ verdict: 'valid', note, seconds: 0 });
});

const refuse = (status: number) => (): Promise<never> => Promise.reject(new PdError(status, 'no'));

test.each<[string, Behaviour, RegExp]>([
  [
    'PD refuses to stop its balancer',
    {
      pd: {
        configure: async (values) =>
          'leader-schedule-limit' in values ? refuse(500)() : undefined,
      },
    },
    /^the checker itself failed: .*500/,
  ],
  ['PD refuses every transfer', { pd: { moveLeader: refuse(500) } }, /PD moved no leader: .*500/],
  ['PD never shows its view', { pd: { stores: refuse(500) } }, /^PD's view could not be read/],
  ['a new store does not start', { scalesOut: true, storeStarts: false }, /did not start$/],
])('if %s, the check is unknown', async (_, behaviour, cause) => {
  expect(await audit(behaviour)).toMatchObject({
    verdict: 'unknown',
    cause: expect.stringMatching(cause),
  });
});

test('a PD that is too old to show its view is not checked', async () => {
  const result = await audit({ pd: { pausedSchedulers: refuse(404) } });
  expect(result).toMatchObject({ verdict: 'valid', examined: 0 });
  expect(result.note).toMatch(/^healing not checked: PD responded with 404/);
});
