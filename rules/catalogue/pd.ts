import { declareRules } from '../rule.ts';

/** Invariants of PD's timestamps, leadership and operators. */
export const PD_INVARIANTS = declareRules(
  { when: 'event', component: 'pd', check: 'cluster.invariants', harm: 'broken rule' },
  {
    'tso.increasing': {
      text: 'PD must issue strictly increasing timestamps',
      unit: 'timestamp request',
      // A TiDB node panics if it has already got a newer timestamp.
      cutsRunShort: 'sometimes',
    },
    'tso.saved': {
      text: 'PD must issue timestamps only from a window that the current leader has persisted',
      unit: 'timestamp request',
    },
    'pd.lease': {
      text: 'the PD leader must issue timestamps only within its lease, which lasts 3 s and is renewed only with a quorum',
      unit: 'step',
    },
    'pd.one-leader': {
      text: 'the leader lease must be held by at most one PD member',
      unit: 'leader change',
    },
    'pd.deposed': {
      text: 'a PD member must stop scheduling when it loses the leadership',
      unit: 'scheduling step',
    },
    'pd.heartbeats': {
      text: 'PD must ignore a heartbeat with an older term or epoch than it knows',
      unit: 'stale heartbeat',
      skips: 'another heartbeat of the same batch may have evicted the newer region',
    },
    'pd.ids': {
      text: 'an id must be allocated once and only after etcd has reserved it, and the ids of regions and peers must increase',
      unit: 'id',
    },
    'pd.operators': {
      text: 'a PD operator must be cancelled when its region changes, count against the right limit, and end with the other operator of its merge',
      unit: 'operator state',
    },
  },
);
