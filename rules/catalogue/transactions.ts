import { declareRules } from '../rule.ts';
import { NOT_SAMPLED } from './responses.ts';

/** Invariants of Percolator, garbage collection and a statement's end. */
export const TRANSACTION_INVARIANTS = declareRules(
  { when: 'event', component: 'transaction', check: 'cluster.invariants', harm: 'broken rule' },
  {
    'txn.atomic': {
      text: 'a transaction commits all its keys at one timestamp, or none',
      unit: 'repeated outcome',
      harm: 'corrupt data',
    },
    'txn.order': {
      text: 'the commit_ts of a transaction is greater than its start_ts',
      unit: 'commit',
    },
    'txn.lock': {
      text: 'a lock is exclusive, survives a leader transfer, becomes a write record at commit, and cannot be acquired again after a rollback',
      unit: 'lock',
    },
    'txn.lock.exclusive': {
      text: 'a key has at most one lock',
      unit: 'lock',
    },
    'txn.lock.in-memory': {
      text: 'in-memory pessimistic locks survive a leader transfer and a merge',
      unit: 'leader transfer or merge step',
    },
    'txn.lock.write-record': {
      text: 'every lock of a committed transaction becomes a write record',
      unit: 'released lock',
    },
    'txn.lock.rollback': {
      text: 'a protected rollback stays, and its transaction cannot lock the key again',
      unit: 'step',
    },
    'txn.lock.min-commit-ts': {
      text: 'a transaction commits at or above the min_commit_ts of its locks',
      unit: 'commit record',
    },
    'txn.lock.resolved-ts': {
      text: 'resolved_ts passes neither the start_ts of an existing lock nor the newest timestamp of PD',
      unit: 'lock',
      skips: 'the leader had not applied all entries of its region',
    },
    'txn.snapshot': {
      text: 'a snapshot is stable: nothing commits at or below a timestamp at which the row was read',
      unit: 'read',
      harm: 'wrong answer',
    },
    'txn.snapshot.missed-write': {
      text: 'a read returns every write committed at or below its timestamp',
      unit: 'comparison',
      harm: 'wrong answer',
    },
    'txn.snapshot.safe-ts': {
      text: 'a replica advances safe_ts only after applying the matching entries',
      unit: 'advance',
      skips: "the leader's resolved timestamps for that time are not remembered",
    },
    'txn.max-ts': {
      text: 'the commit_ts of an async commit or 1PC is above all earlier reads (max_ts), and not ahead of PD',
      unit: 'lock',
    },
    'txn.max-ts.follower-read': {
      text: 'a follower read advances the max_ts of the leader',
      unit: 'follower read',
    },
    'txn.max-ts.read': {
      text: 'a read, an existence check or a status check advances max_ts to its timestamp',
      unit: 'response',
    },
    'txn.max-ts.sync': {
      text: 'a new leader syncs max_ts with PD before it calculates a commit_ts',
      unit: 'lock',
    },
    'txn.max-ts.commit-ts': {
      text: 'a calculated commit_ts is above all earlier reads, not ahead of PD, and within the lock TTL',
      unit: 'lock',
    },
    'txn.garbage': {
      text: 'GC runs in a region only after the locks below the safe point have been scanned, and the safe point passes no open transaction',
      unit: 'collection',
      component: 'gc',
    },
    'txn.garbage.reads': {
      text: 'GC changes no read at or above its safe point',
      unit: 'collection',
      harm: 'lost data',
      component: 'gc',
      skips:
        'more than 10,000 records a minute had been compared, or the tables were too large for a final round of GC',
    },
    'txn.garbage.locks': {
      text: 'GC resolves every prewritten lock below the safe point before it collects any region',
      unit: 'lock',
      component: 'gc',
    },
    'txn.garbage.lifetime': {
      text: 'the GC safe point is at least one GC lifetime old',
      unit: 'safe point',
      component: 'gc',
    },
    'txn.garbage.safe-point': {
      text: 'the GC safe point does not pass the start_ts of an open transaction',
      unit: 'open transaction',
      component: 'gc',
      skips: 'the transaction was older than 10 min, so that GC may overtake it',
    },
    'txn.decision': {
      text: 'a store follows the Percolator protocol: it locks and prewrites only without a write conflict, commits the primary first, and rolls back only expired or aborted transactions; a client keeps the lock TTL within bounds',
      unit: 'command',
      skips: 'the transaction was below the GC safe point, or the leader had been deposed',
    },
    'txn.decision.write-conflict': {
      text: 'a key is locked or prewritten only if it has no newer commit',
      unit: 'key',
    },
    'txn.decision.lost-lock': {
      text: 'a prewrite without its lock succeeds only if the key has no newer record and no rollback',
      unit: 'key',
    },
    'txn.decision.lock-ttl': {
      text: 'a client requests a lock TTL that ends within 21 s',
      unit: 'request',
    },
    'txn.decision.granted-lock': {
      text: 'a lock gets the TTL that was requested, and no min_commit_ts ahead of PD',
      unit: 'lock',
    },
    'txn.decision.heartbeat': {
      text: 'a running transaction keeps extending the TTL of its primary lock',
      unit: 'request',
      skips: 'a fault may have stopped the heartbeats, or the transaction was older than 1 h',
    },
    'txn.decision.lock-downgrade': {
      text: 'a lock never loses TTL, min_commit_ts or its prewrite when it is replaced',
      unit: 'replaced lock',
    },
    'txn.decision.prewrite-response': {
      text: 'the response to a retried prewrite agrees with the locks and records that it finds',
      unit: 'response',
    },
    'txn.decision.commit': {
      text: 'a commit starts at the primary key, needs a prewrite, and releases the lock',
      unit: 'key',
    },
    'txn.decision.rollback': {
      text: 'only an expired or aborted transaction is rolled back, and it gets a rollback record',
      unit: 'rollback',
    },
    'txn.decision.status': {
      text: 'the status of a transaction is decided at its primary key, and a read bypasses only a lock that must commit above it',
      unit: 'status request',
    },
    'txn.decision.postcondition': {
      text: 'the response to a command describes the locks and records that it leaves, and it changes no others',
      unit: 'command',
      skips: NOT_SAMPLED,
    },
    'txn.decision.committer': {
      text: 'a client names one primary, marks retries, and prewrites all keys before it takes a commit_ts and commits',
      unit: 'commit',
    },
    'memory.baseline': {
      text: 'a finished statement holds no tracked memory and no temporary file',
      unit: 'statement',
      harm: 'leak',
      component: 'memory',
    },
  },
);
