import type { Evidence } from '../shared/evidence.ts';

/** The checks that report the audits of `cluster/checks/state/`, each with its sub-rules. */
interface SubRules {
  'state.raft': 'disk' | 'monotonic' | 'membership' | 'progress';
  'state.regions': 'ranges' | 'metadata' | 'data' | 'in-memory-locks';
  'state.pd': 'view' | 'accounting' | 'etcd' | 'follower';
  'state.transactions': 'heartbeats' | 'running';
  'liveness.regions': 'leader' | 'write' | 'catch-up' | 'merge' | 'requests' | 'safe-ts';
  'liveness.pd': 'timestamps' | 'operators' | 'effect' | 'view' | 'replicas' | 'split';
  'liveness.transactions': 'sessions' | 'waiters' | 'locks' | 'outcome' | 'gc';
}

export type AuditCheck = keyof SubRules;
export type AuditRule = { [Check in AuditCheck]: `${Check}.${SubRules[Check]}` }[AuditCheck];

/** A wrong state, or a state that lasted longer than the protocol allows. */
export interface AuditFinding {
  readonly atUs: number;
  readonly cause: string;
  readonly evidence: Evidence;
}

/** The results of the audits of a run. */
export interface AuditRecord {
  readonly examined: Readonly<Record<AuditCheck, number>>;
  /** The first finding of each check. */
  readonly findings: ReadonlyMap<AuditCheck, AuditFinding>;
}
