import { declareRules } from '../rule.ts';
import { NOT_SAMPLED } from './responses.ts';

/** Invariants of Percolator, garbage collection and a statement's end. */
export const TRANSACTION_INVARIANTS = declareRules(
  { when: 'event', component: 'transaction', check: 'cluster.invariants', harm: 'broken rule' },
  {
    'txn.atomic': {
      text: 'a transaction must commit all its keys at one timestamp, or none',
      unit: 'repeated outcome',
      harm: 'corrupt data',
    },
    'txn.order': {
      text: 'the commit_ts of a transaction must be greater than its start_ts',
      unit: 'commit',
    },
    'txn.lock': {
      text: 'a lock must be exclusive, survive a leader transfer, become a write record at commit, and not be acquired again after a rollback',
      unit: 'lock',
    },
    'txn.lock.exclusive': {
      text: 'a key must have at most one lock',
      unit: 'lock',
    },
    'txn.lock.in-memory': {
      text: 'in-memory pessimistic locks must survive a leader transfer and a merge',
      unit: 'leader transfer or merge step',
    },
    'txn.lock.write-record': {
      text: 'every lock of a committed transaction must become a write record',
      unit: 'released lock',
    },
    'txn.lock.rollback': {
      text: 'a protected rollback must stay, and its transaction must not lock the key again',
      unit: 'step',
    },
    'txn.lock.min-commit-ts': {
      text: 'a transaction must commit at or above the min_commit_ts of its locks',
      unit: 'commit record',
    },
    'txn.lock.resolved-ts': {
      text: 'resolved_ts must pass neither the start_ts of an existing lock nor the newest timestamp of PD',
      unit: 'lock',
      skips: 'the leader had not applied all entries of its region',
    },
    'txn.snapshot': {
      text: 'a snapshot must be stable: nothing may commit at or below a timestamp at which the row was read',
      unit: 'read',
      harm: 'wrong answer',
    },
    'txn.snapshot.missed-write': {
      text: 'a read must return every write committed at or below its timestamp',
      unit: 'comparison',
      harm: 'wrong answer',
    },
    'txn.snapshot.safe-ts': {
      text: 'a replica must advance safe_ts only after applying the matching entries',
      unit: 'advance',
      skips: "the leader's resolved timestamps for that time are not remembered",
    },
    'txn.max-ts': {
      text: 'the commit_ts of an async commit or 1PC must be above all earlier reads (max_ts), and not ahead of PD',
      unit: 'lock',
    },
    'txn.max-ts.follower-read': {
      text: 'a follower read must advance the max_ts of the leader',
      unit: 'follower read',
    },
    'txn.max-ts.read': {
      text: 'a read, an existence check or a status check must advance max_ts to its timestamp',
      unit: 'response',
    },
    'txn.max-ts.sync': {
      text: 'a new leader must sync max_ts with PD before it calculates a commit_ts',
      unit: 'lock',
    },
    'txn.max-ts.commit-ts': {
      text: 'a calculated commit_ts must be above all earlier reads, not ahead of PD, and within the lock TTL',
      unit: 'lock',
    },
    'txn.garbage': {
      text: 'GC must run in a region only after the locks below the safe point have been scanned, and the safe point must not pass an open transaction',
      unit: 'collection',
      component: 'gc',
    },
    'txn.garbage.reads': {
      text: 'GC must not change a read at or above its safe point',
      unit: 'collection',
      harm: 'lost data',
      component: 'gc',
      skips:
        'more than 10,000 records a minute had been compared, or the tables were too large for a final round of GC',
    },
    'txn.garbage.locks': {
      text: 'GC must resolve every prewritten lock below the safe point before it collects any region',
      unit: 'lock',
      component: 'gc',
    },
    'txn.garbage.lifetime': {
      text: 'the GC safe point must be at least one GC lifetime old',
      unit: 'safe point',
      component: 'gc',
    },
    'txn.garbage.safe-point': {
      text: 'the GC safe point must not pass the start_ts of an open transaction',
      unit: 'open transaction',
      component: 'gc',
      skips: 'the transaction was older than 10 min, so that GC may overtake it',
    },
    'txn.decision': {
      text: 'a store must follow the Percolator protocol: it locks and prewrites only without a write conflict, commits the primary first, and rolls back only expired or aborted transactions; a client must keep the lock TTL within bounds',
      unit: 'command',
      skips: 'the transaction was below the GC safe point, or the leader had been deposed',
    },
    'txn.decision.write-conflict': {
      text: 'a key must be locked or prewritten only if it has no newer commit',
      unit: 'key',
    },
    'txn.decision.lost-lock': {
      text: 'a prewrite without its lock must succeed only if the key has no newer record and no rollback',
      unit: 'key',
    },
    'txn.decision.lock-ttl': {
      text: 'a client must request a lock TTL that ends within 21 s',
      unit: 'request',
    },
    'txn.decision.granted-lock': {
      text: 'a lock must get the TTL that was requested, and no min_commit_ts ahead of PD',
      unit: 'lock',
    },
    'txn.decision.heartbeat': {
      text: 'a running transaction must keep extending the TTL of its primary lock',
      unit: 'request',
      skips: 'a fault may have stopped the heartbeats, or the transaction was older than 1 h',
    },
    'txn.decision.lock-downgrade': {
      text: 'a lock must never lose TTL, min_commit_ts or its prewrite when it is replaced',
      unit: 'replaced lock',
    },
    'txn.decision.prewrite-response': {
      text: 'the response to a retried prewrite must agree with the locks and records that it finds',
      unit: 'response',
    },
    'txn.decision.commit': {
      text: 'a commit must start at the primary key, follow a prewrite, and release the lock',
      unit: 'key',
    },
    'txn.decision.rollback': {
      text: 'a transaction must be rolled back only if it has expired or aborted, and must get a rollback record',
      unit: 'rollback',
    },
    'txn.decision.status': {
      text: 'the status of a transaction must be decided at its primary key, and a read may bypass only a lock that will commit above it',
      unit: 'status request',
    },
    'txn.decision.postcondition': {
      text: 'the response to a command must describe the locks and records that it leaves, and the command must change no others',
      unit: 'command',
      skips: NOT_SAMPLED,
    },
    'txn.decision.committer': {
      text: 'a client must name one primary, mark retries, and prewrite all keys before it takes a commit_ts and commits',
      unit: 'commit',
    },
    'memory.baseline': {
      text: 'a finished statement must hold no tracked memory and no temporary file',
      unit: 'statement',
      harm: 'leak',
      component: 'memory',
      harmName: 'leaked memory',
      harmNameOfSite: { 'file of spilled rows': 'leaked temporary files' },
    },
  },
);
