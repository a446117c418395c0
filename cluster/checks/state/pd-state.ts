/** Audits of PD's persisted state, and of the leader's inventory. */

import { say } from '../../../rules/message.ts';
import { OperatorKind, type RegionOperator } from '../../pd/operators/operator.ts';
import type { RegionInfo } from '../../tikv/request.ts';
import type { AuditLog } from './audit-log.ts';
import type { Audit, PdLeader, Replicas } from './audited-cluster.ts';

export function auditPd(audit: Audit, leader: PdLeader | undefined, current: readonly Replicas[]) {
  audit.log.examined['state.pd']++;
  auditEtcd(audit, current);
  if (leader !== undefined) auditInventory(audit, leader);
}

export function auditInventory(audit: Audit, leader: PdLeader): void {
  const { log } = audit;
  const { cluster, operators } = leader.coordinator;
  const regions = cluster.scanRegions('', Number.POSITIVE_INFINITY);
  auditOrder(log, leader, regions);
  auditOrder(log, leader, leader.routes.all());
  for (const store of cluster.stores) {
    let [peers, leaders, bytes] = [0, 0, 0];
    for (const { region, leader: leading, approximateSizeBytes } of regions) {
      const peer = region.peers.find((one) => one.store === store.id);
      if (peer === undefined) continue;
      peers++;
      bytes += approximateSizeBytes;
      if (peer.id === leading) leaders++;
    }
    const on = `on ${audit.cluster.invariants.nameOf(store.id)}`;
    auditCount(log, leader, `peers ${on}`, store.regionCount, peers);
    auditCount(log, leader, `bytes ${on}`, store.regionBytes, bytes);
    auditCount(log, leader, `leaders ${on}`, store.leaders.size, leaders);
  }
  const running: readonly RegionOperator[] = [...operators.operators()];
  for (const [kind, flag] of Object.entries(OperatorKind)) {
    const actual = running.filter(({ producer }) => producer === flag).length;
    auditCount(log, leader, `running ${kind} operators`, operators.countOf(flag), actual);
  }
}

function auditCount(log: AuditLog, { name }: PdLeader, what: string, count: number, real: number) {
  log.examined['state.pd.accounting']++;
  if (count === real) return;
  log.report(
    'state.pd.accounting',
    say`${{ node: name }} counts ${count} ${what}, but knows of ${real}`,
    {
      expected: `${real} ${what}`,
      observed: `a count of ${count}`,
      nodes: [name],
    },
  );
}

function auditOrder(
  log: AuditLog,
  { name }: PdLeader,
  reports: readonly { readonly region: RegionInfo }[],
): void {
  let before: RegionInfo | undefined;
  for (const { region } of reports) {
    if (before !== undefined) log.examined['state.pd.view']++;
    if (before !== undefined && (before.endKey === '' || before.endKey > region.startKey)) {
      const both = `region ${before.id} and region ${region.id}`;
      log.report('state.pd.view', say`${{ node: name }} maps the same keys to ${both}`, {
        expected: 'a report replaces all regions that it overlaps',
        observed: `${both} overlap`,
        nodes: [name],
        region: region.id,
      });
    }
    before = region;
  }
}

function auditEtcd({ cluster, log }: Audit, current: readonly Replicas[]): void {
  const { nameOf } = cluster.invariants;
  const members = [...cluster.etcd].sort(([, a], [, b]) => b.applied - a.applied);
  const [latest, ...others] = members;
  if (latest === undefined) return;
  const [node, { applied, state }] = latest;
  for (const [other, storage] of others) {
    if (storage.applied !== applied) continue;
    log.examined['state.pd.etcd']++;
    const [expected, observed] = [JSON.stringify(state), JSON.stringify(storage.state)];
    if (expected === observed) continue;
    const nodes = [nameOf(other), nameOf(node)];
    const message = say`${nodes.join(' and ')} have different states at entry ${applied} of etcd`;
    log.report('state.pd.etcd', message, { expected, observed, nodes });
  }
  for (const [{ storage }] of current) {
    const { id, peers } = storage.region;
    const highest = peers.reduce((most, peer) => Math.max(most, peer.id), id);
    log.examined['state.pd.etcd']++;
    if (highest < state.nextId) continue;
    const unsaved = `id ${highest}, but PD has persisted only the ids below ${state.nextId}`;
    log.report('state.pd.etcd', say`region ${id} uses ${unsaved}: the next leader may reuse it`, {
      expected: `an id below ${state.nextId}`,
      observed: `id ${highest}`,
      region: id,
    });
  }
}
