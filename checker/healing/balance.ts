/**
 * The stores that PD's balancers owe leaders or peers. A move is due if its source, less the
 * tolerance, still has more than its target plus the tolerance. Where releases differ, the larger
 * tolerance applies. Source: PD `schedulers/utils.go`, `balance_leader.go`, `balance_region.go`.
 */

import { counted } from '../../base/counted.ts';
import { SECOND_US } from '../../base/time-units.ts';
import type {
  PdSnapshot,
  ReportedRegion,
  StoreSnapshot,
} from '../../cluster/inspect/pd-snapshot.ts';
import { say } from '../../rules/message.ts';
import {
  type HealingState,
  OPERATORS_US,
  type PendingViolation,
  START_US,
} from './pending-violation.ts';
import { flawOf } from './repairs.ts';

const LEADER_TOLERANCE = 5;
/** The tolerance for peers is one region for every so many that a store has. */
const REGIONS_PER_TOLERANCE = 200;
/** From this many regions on, PD moves no empty one. */
const LARGE_CLUSTER = 100;
const EMPTY_SIZE = 1;
/** Sizes are sums of fractions, so a tie must not count as a difference. */
const ROUNDING = 1e-6;

/** An idle balancer runs every 5 s. */
const BALANCE_US = 60 * SECOND_US;
/** It tries two random regions a second, so in this time per region it tries each 24 times. */
const SEARCH_US = 12 * SECOND_US;

/** What a balancer spreads over the stores. */
interface Resource {
  readonly noun: 'leader' | 'peer';
  holders(region: ReportedRegion): readonly (number | undefined)[];
  weight(region: ReportedRegion): number;
  tolerance(region: ReportedRegion): number;
  /** The stores from which the balancer could move it to the target. */
  sources(region: ReportedRegion, target: number): readonly (number | undefined)[];
}

interface Share {
  readonly store: StoreSnapshot;
  readonly count: number;
  readonly score: number;
}

export function assessLeaders(snapshot: PdSnapshot): HealingState {
  return assess(snapshot, {
    noun: 'leader',
    holders: ({ leader }) => [leader],
    weight: () => 1,
    tolerance: () => snapshot.tolerance || LEADER_TOLERANCE,
    sources: ({ leader, voters }, target) =>
      leader !== target && voters.includes(target) ? [leader] : [],
  });
}

export function assessPeers(snapshot: PdSnapshot): HealingState {
  const { regions, tolerance } = snapshot;
  const average = regions.reduce((sum, { size }) => sum + size, 0) / regions.length;
  const ratio = tolerance || Math.max(1, regions.length / REGIONS_PER_TOLERANCE);
  return assess(snapshot, {
    noun: 'peer',
    holders: ({ voters }) => voters,
    weight: ({ size }) => size,
    tolerance: ({ size }) => ratio * Math.max(size, average),
    sources({ leader, voters, size }, target) {
      const isWorthMoving = regions.length < LARGE_CLUSTER || size > EMPTY_SIZE;
      // PD picks a store's leaders only if it finds no follower there.
      return isWorthMoving && !voters.includes(target) ? voters.filter((id) => id !== leader) : [];
    },
  });
}

function assess(snapshot: PdSnapshot, resource: Resource): HealingState {
  const { stores, regions, balancers } = snapshot;
  const { whyExempt } = balancers[`${resource.noun}s`];
  if (whyExempt) return { pending: [], examined: 0, skipped: stores.length, whyExempt };
  const shares = stores
    .filter(({ state }) => state !== 'offline')
    .map((store): Share => {
      const held = regions.filter((region) => resource.holders(region).includes(store.id));
      const score = held.reduce((sum, region) => sum + resource.weight(region), 0);
      return { store, count: held.length, score };
    });
  const movable = regions.filter((region) => !region.hasDownPeer && !flawOf(region, snapshot));
  /** One for each region that is due to move. */
  const sourcesFor = (target: Share): Share[] =>
    movable.flatMap((region) => {
      const sources = resource.sources(region, target.store.id);
      const least = target.score + 2 * resource.tolerance(region) + ROUNDING;
      return shares.find(({ store, score }) => score > least && sources.includes(store.id)) ?? [];
    });
  const progress = shares.map(({ count }) => count).join();
  const pending = shares.flatMap((target) => {
    const violation = imbalanceOf(snapshot, resource, target, sourcesFor(target));
    return violation ? { ...violation, progress } : [];
  });
  // A store could have failed only if PD would not tolerate that it has nothing.
  const examined = shares.filter((share) => sourcesFor({ ...share, score: 0 }).length > 0).length;
  return { pending, examined, skipped: stores.length - examined };
}

function imbalanceOf(
  { stores, regions, operators, balancers }: PdSnapshot,
  { noun }: Resource,
  { store: { id, name }, count }: Share,
  sources: readonly Share[],
): PendingViolation | undefined {
  const [source] = sources;
  if (source === undefined) return undefined;
  const unready = stores.find(({ isBusy, state }) => isBusy || state !== 'up');
  const obstacle = balancers[`${noun}s`].hasStarted
    ? unready && `${unready.name} is ${unready.isBusy ? 'busy' : unready.state}`
    : 'the scheduler has not started';
  const beside = say`${{ node: source.store.name }} has ${source.count}${obstacle ? `; ${obstacle}` : ''}`;
  return {
    identity: id,
    // The store limit makes a full balance take minutes, so one more peer is enough.
    ...(noun === 'peer' && { peers: count }),
    boundUs: Math.max(BALANCE_US, Math.round((SEARCH_US * regions.length) / sources.length)),
    // Running operators count towards PD's limits and scores.
    excusedUs: Math.max(operators.length > 0 ? OPERATORS_US : 0, obstacle ? START_US : 0),
    message: say`PD has left ${{ node: name }} with ${counted(count, noun)} (${beside})`,
    evidence: {
      kind: 'symptom',
      expected: `PD moves a ${noun} to the store`,
      nodes: [name, source.store.name],
    },
  };
}
