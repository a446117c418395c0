import { declareRules } from '../rule.ts';

/** Bounds on transient states while no fault is active, and the probes after a run. */
export const LIVENESS_RULES = declareRules(
  { when: 'state', component: 'region', harm: 'no progress' },
  {
    'liveness.regions': {
      text: 'without faults, every region must have a leader and accept writes, and its replicas must catch up',
      unit: 'region state',
      subject: 'region-progress',
      skips: 'a fault was active',
    },
    'liveness.regions.leader': {
      text: 'a region must elect a leader within 5 min',
      unit: 'leaderless state',
      component: 'raft',
    },
    'liveness.regions.commit': {
      text: 'a leader with uncommitted entries must commit one within 8 min',
      unit: 'uncommitted state',
      component: 'raft',
    },
    'liveness.regions.write': {
      text: 'every region must accept a write within 8 min',
      unit: 'probe',
      when: 'end',
    },
    'liveness.regions.catch-up': {
      text: 'a lagging replica must make progress within 8 min',
      unit: 'lagging state',
      component: 'raft',
    },
    'liveness.regions.merge': {
      text: 'a prepared merge must be committed or rolled back within 8 min',
      unit: 'frozen state',
    },
    'liveness.regions.requests': {
      text: 'an idle store must have no latch, lock waiter, memory lock, proposal or read left after 8 min',
      unit: 'idle store state',
      when: 'end',
      skips: 'a removed peer of the store still had requests',
    },
    'liveness.regions.safe-ts': {
      text: 'the safe_ts of a follower must reach a new timestamp within 8 min',
      unit: 'probe',
      when: 'end',
      component: 'transaction',
      skips: 'the run was short, and its seed not one of the quarter with this probe',
    },
    'liveness.pd': {
      text: 'without faults, PD must have a leader, advance its timestamps, end its operators, and learn and repair every region',
      unit: 'PD state',
      subject: 'pd-progress',
      component: 'pd',
      skips: 'a fault was active',
    },
    'liveness.pd.leader': {
      text: 'PD must elect a leader within 5 min',
      unit: 'leaderless state',
      component: 'pd',
    },
    'liveness.pd.timestamps': {
      text: 'the physical part of timestamps must follow the clock while PD has a leader',
      unit: 'observation',
      component: 'pd',
    },
    'liveness.pd.discovery': {
      text: 'a TiDB node must stop requesting timestamps from a PD follower within 30 s',
      unit: 'failing client',
      component: 'pd',
    },
    'liveness.pd.operators': {
      text: 'a step of an operator must end at most 15 s after its timeout',
      unit: 'operator state',
      component: 'pd',
    },
    'liveness.pd.effect': {
      text: 'a leader transfer or a merge of an idle region must succeed within 8 min',
      unit: 'probe',
      when: 'end',
      skips: 'the run was short, and its seed not one of the quarter with this probe',
    },
    'liveness.pd.view': {
      text: 'PD must learn the epoch and the leader of a region within 5 min',
      unit: 'outdated view',
      component: 'pd',
    },
    'liveness.pd.replicas': {
      text: 'a joint configuration, a learner or a wrong number of voters must be repaired within 1 h',
      unit: 'unrepaired state',
      component: 'pd',
    },
    'liveness.pd.split': {
      text: 'PD must provide the ids for a split within 8 min',
      unit: 'probe',
      when: 'end',
      component: 'pd',
      skips: 'the run was short, and its seed not one of the quarter with this probe',
    },
    'liveness.transactions': {
      text: 'the locks of an abandoned transaction must be resolvable, and garbage collection must complete',
      unit: 'abandoned lock',
      subject: 'abandoned-locks',
      when: 'end',
      component: 'transaction',
    },
    'liveness.transactions.sessions': {
      text: 'a killed session must end within 8 min',
      unit: 'session',
      when: 'end',
      component: 'sql',
    },
    'liveness.transactions.waiters': {
      text: 'a cycle of lock waits must be detected',
      unit: 'probe',
      when: 'end',
      component: 'transaction',
      skips:
        'the run was short, and its seed not one of the quarter with this probe, or a store could not find the deadlock detector',
    },
    'liveness.transactions.locks': {
      text: 'the lock resolver must remove every expired lock',
      unit: 'abandoned lock',
      when: 'end',
      component: 'transaction',
      skips: 'the lock expires more than 30 s later',
    },
    'liveness.transactions.outcome': {
      text: 'an abandoned transaction must be committed exactly if it had reached its commit point',
      unit: 'abandoned transaction',
      when: 'end',
      component: 'transaction',
      skips: 'the run was short, and its seed not one of the quarter with this probe',
    },
    'liveness.transactions.gc': {
      text: 'a round of GC must complete within 8 min, and leave no prewritten lock below its safe point',
      unit: 'probe',
      when: 'end',
      component: 'gc',
      skips: 'the run was short, and its seed not one of the quarter with this probe',
    },
  },
);
