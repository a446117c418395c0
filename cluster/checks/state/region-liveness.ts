/** The transient states of regions and stores. */

import { say } from '../../../rules/message.ts';
import type { Store } from '../../tikv/index.ts';
import type { Peer } from '../../tikv/peer.ts';
import type { AuditLog } from './audit-log.ts';
import { type Audit, leaderOf, type Replicas } from './audited-cluster.ts';
import { ELECTION_BOUND_US, RECOVERY_BOUND_US } from './bounds.ts';

export function watchRegion({ cluster, log }: Audit, replicas: Replicas): void {
  log.examined['liveness.regions']++;
  const { region, applied, merging } = replicas[0].storage;
  const { id } = region;
  const leader = leaderOf(replicas);
  if (leader === undefined) watchElection(log, replicas);
  else watchCommit(log, leader);
  if (merging !== undefined) {
    log.transient(`merge ${id} ${merging.commit}`, {
      rule: 'liveness.regions.merge',
      boundUs: RECOVERY_BOUND_US,
      message: say`region ${id} has been frozen for its merge into region ${merging.target.id}`,
      facts: { expected: 'the merge is committed or rolled back', region: id },
    });
  }
  for (const peer of region.peers) {
    const own = replicas.find(({ storage }) => storage.peer === peer.id)?.storage.applied ?? 0;
    if (own === applied) continue;
    const name = cluster.invariants.nameOf(peer.store);
    const state = own === 0 ? 'without a snapshot' : `at entry ${own} of ${applied}`;
    log.transient(`lag ${peer.id} ${own}`, {
      rule: 'liveness.regions.catch-up',
      boundUs: RECOVERY_BOUND_US,
      message: say`the replica of region ${id} on ${{ node: name }} has stayed ${state}`,
      facts: { component: 'raft', expected: 'it makes progress', nodes: [name], region: id },
    });
  }
}

/** Every new leader applies an entry, so the applied index identifies one period without any. */
function watchElection(log: AuditLog, replicas: Replicas): void {
  // The followers of a hibernating region miss their leader only once they are woken.
  if (replicas.some(({ peer }) => peer?.raft.hibernated === true)) return;
  const { region, applied } = replicas[0].storage;
  const nodes = replicas.map(({ name }) => name);
  log.transient(`election ${region.id} ${applied}`, {
    rule: 'liveness.regions.leader',
    boundUs: ELECTION_BOUND_US,
    message: say`region ${region.id} has had no leader`,
    facts: { component: 'raft', expected: 'an election succeeds', nodes, region: region.id },
  });
}

function watchCommit(log: AuditLog, { id, region, raft, store }: Peer): void {
  const { term, commit, lastIndex } = raft;
  if (commit === lastIndex) return;
  const { name } = store.process;
  log.transient(`commit ${id} ${term} ${commit}`, {
    rule: 'liveness.regions.commit',
    boundUs: RECOVERY_BOUND_US,
    message: say`${{ node: name }}, the leader of region ${region.id}, has not committed entry ${commit + 1}`,
    facts: { expected: 'a quorum acknowledges the entry', nodes: [name], region: region.id },
  });
}

/** Only for a cluster without clients, in which all requests must drain. */
export function watchRequests({ cluster, log }: Audit, current: readonly Replicas[]): void {
  const members = new Set(
    current.flatMap(([{ storage }]) => storage.region.peers.map((p) => p.id)),
  );
  for (const store of cluster.stores.values()) {
    const { alive, name } = store.context.process;
    const busy = [...store.raft.peers.values()].filter((peer) => peer.pendingRequests > 0);
    if (!alive) continue;
    // A peer that was removed while it was unreachable keeps its requests until it learns of that.
    if (busy.some(({ id }) => !members.has(id))) {
      log.skipped['liveness.regions.requests']++;
      continue;
    }
    const [peer] = busy;
    const left = peer ? `a pending proposal or read of region ${peer.region.id}` : leftIn(store);
    if (left === undefined) {
      log.examined['liveness.regions.requests']++;
      continue;
    }
    log.transient(`requests ${name}`, {
      rule: 'liveness.regions.requests',
      boundUs: RECOVERY_BOUND_US,
      message: say`${{ node: name }} has no clients, but has kept ${left}`,
      facts: {
        component: peer ? 'region' : 'transaction',
        expected: 'every request ends and releases what it holds',
        nodes: [name],
        ...(peer && { region: peer.region.id }),
      },
    });
  }
}

function leftIn({ latches, concurrency, locks }: Store): string | undefined {
  if (latches.size > 0) return 'a latch';
  if (concurrency.size > 0) return 'the memory lock of a prewrite';
  return [...locks.all()].length > 0 ? 'a lock waiter' : undefined;
}
