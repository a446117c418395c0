/** Probes of the regions and of PD. */

import { SECOND_US } from '../../../base/time-units.ts';
import { say } from '../../../rules/message.ts';
import type { PdReply } from '../../pd/index.ts';
import { Key } from '../../shared/key.ts';
import { virtualUs } from '../../shared/timestamp.ts';
import { isRpcError, type RpcError, sleep, type Wait } from '../../sim/index.ts';
import { TxnStorage } from '../../tidb/index.ts';
import type { Peer } from '../../tikv/peer.ts';
import type { KvReply, KvRequest, RegionError, RegionInfo } from '../../tikv/request.ts';
import { claimedLeadersOf } from '../state/audited-cluster.ts';
import { ELECTION_BOUND_US, RECOVERY_BOUND_US } from '../state/bounds.ts';
import { AUDIT_SPACE, prewriteOf, REGION_KEYS, send } from './audit-keys.ts';
import type { ClusterProbe, ProbeAttempt, Probing } from './probe.ts';

const RPC_TIMEOUT_US = 3 * SECOND_US;

/**
 * A region's range may contain no key that could be written without disturbing a table. So the
 * write has two halves: an existence check passes the routing, the latches, the lease and the
 * max_ts sync, and an empty command passes through Raft.
 */
export function writeProbe(probing: Probing, { id, startKey }: RegionInfo): ClusterProbe {
  const key = new Key(`${startKey}\0`, AUDIT_SPACE, [id, 0]);
  probing.log.examined['liveness.regions']++;
  probing.log.examined['liveness.regions.write']++;
  return {
    rule: 'liveness.regions.write',
    boundUs: RECOVERY_BOUND_US,
    message: say`region ${id} has accepted no write`,
    facts: { expected: 'a write is applied', region: id },
    attempt: () => write(probing, key),
  };
}

function* write({ client, cluster }: Probing, key: Key): ProbeAttempt {
  const check = prewriteOf(key, key, yield* client.pd.timestamp(), 'check-not-exists');
  const { region } = yield* send(client, key, { ...check, txnSize: 1, secondaries: [] });
  const [leader] = claimedLeadersOf(cluster, region.id);
  return leader === undefined ? 'NotLeader' : (yield* emptyWrite(leader))?.kind;
}

function* emptyWrite(peer: Peer): Wait<RegionError | undefined> {
  const task = peer.store.process.world.currentTask();
  const refusal = peer.propose(
    { kind: 'write', epoch: peer.region.epoch, modifies: [] },
    { applied: () => task.resume(undefined), refused: (error) => task.resume(error) },
  );
  return refusal ?? ((yield) as RegionError | undefined);
}

/** Timestamps must reach a time in the future; one window ahead, that needs a save. */
export function timestampProbe(probing: Probing, aheadUs: number): ClusterProbe {
  const goalUs = probing.cluster.world.nowUs + aheadUs;
  probing.log.examined['liveness.pd.timestamps']++;
  return {
    rule: 'liveness.pd.timestamps',
    boundUs: ELECTION_BOUND_US,
    message: say`PD's timestamps have not advanced`,
    facts: { expected: 'the physical time follows the clock' },
    attempt: () => passTime(probing, goalUs),
  };
}

function* passTime({ client, cluster: { world } }: Probing, goalUs: number): ProbeAttempt {
  yield* sleep(client.process, Math.max(0, goalUs - world.nowUs));
  const ts = yield* client.pd.timestamp();
  return virtualUs(ts) >= goalUs ? undefined : `the newest is ${ts}`;
}

/** A member that has lost the leadership must refuse even requests that it could answer. */
export function followerProbe(probing: Probing): ClusterProbe {
  return {
    rule: 'state.pd.follower',
    boundUs: ELECTION_BOUND_US,
    message: say`a PD member has not responded`,
    facts: { expected: 'a response' },
    attempt: () => askFollowers(probing),
  };
}

function* askFollowers({ client, cluster, log }: Probing): ProbeAttempt {
  const { pd, nameOf } = cluster.invariants;
  for (const node of cluster.members.keys()) {
    if (pd.holdsLease(node)) continue;
    client.process.request(node, { kind: 'get-region', key: '' }, 0, RPC_TIMEOUT_US);
    const reply = (yield) as PdReply | RpcError;
    if (isRpcError(reply)) return nameOf(node);
    log.examined['state.pd.follower']++;
    if (reply.kind !== 'region' || pd.holdsLease(node)) continue;
    log.report(
      'state.pd.follower',
      say`${{ node: nameOf(node) }} served a request without the lease`,
      {
        expected: 'the request is rejected with "not leader"',
        observed: 'it returned a region',
        nodes: [nameOf(node)],
      },
    );
  }
  return undefined;
}

export function splitProbe(probing: Probing): ClusterProbe {
  probing.log.examined['liveness.pd.split']++;
  return {
    rule: 'liveness.pd.split',
    boundUs: RECOVERY_BOUND_US,
    message: say`a split of the last region has not completed`,
    facts: { expected: 'PD allocates the ids of the new regions' },
    attempt: () => split(probing),
  };
}

function* split({ client }: Probing): ProbeAttempt {
  yield* new TxnStorage(client).splitRegions(REGION_KEYS.map(({ encoded }) => encoded));
  return undefined;
}

/** A workload seldom asks for ids twice at once. An invariant checks that they differ. */
export function idProbes({ client }: Probing): ClusterProbe[] {
  const probe: ClusterProbe = {
    rule: 'liveness.pd.split',
    boundUs: RECOVERY_BOUND_US,
    message: say`a request for ids has not completed`,
    facts: { expected: 'PD allocates the ids' },
    attempt: () => allocateId(client),
  };
  return [probe, probe];
}

function* allocateId(client: Probing['client']): ProbeAttempt {
  yield* new TxnStorage(client).allocateIds(1);
  return undefined;
}

/** A follower must come to serve a stale read by itself. The key's region has no locks yet. */
export function safeTsProbe(probing: Probing, key: Key): ClusterProbe {
  const readTs = probing.cluster.invariants.newestTs;
  return {
    rule: 'liveness.regions.safe-ts',
    boundUs: RECOVERY_BOUND_US,
    message: say`the safe_ts of a follower has stayed behind a stale read`,
    facts: { component: 'transaction', expected: 'resolved_ts advances and reaches the follower' },
    attempt: () => readStale(probing, key, readTs),
  };
}

function* readStale({ client, log }: Probing, key: Key, readTs: number): ProbeAttempt {
  const body = { kind: 'get', key, readTs, bypass: [] } as const;
  // A read on the leader brings the cached region up to date.
  yield* send(client, key, body);
  const cached = yield* client.sender.regions.locate(key.encoded);
  const { id, epoch, peers } = cached.info;
  const follower = peers.find(({ store }) => store !== cached.leader);
  if (follower === undefined) return undefined;
  const request: KvRequest = { region: id, epoch, body, staleRead: true };
  client.process.request(follower.store, request, 0, RPC_TIMEOUT_US);
  const reply = (yield) as KvReply | RpcError;
  const failure = isRpcError(reply) ? reply.reason : reply.regionError?.kind;
  // The follower may have been moved, which a read on the leader does not reveal.
  if (failure !== undefined) client.sender.regions.invalidate(cached);
  else log.examined['liveness.regions.safe-ts']++;
  return failure;
}
