/** Creates the operators for schedulers and checkers. Source: PD `operator/create_operator.go`. */

import type { PeerInfo } from '../../tikv/request.ts';
import type { RegionHeartbeat } from '../heartbeat.ts';
import {
  isDownOrPending,
  isInJointState,
  isIntact,
  isVoter,
  leaderPeer,
  leaderStore,
  peerOn,
  voterStores,
} from '../inventory/region-view.ts';
import type { ScheduleContext } from '../schedule-context.ts';
import { enterJoint, leaveJoint } from './joint-steps.ts';
import { OperatorKind, type Purpose, RegionOperator } from './operator.ts';
import {
  addLearner,
  mergeRegion,
  type OperatorStep,
  type PeerLocation,
  promoteLearner,
  removePeer,
  transferLeader,
} from './steps.ts';

/** Why no operator could be created. */
export type OperatorRefusal = string;

/** For schedulers and checkers, which do not need the reason. */
export function unlessRefused(
  made: RegionOperator | readonly RegionOperator[] | OperatorRefusal,
): readonly RegionOperator[] {
  if (typeof made === 'string') return [];
  return made instanceof RegionOperator ? [made] : made;
}

export function operatorAlong(
  { nowUs, config }: ScheduleContext,
  purpose: Purpose,
  region: RegionHeartbeat,
  steps: readonly OperatorStep[] | OperatorRefusal,
): RegionOperator | OperatorRefusal {
  if (typeof steps === 'string') return steps;
  return new RegionOperator(purpose, region, steps, nowUs, config);
}

/** Transfers leadership to a store that has a healthy voter. */
export function transferLeaderOperator(
  context: ScheduleContext,
  purpose: Purpose,
  region: RegionHeartbeat,
  store: number,
): RegionOperator | OperatorRefusal {
  const peer = peerOn(region, store);
  if (peer === undefined || !isVoter(peer)) return `no voter on store ${store}`;
  if (isDownOrPending(region, peer.id)) return 'the voter is down or pending';
  if (isInJointState(region)) return 'the region is in a joint state';
  const from = leaderStore(region);
  if (from === store) return `store ${store} is already the leader`;
  return operatorAlong(context, purpose, region, [transferLeader(from, peer)]);
}

export function movePeerOperator(
  context: ScheduleContext,
  purpose: Purpose,
  region: RegionHeartbeat,
  from: number,
  to: number,
): RegionOperator | OperatorRefusal {
  if (peerOn(region, from) === undefined) return `no peer on store ${from}`;
  if (peerOn(region, to) !== undefined) return `a peer is already on store ${to}`;
  const stores = voterStores(region).map((store) => (store === from ? to : store));
  return operatorAlong(context, purpose, region, routeTo(context, region, stores));
}

/**
 * Merges the source into the target, after moving the source's peers to the target's stores.
 * Returns two operators, the active one first.
 */
export function mergeOperators(
  context: ScheduleContext,
  purpose: Purpose,
  source: RegionHeartbeat,
  target: RegionHeartbeat,
): readonly [RegionOperator, RegionOperator] | OperatorRefusal {
  const { bugs, nowUs, config } = context;
  // TiKV relies on this: a source would wait forever for a target peer that was never created.
  const abnormal = [source, target].find((one) => !isIntact(one, config.maxReplicas));
  if (abnormal !== undefined) return `region ${abnormal.region.id} has an abnormal peer`;
  const stores = voterStores(target);
  const [from, to] = [source.region, target.region];
  const isAligned = from.peers.length === stores.length && stores.every((id) => peerOn(source, id));
  const move = isAligned || bugs.has('pd.mergeWithoutMove') ? [] : routeTo(context, source, stores);
  if (typeof move === 'string') return move;
  const counted = bugs.has('pd.mergeLimitIgnored') ? 0 : OperatorKind.merge;
  const steps = [...move, mergeRegion(from, to, false)];
  const { description, priority } = purpose;
  const half = (
    kind: number,
    region: RegionHeartbeat,
    its: readonly OperatorStep[],
  ): RegionOperator =>
    new RegionOperator({ description, kind, priority }, region, its, nowUs, config);
  const active = half(purpose.kind | counted, source, steps);
  const passive = half(active.kind, target, [mergeRegion(from, to, true)]);
  active.twin = passive;
  passive.twin = active;
  return [active, passive];
}

/**
 * The steps after which exactly these stores have a voter, and there are no other peers:
 *
 * 1. A new voter begins as a learner, which fetches the data without counting towards any majority.
 * 2. One voter more or less is a simple change. Anything else is a joint one, in which learners are
 *    promoted and voters demoted at once.
 * 3. Demoted peers are removed.
 *
 * A leader that is being removed transfers its leadership first: before the joint change to a voter
 * that stays, or, if none stays, during the joint state to an incoming one. Source: PD
 * `operator/builder.go`.
 */
export function routeTo(
  context: ScheduleContext,
  region: RegionHeartbeat,
  stores: readonly number[],
): OperatorStep[] | OperatorRefusal {
  if (isInJointState(region)) return 'the region is in a joint state';
  const leader = chooseLeader(context, region, stores);
  if (leader === undefined) return 'no store may lead the region';
  const added = stores
    .filter((store) => peerOn(region, store) === undefined)
    .map((store) => ({ id: context.allocId(), store }));
  const staying = region.region.peers.filter(({ store }) => stores.includes(store));
  const leaving = region.region.peers.filter(({ store }) => !stores.includes(store));
  const promote = [...staying.filter((peer) => !isVoter(peer)).map(place), ...added];
  const demote = leaving.filter(isVoter).map(place);
  const removed = [...demote, ...leaving.filter((peer) => !isVoter(peer)).map(place)];
  const transfer = transferSteps(region, [...staying, ...added], leader);

  const steps = added.map(addLearner);
  if (promote.length + demote.length > 1) {
    const [enter, leave] = [enterJoint({ promote, demote }), leaveJoint({ promote, demote })];
    if (voterStores(region).includes(leader)) steps.push(...transfer, enter, leave);
    else if (isVoter(leaderPeer(region))) steps.push(enter, ...transfer, leave);
    else steps.push(enter, leave, ...transfer);
  } else steps.push(...promote.map(promoteLearner), ...transfer);
  steps.push(...removed.map(removePeer));
  return steps.length === 0 ? 'there is nothing to do' : steps;
}

/** The steps that end a joint state in which the region was left. */
export function routeOutOfJoint(
  context: ScheduleContext,
  region: RegionHeartbeat,
): OperatorStep[] | OperatorRefusal {
  const { peers } = region.region;
  const promote = peers.filter(({ role }) => role === 'incoming-voter');
  const demote = peers.filter(({ role }) => role === 'demoting-voter');
  const stores = peers.filter(staysVoter).map(({ store }) => store);
  const leader = chooseLeader(context, region, stores) ?? stores[0];
  if (leader === undefined) return 'no store may lead the region';
  return [...transferSteps(region, peers, leader), leaveJoint({ promote, demote })];
}

/** Returns no step if that store is already the leader. */
function transferSteps(
  region: RegionHeartbeat,
  peers: readonly PeerLocation[],
  to: number,
): OperatorStep[] {
  const from = leaderStore(region);
  const peer = peers.find(({ store }) => store === to);
  return peer === undefined || from === to ? [] : [transferLeader(from, peer)];
}

function place({ id, store }: PeerLocation): PeerLocation {
  return { id, store };
}

function staysVoter({ role }: PeerInfo): boolean {
  return role === 'voter' || role === 'incoming-voter';
}

/**
 * The leader after the change: the current one if possible, otherwise preferably an existing voter
 * rather than a new one.
 */
function chooseLeader(
  context: ScheduleContext,
  region: RegionHeartbeat,
  stores: readonly number[],
): number | undefined {
  const present = leaderPeer(region);
  if (stores.includes(present.store) && staysVoter(present)) return present.store;
  const able = stores.filter((store) => {
    const peer = peerOn(region, store);
    if (peer !== undefined && isDownOrPending(region, peer.id)) return false;
    return context.cluster.store(store)?.state(context.nowUs) === 'up';
  });
  const sorted = able.sort((a, b) => a - b);
  const votes = (store: number): boolean => peerOn(region, store)?.role === 'voter';
  return sorted.find(votes) ?? sorted[0];
}
