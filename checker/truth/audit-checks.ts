/** Reports the audits of the simulated cluster's own state (`cluster/checks/state/`). */
import type { AuditCheck, AuditRecord, AuditRule } from '../../cluster/inspect/audit-record.ts';
import type { Check } from '../check.ts';

export const AUDIT_CHECKS: readonly Check<AuditRecord>[] = [
  audit(
    'state.raft',
    'peer state',
    'the Raft state of a peer is consistent, in memory and on disk',
  ),
  audit('state.regions', 'region state', 'regions tile the key space, and their replicas agree'),
  audit(
    'state.pd',
    'PD state',
    "PD's members agree, and the leader's statistics match its regions",
  ),
  audit('state.transactions', 'node state', 'a TiDB node keeps nothing of a finished transaction'),
  audit(
    'liveness.regions',
    'region state',
    'without faults, every region has a leader and accepts writes, and its replicas catch up',
  ),
  audit(
    'liveness.pd',
    'PD state',
    'without faults, timestamps advance, operators end, and PD learns and repairs every region',
  ),
  audit(
    'liveness.transactions',
    'abandoned lock',
    'the locks of an abandoned transaction can be resolved, and garbage collection completes',
  ),
];

export const AUDIT_SUB_RULES: Readonly<Record<AuditRule, string>> = {
  'state.raft.disk':
    'the applied index lies within the log, and an idle peer has its term, vote and log on disk',
  'state.raft.monotonic':
    'the term, the applied index and the epoch on disk never go back, and a vote never changes',
  'state.raft.membership':
    "Raft's configuration matches the peers of the region, and only a voter leads",
  'state.raft.progress': 'a leader counts only entries that a follower has on its disk',
  'state.regions.ranges': 'the regions cover all keys, and the peers of one store do not overlap',
  'state.regions.metadata':
    'replicas at the same applied index have the same range, epoch, peers and merge state',
  'state.regions.data': 'replicas at the same applied index have the same locks and write records',
  'state.regions.in-memory-locks':
    'only a leader holds in-memory pessimistic locks, and only on keys of its region',
  'state.pd.view': 'the regions that PD knows do not overlap',
  'state.pd.accounting': "PD's counts of peers, leaders and operators match what they count",
  'state.pd.etcd':
    'members at the same applied index have the same state, and every id in use is persisted',
  'state.pd.follower': 'a PD member without the leader lease serves no request',
  'state.transactions.heartbeats': 'only a running transaction has its lock TTL renewed',
  'state.transactions.running':
    'no transaction holds back the GC safe point after its session has closed',
  'liveness.regions.leader': 'a region elects a leader within 5 min',
  'liveness.regions.write': 'every region accepts a write within 8 min',
  'liveness.regions.catch-up': 'a lagging replica makes progress within 8 min',
  'liveness.regions.merge': 'a prepared merge is committed or rolled back within 8 min',
  'liveness.regions.requests':
    'an idle store has no latch, lock waiter, memory lock, proposal or read left after 8 min',
  'liveness.regions.safe-ts': 'the safe_ts of a follower reaches a new timestamp within 8 min',
  'liveness.pd.timestamps':
    'the physical part of timestamps follows the clock while PD has a leader',
  'liveness.pd.operators': 'a step of an operator ends at most 15 s after its timeout',
  'liveness.pd.effect': 'a leader transfer or a merge of an idle region succeeds within 8 min',
  'liveness.pd.view': 'PD learns the epoch and the leader of a region within 5 min',
  'liveness.pd.replicas':
    'a joint configuration, a learner or a wrong number of voters is repaired within 1 h',
  'liveness.pd.split': 'PD provides the ids for a split within 8 min',
  'liveness.transactions.sessions': 'a killed session ends within 8 min',
  'liveness.transactions.waiters':
    'a cycle of lock waits is detected, and a released lock wakes all its waiters',
  'liveness.transactions.locks': 'the lock resolver removes every expired lock',
  'liveness.transactions.outcome':
    'an abandoned transaction is committed exactly if it had reached its commit point',
  'liveness.transactions.gc':
    'a round of GC completes within 8 min, and leaves no prewritten lock below its safe point',
};

function audit(name: AuditCheck, unit: string, rule: string): Check<AuditRecord> {
  return {
    name,
    rule,
    unit,
    run(findings, record) {
      const found = record.findings.get(name);
      if (found !== undefined) {
        findings.add(found.atUs, () => ({ cause: found.cause, evidence: found.evidence }));
      }
      return record.examined[name];
    },
  };
}
