import { declareRules } from '../rule.ts';

export const NOT_SAMPLED = 'it came after the most that the check examines in a minute';

/** Invariants of the responses of stores, PD and the transaction client. */
export const RESPONSE_INVARIANTS = declareRules(
  { when: 'event', component: 'transaction', check: 'cluster.invariants', harm: 'broken rule' },
  {
    'region.serving': {
      text: 'a peer must execute a request only in the epoch that it names, outside a merge, and as a leader that has just been confirmed or as a replica that may serve it',
      unit: 'request',
      component: 'region',
    },
    'txn.response': {
      text: 'the response of a store must agree with its locks and records at that moment',
      unit: 'response',
    },
    'txn.response.read': {
      text: 'a read must return the rows that are visible at its timestamp, and stop at a lock that may commit below it',
      unit: 'read',
      harm: 'wrong answer',
      component: 'region',
      skips: NOT_SAMPLED,
    },
    'txn.response.write': {
      text: 'a write that is acknowledged must have been applied, and one that is refused must never be',
      unit: 'response',
      harm: 'lost data',
      component: 'region',
      skips: NOT_SAMPLED,
    },
    'txn.response.lock-wait': {
      text: 'a lock wait must end when the lock is released, in a deadlock, or at its timeout, and its response must say which',
      unit: 'wait',
    },
    'txn.client': {
      text: 'the transaction client must report to its statements only what the responses of the stores support',
      unit: 'step',
      skips: NOT_SAMPLED,
    },
    'txn.client.locks': {
      text: 'a statement must be told that it has a lock only after a store has granted it, and every for_update_ts must come from PD',
      unit: 'lock call',
    },
    'txn.client.ttl': {
      text: 'a lock request, a prewrite or a heartbeat must leave the lock its full TTL, however old the transaction is',
      unit: 'request',
    },
    'txn.client.backoff': {
      text: 'a request must be charged only the backoff time that it has really waited',
      unit: 'retry',
    },
    'txn.client.write-locks': {
      text: 'a pessimistic transaction must hold the lock of every row and unique key that it changes',
      unit: 'prewrite',
      component: 'sql',
      skips: NOT_SAMPLED,
    },
    'txn.client.mutations': {
      text: 'a commit must prewrite every change of its transaction, and every lock that its statements took',
      unit: 'commit',
      harm: 'lost data',
    },
    'txn.client.outcome': {
      text: 'a commit must be reported as failed only if it cannot succeed any more, and as undetermined only after a lost response',
      unit: 'failed commit',
      harm: 'wrong answer',
      component: 'client',
    },
    'txn.client.reads': {
      text: 'a read that is split, paged or retried must return each key once, as the stores served it',
      unit: 'read',
      harm: 'wrong answer',
      skips: NOT_SAMPLED,
    },
    'txn.client.resolver': {
      text: 'the lock resolver must take a transaction for alive only within its TTL',
      unit: 'lock',
    },
    'requests.commit-confirmed': {
      text: 'a COMMIT must succeed only after the stores have confirmed its prewrites and its primary key',
      unit: 'commit',
      component: 'client',
    },
    'tso.fresh': {
      text: 'a PD client must return each timestamp once, and only one that PD issued after it was requested',
      unit: 'timestamp',
      component: 'pd',
    },
    'tso.window': {
      text: "a new timestamp window must end after the leader's clock, and at most 3 s after that clock or the previous window",
      unit: 'window',
      component: 'pd',
    },
    'pd.serving': {
      text: 'a PD member must answer requests only while it holds the leader lease',
      unit: 'response',
      component: 'pd',
    },
    'pd.routes': {
      text: 'PD must return exactly the requested regions that it knows',
      unit: 'response',
      component: 'pd',
      skips: NOT_SAMPLED,
    },
    'pd.steps': {
      text: 'an operator step must fit its region: it keeps enough voters, makes only a voter the leader, and merges only neighbours on the same stores',
      unit: 'step',
      component: 'pd',
    },
    'pd.etcd': {
      text: "the bounds that PD saves in etcd must never decrease, only the holder of the leader key may save, and the key must outlast its holder's lease",
      unit: 'etcd transaction',
      component: 'pd',
    },
  },
);
