import type {
  PeerChangeRequest,
  RegionHeartbeat,
  RegionHeartbeatResponse,
} from '../../pd/heartbeat.ts';
import type { PeerInfo, RegionInfo } from '../../tikv/request.ts';
import { epochOf } from '../message-parts.ts';

/**
 * Why a step must not be sent to the region as PD knows it, if so. A store refuses most such steps,
 * so they would show only as an operator that never ends.
 *
 * @param replicas `max-replicas`
 */
export function flawOfStep(
  step: RegionHeartbeatResponse,
  { region }: RegionHeartbeat,
  replicas: number,
): string | undefined {
  const { version, confVer } = region.epoch;
  if (step.epoch.version !== version || step.epoch.confVer !== confVer) {
    return `names (${epochOf(step)}), but the region is at (${epochOf(region)})`;
  }
  switch (step.kind) {
    case 'transfer-leader': {
      const role = region.peers.find(({ id }) => id === step.peer)?.role;
      if (role === 'voter' || role === 'incoming-voter') return undefined;
      return `makes peer ${step.peer} the leader, which is ${role ? `a ${role}` : 'no member'}`;
    }
    case 'change-peer':
      return flawOfChange(step.requests, region, replicas);
    case 'merge':
      return flawOfMerge(region, step.target);
    case 'split-region':
      return undefined;
  }
}

function flawOfChange(
  requests: readonly PeerChangeRequest[],
  { peers }: RegionInfo,
  replicas: number,
): string | undefined {
  const isJoint = peers.some(({ role }) => role !== 'voter' && role !== 'learner');
  if (isJoint !== (requests.length === 0)) {
    return isJoint ? 'changes peers in a joint state' : 'leaves a joint state that does not exist';
  }
  const before = peers.filter(({ role }) => role === 'voter').length;
  let after = before;
  for (const { kind, peer } of requests) {
    const present = peers.find(({ store }) => store === peer.store);
    if (present === undefined ? kind !== 'add-learner' : present.id !== peer.id) {
      return `has a ${kind} of peer ${peer.id}, but its store has ${describe(present)}`;
    }
    after += Number(kind === 'add-voter') - Number(present?.role === 'voter');
  }
  if (after >= Math.min(before, replicas)) return undefined;
  return `leaves ${after} of the ${replicas} voters that the region needs`;
}

function describe(peer: PeerInfo | undefined): string {
  return peer === undefined ? 'no peer' : `peer ${peer.id}`;
}

function flawOfMerge(source: RegionInfo, target: RegionInfo): string | undefined {
  const precedes = (a: RegionInfo, b: RegionInfo) => a.endKey !== '' && a.endKey === b.startKey;
  const storesOf = ({ peers }: RegionInfo) =>
    String(peers.map(({ store }) => store).sort((a, b) => a - b));
  const merges = `merges it into region ${target.id}`;
  if (!precedes(source, target) && !precedes(target, source)) {
    return `${merges}, which is not adjacent`;
  }
  return storesOf(source) === storesOf(target) ? undefined : `${merges}, which is on other stores`;
}
