import { declareRules } from '../rule.ts';

export const NOT_SAMPLED = 'it was not in the sample of its minute';

/** Invariants of the responses of stores, PD and the transaction client. */
export const RESPONSE_INVARIANTS = declareRules(
  { when: 'event', component: 'transaction', check: 'cluster.invariants', harm: 'broken rule' },
  {
    'region.serving': {
      text: 'a peer executes a request only in the epoch that it names, outside a merge, and as a leader that has just been confirmed or as a replica that may serve it',
      unit: 'request',
      component: 'region',
    },
    'txn.response': {
      text: 'the response of a store agrees with its locks and records at that moment',
      unit: 'response',
    },
    'txn.response.read': {
      text: 'a read returns the rows that are visible at its timestamp, and stops at a lock that may commit below it',
      unit: 'read',
      harm: 'wrong answer',
      component: 'region',
      skips: NOT_SAMPLED,
    },
    'txn.response.write': {
      text: 'a write that is acknowledged has been applied, and one that is refused never is',
      unit: 'response',
      harm: 'lost data',
      component: 'region',
      skips: NOT_SAMPLED,
    },
    'txn.response.lock-wait': {
      text: 'a lock wait ends when the lock is released, in a deadlock, or at its timeout, and its response says which',
      unit: 'wait',
    },
    'txn.client': {
      text: 'the transaction client reports to its statements only what the responses of the stores support',
      unit: 'step',
      skips: NOT_SAMPLED,
    },
    'txn.client.locks': {
      text: 'a statement is told that it has a lock only after a store has granted it, and PD has issued every for_update_ts',
      unit: 'lock call',
    },
    'txn.client.ttl': {
      text: 'a lock request, a prewrite or a heartbeat leaves the lock its full TTL, however old the transaction is',
      unit: 'request',
    },
    'txn.client.backoff': {
      text: 'a request is charged only the backoff time that it has really waited',
      unit: 'retry',
    },
    'txn.client.write-locks': {
      text: 'a pessimistic transaction holds the lock of every row and unique key that it changes',
      unit: 'prewrite',
      component: 'sql',
      skips: NOT_SAMPLED,
    },
    'txn.client.mutations': {
      text: 'a commit prewrites every change of its transaction, and every lock that its statements took',
      unit: 'commit',
      harm: 'lost data',
    },
    'txn.client.outcome': {
      text: 'a commit is reported as failed only if it cannot succeed any more, and as undetermined only after a lost response',
      unit: 'failed commit',
      harm: 'wrong answer',
      component: 'client',
    },
    'txn.client.reads': {
      text: 'a read that is split, paged or retried returns each key once, as the stores served it',
      unit: 'read',
      harm: 'wrong answer',
      skips: NOT_SAMPLED,
    },
    'txn.client.resolver': {
      text: 'the lock resolver takes a transaction for alive only within its TTL',
      unit: 'lock',
    },
    'requests.commit-confirmed': {
      text: 'a COMMIT succeeds only after the stores have confirmed its prewrites and its primary key',
      unit: 'commit',
      component: 'client',
    },
    'tso.fresh': {
      text: 'a PD client returns each timestamp once, and only one that PD issued after it was requested',
      unit: 'timestamp',
      component: 'pd',
    },
    'tso.window': {
      text: "a new timestamp window ends after the leader's clock, and at most 3 s after that clock or the previous window",
      unit: 'window',
      component: 'pd',
    },
    'pd.serving': {
      text: 'a PD member answers requests only while it holds the leader lease',
      unit: 'response',
      component: 'pd',
    },
    'pd.routes': {
      text: 'PD returns exactly the requested regions that it knows',
      unit: 'response',
      component: 'pd',
      skips: NOT_SAMPLED,
    },
    'pd.steps': {
      text: 'an operator step fits its region: it keeps enough voters, makes only a voter the leader, and merges only neighbours on the same stores',
      unit: 'step',
      component: 'pd',
    },
    'pd.etcd': {
      text: "the bounds that PD saves in etcd never decrease, only the holder of the leader key saves, and the key outlasts its holder's lease",
      unit: 'etcd transaction',
      component: 'pd',
    },
  },
);
