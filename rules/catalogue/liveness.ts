import { declareRules } from '../rule.ts';

/** Bounds on transient states while no fault is active, and the probes after a run. */
export const LIVENESS_RULES = declareRules(
  { when: 'state', component: 'region', harm: 'no progress' },
  {
    'liveness.regions': {
      text: 'without faults, every region has a leader and accepts writes, and its replicas catch up',
      unit: 'region state',
      subject: 'region-progress',
      skips: 'a fault was active',
    },
    'liveness.regions.leader': {
      text: 'a region elects a leader within 5 min',
      unit: 'leaderless state',
      component: 'raft',
    },
    'liveness.regions.commit': {
      text: 'a leader with uncommitted entries commits one within 8 min',
      unit: 'uncommitted state',
      component: 'raft',
    },
    'liveness.regions.write': {
      text: 'every region accepts a write within 8 min',
      unit: 'probe',
      when: 'end',
    },
    'liveness.regions.catch-up': {
      text: 'a lagging replica makes progress within 8 min',
      unit: 'lagging state',
      component: 'raft',
    },
    'liveness.regions.merge': {
      text: 'a prepared merge is committed or rolled back within 8 min',
      unit: 'frozen state',
    },
    'liveness.regions.requests': {
      text: 'an idle store has no latch, lock waiter, memory lock, proposal or read left after 8 min',
      unit: 'idle store state',
      when: 'end',
      skips: 'a removed peer of the store still had requests',
    },
    'liveness.regions.safe-ts': {
      text: 'the safe_ts of a follower reaches a new timestamp within 8 min',
      unit: 'probe',
      when: 'end',
      component: 'transaction',
      skips: 'the run was short, and its seed not one of the quarter with this probe',
    },
    'liveness.pd': {
      text: 'without faults, PD has a leader, timestamps advance, operators end, and PD learns and repairs every region',
      unit: 'PD state',
      subject: 'pd-progress',
      component: 'pd',
      skips: 'a fault was active',
    },
    'liveness.pd.leader': {
      text: 'PD elects a leader within 5 min',
      unit: 'leaderless state',
      component: 'pd',
    },
    'liveness.pd.timestamps': {
      text: 'the physical part of timestamps follows the clock while PD has a leader',
      unit: 'observation',
      component: 'pd',
    },
    'liveness.pd.discovery': {
      text: 'a TiDB node stops requesting timestamps from a PD follower within 30 s',
      unit: 'failing client',
      component: 'pd',
    },
    'liveness.pd.operators': {
      text: 'a step of an operator ends at most 15 s after its timeout',
      unit: 'operator state',
      component: 'pd',
    },
    'liveness.pd.effect': {
      text: 'a leader transfer or a merge of an idle region succeeds within 8 min',
      unit: 'probe',
      when: 'end',
      skips: 'the run was short, and its seed not one of the quarter with this probe',
    },
    'liveness.pd.view': {
      text: 'PD learns the epoch and the leader of a region within 5 min',
      unit: 'outdated view',
      component: 'pd',
    },
    'liveness.pd.replicas': {
      text: 'a joint configuration, a learner or a wrong number of voters is repaired within 1 h',
      unit: 'unrepaired state',
      component: 'pd',
    },
    'liveness.pd.split': {
      text: 'PD provides the ids for a split within 8 min',
      unit: 'probe',
      when: 'end',
      component: 'pd',
      skips: 'the run was short, and its seed not one of the quarter with this probe',
    },
    'liveness.transactions': {
      text: 'the locks of an abandoned transaction can be resolved, and garbage collection completes',
      unit: 'abandoned lock',
      subject: 'abandoned-locks',
      when: 'end',
      component: 'transaction',
    },
    'liveness.transactions.sessions': {
      text: 'a killed session ends within 8 min',
      unit: 'session',
      when: 'end',
      component: 'sql',
    },
    'liveness.transactions.waiters': {
      text: 'a cycle of lock waits is detected',
      unit: 'probe',
      when: 'end',
      component: 'transaction',
      skips:
        'the run was short, and its seed not one of the quarter with this probe, or a store could not find the deadlock detector',
    },
    'liveness.transactions.locks': {
      text: 'the lock resolver removes every expired lock',
      unit: 'abandoned lock',
      when: 'end',
      component: 'transaction',
      skips: 'the lock expires more than 30 s later',
    },
    'liveness.transactions.outcome': {
      text: 'an abandoned transaction is committed exactly if it had reached its commit point',
      unit: 'abandoned transaction',
      when: 'end',
      component: 'transaction',
      skips: 'the run was short, and its seed not one of the quarter with this probe',
    },
    'liveness.transactions.gc': {
      text: 'a round of GC completes within 8 min, and leaves no prewritten lock below its safe point',
      unit: 'probe',
      when: 'end',
      component: 'gc',
      skips: 'the run was short, and its seed not one of the quarter with this probe',
    },
  },
);
