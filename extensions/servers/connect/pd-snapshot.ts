/** Reads the view of a real PD for the judge in `checker/healing/`. */

import parseDuration from 'parse-duration';
import type {
  BalancerSnapshot,
  OperatorSnapshot,
  PdSnapshot,
  ReportedRegion,
} from '../../../cluster/inspect/pd-snapshot.ts';
import { isOwnZone, type PdApi, type PdRegion, type PdSchedule, type PdStore } from './pd-api.ts';

/** Under these settings, a snapshot tells which moves PD owes, even with a few regions. */
export const PREDICTABLE_BALANCE = {
  // By default, PD tolerates a difference of ten leaders.
  'tolerant-size-ratio': 1,
  // The balancers skip hot regions. PD does not list them all, and a hibernating one stays hot.
  'hot-region-cache-hits-threshold': 1_000_000,
  // With less than 50 GiB free, the default formula compares little but the free space.
  'region-score-formula-version': 'v1',
  // Merges would remove an imbalance without any balancer.
  'merge-schedule-limit': 0,
} as const;

/** The schedulers that may keep leaders or peers away from a healthy store. */
const RIVALS = {
  leader: /^(?:evict-(?:leader|slow)|grant-|shuffle-|scatter-)/,
  region: /^(?:shuffle-region|scatter-)/,
} as const;

export type ViewedPd = Pick<
  PdApi,
  | 'schedule'
  | 'schedulers'
  | 'pausedSchedulers'
  | 'hasPausedRange'
  | 'maxReplicas'
  | 'stores'
  | 'regionsIn'
  | 'operators'
>;

interface Scheduling {
  readonly config: PdSchedule;
  readonly running: readonly string[];
  readonly paused: readonly string[];
  readonly hasPausedRange: boolean;
  readonly stores: readonly PdStore[];
}

export async function readSnapshot(
  pd: ViewedPd,
  nodeAt: (address: string) => string | undefined,
): Promise<PdSnapshot> {
  const [config, running, paused, hasPausedRange, maxReplicas, listed, regions, operators] =
    await Promise.all([
      pd.schedule(),
      pd.schedulers(),
      pd.pausedSchedulers(),
      pd.hasPausedRange(),
      pd.maxReplicas(),
      pd.stores(),
      pd.regionsIn(['', '']),
      pd.operators(),
    ]);
  // PD lists them in another order each time.
  const stores = listed
    .filter(({ state_name: state }) => state !== 'Tombstone')
    .map((store) => (isOwnZone(store, nodeAt(store.address)) ? { ...store, labels: [] } : store))
    .sort((a, b) => a.id - b.id);
  const balancer = (kind: keyof typeof RIVALS): BalancerSnapshot => ({
    hasStarted: running.includes(`balance-${kind}-scheduler`),
    whyExempt: whyExempt(kind, { config, running, paused, hasPausedRange, stores }),
  });
  return {
    maxReplicas,
    maxStoreDownTimeUs: 1000 * (parseDuration(String(config['max-store-down-time'])) ?? Infinity),
    tolerance: Number(config['tolerant-size-ratio']),
    balancers: { leaders: balancer('leader'), peers: balancer('region') },
    stores: stores.map(({ id, address, state_name: state, is_busy: isBusy = false }) => ({
      id,
      name: nodeAt(address) ?? address,
      state: state.toLowerCase(),
      isBusy,
    })),
    regions: regions.map(regionOf),
    operators: operators.map(operatorOf),
  };
}

function whyExempt(
  kind: keyof typeof RIVALS,
  { config, running, paused, hasPausedRange, stores }: Scheduling,
): string | undefined {
  const name = `balance-${kind}-scheduler`;
  const isEnabled =
    config['schedulers-v2']?.some(({ type, disable }) => type === `balance-${kind}` && !disable) &&
    config[`${kind}-schedule-limit`] !== 0;
  if (!isEnabled) return `${name} is disabled`;
  if (paused.includes(name) || config['halt-scheduling'] === 'true') return `${name} is paused`;
  if (hasPausedRange) return 'the scheduling of a key range is paused';
  const rival = running.find((other) => RIVALS[kind].test(other));
  if (rival !== undefined) return `PD also runs ${rival}`;
  if (stores.some(({ labels = [] }) => labels.length > 0)) return 'the stores have labels';
  const amount = kind === 'leader' ? 'leader_count' : 'region_size';
  return stores.every((store) => store[`${kind}_score`] === store[amount])
    ? undefined
    : "weights, a policy or a full disk change the stores' scores";
}

function regionOf(region: PdRegion): ReportedRegion {
  const { id, leader, peers = [], pending_peers: pending = [], down_peers: down = [] } = region;
  const storesOf = (some: typeof peers): number[] => some.flatMap((peer) => peer.store_id ?? []);
  return {
    id,
    leader: leader?.store_id,
    voters: storesOf(peers.filter(({ role_name: role }) => role === 'Voter')),
    changing: storesOf(peers.filter(({ role_name: role }) => role !== 'Voter')),
    pending: storesOf(pending),
    hasDownPeer: down.length > 0,
    size: region.approximate_size ?? 0,
  };
}

/** Source: `Operator.String` in PD's `pkg/schedule/operator/operator.go`. */
function operatorOf(text: string): OperatorSnapshot {
  const [description = ''] = text.split(' ', 1);
  const timeoutMs = parseDuration(/timeout: ?\[(.+?)\]/.exec(text)?.[1] ?? '');
  return {
    identity: text.replace(/startAt:.*/s, ''),
    description,
    region: Number(/region:(\d+)\(/.exec(text)?.[1]),
    // The split of a region with one row always lasts until its timeout.
    timeoutUs: timeoutMs && description !== 'admin-split-region' ? timeoutMs * 1000 : undefined,
  };
}
