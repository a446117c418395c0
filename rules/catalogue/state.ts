import { declareRules } from '../rule.ts';

/** Rules for the nodes' memory and disks, which hold also during faults. */
export const STATE_RULES = declareRules(
  { when: 'state', component: 'raft', harm: 'broken rule' },
  {
    'state.raft': {
      text: 'the Raft state of a peer must be consistent, in memory and on disk',
      unit: 'peer state',
      subject: 'raft-state',
    },
    'state.raft.disk': {
      text: 'the applied index must lie within the log, and an idle peer must have its term, vote and log on disk',
      unit: 'peer state',
    },
    'state.raft.monotonic': {
      text: 'the term, the applied index and the epoch on disk must never go back, and a vote must never change',
      unit: 'changed peer state',
    },
    'state.raft.membership': {
      text: "Raft's configuration must match the peers of the region, and only a voter may lead",
      unit: 'peer state',
    },
    'state.raft.progress': {
      text: 'a leader must count only entries that a follower has on its disk',
      unit: 'follower state',
    },
    'state.regions': {
      text: 'regions must tile the key space, and their replicas must agree',
      unit: 'region state',
      subject: 'replica-agreement',
      component: 'region',
    },
    'state.regions.ranges': {
      text: 'the regions must cover all keys, and the peers of one store must not overlap',
      unit: 'comparison',
      component: 'region',
    },
    'state.regions.metadata': {
      text: 'replicas at the same epoch must have the same range and peers, and at the same applied index also the same epoch and merge state',
      unit: 'replica pair',
      component: 'region',
    },
    'state.regions.merged': {
      text: 'a replica that learns of the merge of its region must stay only on a store of the target',
      unit: 'replica',
      component: 'region',
    },
    'state.regions.data': {
      text: 'replicas at the same applied index must have the same locks and write records',
      unit: 'replica pair',
      harm: 'corrupt data',
      component: 'region',
      skips:
        'the audit hashed another slice of 5,000 records of the region, and only counted this one',
    },
    'state.regions.locks': {
      text: 'a replica must have the locks of a write once it has applied it',
      unit: 'lock',
      harm: 'corrupt data',
      component: 'region',
      when: 'event',
      skips: 'the write came after the most that the check examines in a minute',
    },
    'state.regions.in-memory-locks': {
      text: 'in-memory pessimistic locks must be held only by a leader, and only on keys of its region',
      unit: 'lock table',
      component: 'transaction',
    },
    'state.pd': {
      text: "PD's members must agree, and the leader's statistics must match its regions",
      unit: 'PD state',
      subject: 'pd-state',
      component: 'pd',
    },
    'state.pd.view': {
      text: 'the regions that PD knows must not overlap',
      unit: 'region pair',
      component: 'pd',
    },
    'state.pd.accounting': {
      text: "PD's counts of peers, leaders and operators must match what they count",
      unit: 'count',
      component: 'pd',
      skips: 'PD had more than 32 regions, and a later audit covered this change',
    },
    'state.pd.etcd': {
      text: 'members at the same applied index must have the same state, and every id in use must be persisted',
      unit: 'comparison',
      component: 'pd',
    },
    'state.pd.follower': {
      text: 'a PD member without the leader lease must not serve a request',
      unit: 'request',
      component: 'pd',
      when: 'end',
    },
    'state.locks': {
      text: 'a statement of a pessimistic transaction must hold the locks that its text and the stored rows require',
      unit: 'statement',
      subject: 'held-locks',
      component: 'sql',
      when: 'event',
      ranksLast: true,
    },
    'state.locks.written': {
      text: 'a statement must lock the existing rows that it writes, and the unique keys that it adds or removes',
      unit: 'statement',
      component: 'sql',
      when: 'event',
    },
    'state.locks.selected': {
      text: 'UPDATE, DELETE and SELECT … FOR UPDATE must lock every row that they select, changed or not, and a unique key that they name but do not find',
      unit: 'statement',
      component: 'sql',
      when: 'event',
      skips:
        'it came after the most that the check examines in a minute, its rows were being committed, or it did more than compare columns of one table with constants',
    },
    'state.transactions': {
      text: 'a TiDB node must keep nothing of a finished transaction',
      unit: 'node state',
      subject: 'finished-transactions',
      harm: 'leak',
      component: 'transaction',
      harmName: 'a leaked transaction',
    },
    'state.transactions.heartbeats': {
      text: 'a lock TTL must be renewed only for a running transaction',
      unit: 'renewed lock',
      harm: 'leak',
      component: 'transaction',
      harmName: 'a leaked lock heartbeat',
    },
    'state.transactions.running': {
      text: 'a transaction must not hold back the GC safe point after its session has closed',
      unit: 'idle node state',
      harm: 'leak',
      component: 'transaction',
      harmName: 'a leaked transaction',
    },
  },
);
