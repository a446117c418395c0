import { SECOND_US } from '../../../base/time-units.ts';
import { say } from '../../../rules/message.ts';
import type { AdminRequest } from '../../pd/admin.ts';
import type { Key } from '../../shared/key.ts';
import { Rng, sleep } from '../../sim/index.ts';
import type { Peer } from '../../tikv/peer.ts';
import { contains } from '../region-predicates.ts';
import {
  type AuditedCluster,
  claimedLeadersOf,
  leaderOf,
  pdLeaderOf,
  type Replicas,
  regionsOf,
} from '../state/audited-cluster.ts';
import { RECOVERY_BOUND_US } from '../state/bounds.ts';
import type { ClusterProbe, ProbeAttempt, Probing } from './probe.ts';

/** An undisturbed operator on an empty region takes a few round trips. */
const OPERATOR_US = SECOND_US / 50;

const SCAN_POLL_US = 1000;

const OPERATIONS = ['transfer-leader', 'merge-region'] as const;

interface LeaderTransfer {
  /** The leader before the first attempt. */
  readonly from: Peer | undefined;
  /** This is remembered, because PD may move the leader back before the next attempt. */
  isDone: boolean;
}

/**
 * An operator that times out ends too, so only a probe shows that operators take effect. It has a
 * seeded operator change the region of the first key, which the region of the second key follows.
 */
export function operatorProbe(probing: Probing, keys: readonly [Key, Key]): ClusterProbe {
  const rng = new Rng(probing.cluster.world.seed, 'audit/operator');
  const kind = OPERATIONS[rng.nextInt(OPERATIONS.length)] ?? 'transfer-leader';
  const transfer = { from: leaderAt(probing.cluster, keys[0]), isDone: false };
  return {
    rule: 'liveness.pd.effect',
    boundUs: RECOVERY_BOUND_US,
    message: say`the operator ${kind} has had no effect on an idle region`,
    facts: { component: 'region', expected: 'the leader executes the steps that PD sends' },
    attempt: () => operate(probing, kind, keys, transfer),
  };
}

/** The same, once a round of GC is resolving the locks of the first region. */
export function operatorDuringGc(probing: Probing, keys: readonly [Key, Key]): ClusterProbe {
  const probe = operatorProbe(probing, keys);
  const { newestTs } = probing.cluster.invariants;
  return { ...probe, attempt: () => afterScan(probing, keys[0], newestTs, probe) };
}

function* afterScan(
  { client, cluster }: Probing,
  key: Key,
  sinceTs: number,
  probe: ClusterProbe,
): ProbeAttempt {
  while (cluster.invariants.garbage.scannedTsAt(key.encoded) <= sinceTs)
    yield* sleep(client.process, SCAN_POLL_US);
  return yield* probe.attempt();
}

function* operate(
  { client, cluster, log }: Probing,
  kind: (typeof OPERATIONS)[number],
  [key, nextKey]: readonly [Key, Key],
  transfer: LeaderTransfer,
): ProbeAttempt {
  const [leader, next] = [leaderAt(cluster, key), leaderAt(cluster, nextKey)];
  const pd = pdLeaderOf(cluster);
  if (leader === undefined || next === undefined || pd === undefined) return 'no leader';
  const { id: region, peers } = leader.region;
  const voter = peers.find(({ id, role }) => id !== leader.id && role === 'voter');
  let request: AdminRequest;
  if (kind === 'merge-region') {
    if (leader === next) return undefined;
    request = { kind, region, target: next.region.id };
  } else if (transfer.isDone || leader !== transfer.from || voter === undefined) return undefined;
  else request = { kind, region, store: voter.store };
  const refusal = pd.placement.addOperator(request);
  if (refusal === undefined) log.examined['liveness.pd.effect']++;
  // PD refuses while it believes that a peer is down, which a hibernating leader may have reported.
  for (const peer of [leader, next]) {
    peer.noteContacts();
    peer.store.pd.reportRegion(peer);
  }
  yield* sleep(client.process, OPERATOR_US);
  transfer.isDone ||= refusal === undefined && leaderAt(cluster, key)?.id === voter?.id;
  if (refusal === undefined) return 'it was started';
  return [refusal, ...new Set([key, nextKey].flatMap((one) => emptyPeersAt(cluster, one)))].join(
    '; ',
  );
}

/** PD says only that a peer is abnormal, and not which one or why. */
function emptyPeersAt(cluster: AuditedCluster, key: Key): string[] {
  const replicas = replicasAt(cluster, key);
  if (replicas === undefined) return [];
  const { id, peers } = replicas[0].storage.region;
  return peers
    .filter((peer) => !replicas.some(({ storage }) => storage.peer === peer.id && storage.applied))
    .map(({ role, store }) => {
      const node = cluster.invariants.nameOf(store);
      return `the ${role} of region ${id} on ${node} has received no snapshot`;
    });
}

/** Has the leaders of regions with an operator report now, instead of within a minute. */
export function expediteOperators(cluster: AuditedCluster): void {
  for (const { region } of pdLeaderOf(cluster)?.coordinator.operators.operators() ?? []) {
    for (const peer of claimedLeadersOf(cluster, region)) peer.store.pd.reportRegion(peer);
  }
}

function replicasAt(cluster: AuditedCluster, key: Key): Replicas | undefined {
  return regionsOf(cluster).current.find(([{ storage }]) => contains(storage.region, key.encoded));
}

function leaderAt(cluster: AuditedCluster, key: Key): Peer | undefined {
  const replicas = replicasAt(cluster, key);
  return replicas && leaderOf(replicas);
}
