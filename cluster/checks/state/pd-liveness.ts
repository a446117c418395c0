/** The transient states of PD: its leadership, timestamps, operators and knowledge of regions. */

import { SECOND_US } from '../../../base/time-units.ts';
import { say } from '../../../rules/message.ts';
import { fastStepUs } from '../../pd/operators/steps.ts';
import { physicalMs, virtualUs } from '../../shared/timestamp.ts';
import { hasOnlyVoters, isOlder } from '../region-predicates.ts';
import type { AuditLog } from './audit-log.ts';
import { type Audit, leaderOf, type PdLeader, type Replicas } from './audited-cluster.ts';
import {
  DISCOVERY_BOUND_US,
  ELECTION_BOUND_US,
  HEARTBEAT_BOUND_US,
  OPERATOR_GRACE_US,
  REPAIR_BOUND_US,
  TSO_BOUND_US,
} from './bounds.ts';

export function watchPd(audit: Audit, leader: PdLeader, current: readonly Replicas[]): void {
  const { log } = audit;
  log.examined['liveness.pd']++;
  watchTimestamps(audit, leader);
  watchDiscovery(audit, leader);
  watchOperators(log, leader);
  for (const replicas of current) watchView(log, leader, replicas);
}

export function watchPdElection({ cluster: { invariants, members }, log }: Audit): void {
  log.transient(`pd election ${invariants.pd.leases}`, {
    rule: 'liveness.pd.leader',
    boundUs: ELECTION_BOUND_US,
    message: say`PD has had no leader`,
    facts: { expected: 'an election succeeds', nodes: [...members.keys()].map(invariants.nameOf) },
  });
}

/** The oracle is stalled if it keeps issuing one physical time that lies behind a correct clock. */
function watchTimestamps({ cluster, log }: Audit, { name }: PdLeader): void {
  const { world, invariants, members } = cluster;
  const { newestTs, issuedUs } = invariants.pd;
  const isRecent = world.nowUs - issuedUs < TSO_BOUND_US / 3;
  if (!isRecent || issuedUs - virtualUs(newestTs) < SECOND_US) return;
  if ([...members.keys()].some((node) => world.clocks.of(node).activeFaults.length > 0)) return;
  log.transient(`tso ${physicalMs(newestTs)}`, {
    rule: 'liveness.pd.timestamps',
    boundUs: TSO_BOUND_US,
    message: say`${{ node: name }} has issued timestamps with the same physical time`,
    facts: { expected: 'the physical time follows the clock', nodes: [name] },
  });
}

function watchDiscovery({ cluster, log }: Audit, leader: PdLeader): void {
  const { tidb, invariants, world } = cluster;
  for (const { parts } of tidb.instances.values()) {
    const { alive, name } = parts.process;
    const failures = parts.storage.tsoFailures;
    if (!alive || failures === undefined) continue;
    const member = invariants.nameOf(failures.member);
    // A node that needs no timestamp has no reason to look for the leader.
    const isRetrying = world.nowUs - failures.latestUs < DISCOVERY_BOUND_US / 3;
    if (!isRetrying || member === leader.name) continue;
    log.transient(failures, {
      rule: 'liveness.pd.discovery',
      boundUs: DISCOVERY_BOUND_US,
      message: say`${{ node: name }} has requested timestamps from the follower ${{ node: member }}`,
      facts: { expected: "a client discovers PD's leader", nodes: [name, member, leader.name] },
    });
  }
}

function watchOperators(log: AuditLog, { name, coordinator }: PdLeader): void {
  const { megabyteBytes } = coordinator.cluster.config;
  for (const operator of coordinator.operators.operators()) {
    const { step, description, region, bytes } = operator;
    const timeoutUs = (step?.timeoutUs ?? fastStepUs)(bytes / megabyteBytes);
    const where = step === undefined ? 'after its last step' : `at "${step.describe()}"`;
    log.transient(step ?? operator, {
      rule: 'liveness.pd.operators',
      boundUs: timeoutUs + OPERATOR_GRACE_US,
      message: say`the operator ${description} of region ${region} has stayed ${where}`,
      facts: { expected: 'the step finishes or times out', nodes: [name], region },
    });
  }
}

function watchView(log: AuditLog, { name, coordinator, routes }: PdLeader, replicas: Replicas) {
  const leader = leaderOf(replicas);
  if (leader === undefined) return;
  const { region, raft } = leader;
  const { id, epoch } = region;
  const report = coordinator.cluster.region(id);
  const route = routes.get(id);
  const isKnown =
    report?.leader === leader.id &&
    route?.leaderStore === leader.store.node &&
    !isOlder(report.region.epoch, epoch) &&
    !isOlder(route.region.epoch, epoch);
  if (!isKnown) {
    log.transient(`view ${id} ${epoch.version} ${epoch.confVer} ${raft.term}`, {
      rule: 'liveness.pd.view',
      boundUs: HEARTBEAT_BOUND_US,
      message: say`${{ node: name }} has not known the current epoch and leader of region ${id}`,
      facts: {
        expected: "a heartbeat of the region's leader updates PD",
        nodes: [name, leader.store.process.name],
        region: id,
      },
    });
  } else if (!hasOnlyVoters(report.region, coordinator.cluster.config.maxReplicas)) {
    const roles = region.peers.map(({ role }) => role).join(', ');
    log.transient(`replicas ${id} ${epoch.confVer}`, {
      rule: 'liveness.pd.replicas',
      boundUs: REPAIR_BOUND_US,
      message: say`region ${id} has kept the peers (${roles})`,
      facts: { expected: "PD's checkers repair the region", nodes: [name], region: id },
    });
  }
}
