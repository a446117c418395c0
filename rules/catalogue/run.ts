import { declareRules } from '../rule.ts';

/** Rules of every run, whatever its case. */
export const RUN_RULES = declareRules(
  { when: 'end', component: 'unknown' },
  {
    'run.complete': {
      text: 'the run completed its setup, safety and liveness phases',
      unit: 'phase',
    },
    'cluster.invariants': {
      text: 'no invariant of the cluster was violated',
      unit: 'event',
      when: 'event',
    },
    'truth.outcomes': {
      text: 'the outcome that a client received is the outcome of its transaction in the cluster',
      unit: 'transaction',
      component: 'client',
    },
    'truth.rows': {
      text: "the ledger's final read returned the rows that every replica holds at its timestamp",
      unit: 'row',
    },
    'truth.order': {
      text: "a transaction's commit_ts is greater than every timestamp issued before its COMMIT began",
      unit: 'commit',
      component: 'transaction',
    },
    'truth.replicas': {
      text: 'all replicas of a table hold the same rows at the end',
      unit: 'replica',
      component: 'region',
    },
    'truth.at-rest': {
      text: 'no worker of a statement is still running after all clients have finished',
      unit: 'statement',
      component: 'sql',
    },
    'faults.took-effect': {
      text: 'every fault affected its target, unless another fault prevented it',
      unit: 'injection',
      skips: 'another fault prevented it, or PD had nothing to move',
    },
    'faults.healed': {
      text: 'every fault was observed to end after it was healed',
      unit: 'injection',
    },
    'statements.responses': {
      text: 'each built-in statement gets one of the results or errors that are possible for it',
      unit: 'statement',
      skips: 'a pessimistic lock may have been lost, which explains the response',
      ranksLast: true,
    },
    'errors.explained': {
      text: 'every failed request has a conflict, a limit, a KILL or a fault behind it',
      unit: 'error',
      skips: 'the error was about the statement or its data, which other checks judge',
      ranksLast: true,
    },
    'progress.with-quorum': {
      text: 'a write on a new connection commits within 60 s while the faults leave a quorum; on real servers, within the liveness bound',
      unit: 'long outage',
    },
    'progress.recovery': {
      text: 'throughput, latency and errors return to their undisturbed level after faults, and while only a minority is down',
      unit: 'period',
      skips: 'a slowdown could have had a harmless cause, or had no time to end',
      ranksLast: true,
    },
    'servers.stayed-up': {
      text: 'no real server crashed or exited unless a fault stopped it, and a started one exits cleanly within 90 s of SIGTERM',
      unit: 'server',
      component: 'server',
    },
    'servers.no-alarm': {
      text: 'no real TiDB, TiKV or PD reports inconsistent data, a failed assertion or a data race, in an error or in its log',
      unit: 'server',
      component: 'server',
    },
    'servers.no-goroutine-leak': {
      text: 'no started TiDB or PD keeps gaining goroutines with one stack that remain after the load',
      unit: 'server',
      skips: 'its last process had less than 2 min of load, or could not be read',
      component: 'server',
    },
    'servers.no-socket-leak': {
      text: 'no started server keeps gaining sockets that remain after the load',
      unit: 'server',
      skips: 'its last process had less than 2 min of load, or could not be read',
      component: 'server',
    },
    'schema.definition': {
      text: 'a table has the columns, indexes and partitions that its schema changes have left',
      unit: 'comparison',
      skips: 'the definition could not be read',
    },
    'schema.indexes': {
      text: 'after a schema change beside writers, the table agrees with its indexes (ADMIN CHECK TABLE)',
      unit: 'comparison',
      skips: 'comparisons that ended in another error',
    },
    'schema.columns': {
      text: 'a column that was added beside writers has its default value in every row',
      unit: 'column',
      skips: 'columns whose query failed or was empty',
    },
    'schema.rows': {
      text: 'schema changes and GC leave a scratch table exactly the rows that its writer has left',
      unit: 'comparison',
      skips: 'the rows could not be read',
    },
    'schema.no-internal-error': {
      text: 'no legal schema change fails with an internal error, unless a fault explains that error',
      unit: 'statement',
      skips: 'a fault explained its error',
    },
    'schema.jobs-end': {
      text: 'after the heal, every schema change makes progress until it ends',
      unit: 'statement',
    },
    'servers.no-stuck-lock': {
      text: 'after the heal, no lock keeps a reader from any row or index entry of a started cluster',
      unit: 'table',
      component: 'transaction',
    },
    'servers.indexes': {
      text: 'at the end, each table of a started cluster agrees with its indexes (ADMIN CHECK TABLE)',
      unit: 'table',
    },
    'servers.replicas': {
      text: 'at the end, each store of a started cluster serves the same data (ADMIN CHECKSUM TABLE)',
      unit: 'replica',
      component: 'region',
    },
  },
);

/** Bounds the cost of a run. */
export const RUN_INVARIANTS = declareRules(
  { when: 'event', component: 'unknown', check: 'cluster.invariants' },
  {
    'cluster.livelock': {
      text: 'no loop spends the events of a run without progress, or overflows the call stack',
      unit: 'checkpoint',
    },
  },
);
