import { declareRules } from '../rule.ts';

/** Rules of every run, whatever its case. */
export const RUN_RULES = declareRules(
  { when: 'end', component: 'unknown', harm: 'broken rule' },
  {
    'run.complete': {
      text: 'the run completed its setup, safety and liveness phases',
      unit: 'phase',
      subject: 'the phases of the run',
    },
    'cluster.invariants': {
      text: 'no invariant of the cluster was violated',
      unit: 'event',
      subject: "the cluster's invariants",
      when: 'event',
    },
    'truth.outcomes': {
      text: 'the outcome that a client received is the outcome of its transaction in the cluster',
      unit: 'transaction',
      subject: 'the true outcomes of commits',
      harm: 'wrong answer',
      component: 'client',
    },
    'truth.rows': {
      text: "the ledger's final read returned the rows that every replica holds at its timestamp",
      unit: 'row',
      subject: "the ledger's rows on each replica",
      harm: 'corrupt data',
    },
    'truth.order': {
      text: "a transaction's commit_ts is greater than every timestamp issued before its COMMIT began",
      unit: 'commit',
      subject: 'the order of commit timestamps',
      component: 'transaction',
    },
    'truth.replicas': {
      text: 'all replicas of a table hold the same rows at the end',
      unit: 'replica',
      subject: 'the data on each replica',
      harm: 'corrupt data',
      component: 'region',
    },
    'truth.at-rest': {
      text: 'no worker of a statement is still running after all clients have finished',
      unit: 'statement',
      subject: 'workers that outlive their statement',
      harm: 'leak',
      component: 'sql',
    },
    'faults.healed': {
      text: 'every fault was observed to end after it was healed',
      unit: 'injection',
      subject: 'behaviour under faults',
    },
    'statements.responses': {
      text: 'each built-in statement gets one of the results or errors that are possible for it',
      unit: 'statement',
      subject: 'responses to statements',
      harm: 'wrong answer',
      skips: 'a pessimistic lock may have been lost, which explains the response',
      ranksLast: true,
    },
    'errors.explained': {
      text: 'every failed request has a conflict, a limit, a KILL or a fault behind it',
      unit: 'error',
      subject: 'the causes of errors',
      harm: 'wrong answer',
      skips: 'the error was about the statement or its data, which other checks judge',
      ranksLast: true,
    },
    'progress.with-quorum': {
      text: 'a write on a new connection commits within 60 s while the faults leave a quorum; on real servers, within the liveness bound',
      unit: 'long outage',
      subject: 'writes during a long outage',
      harm: 'no progress',
    },
    'progress.recovery': {
      text: 'throughput, latency and errors return to their undisturbed level after faults, and while only a minority is down',
      unit: 'period',
      subject: 'throughput after the faults',
      harm: 'no progress',
      skips: 'a slowdown could have had a harmless cause, or had no time to end',
      ranksLast: true,
    },
    'servers.stayed-up': {
      text: 'no real server crashed or exited unless a fault stopped it, and a started one exits cleanly within 90 s of SIGTERM',
      unit: 'server',
      subject: 'crashes of servers',
      harm: 'crash',
      component: 'server',
    },
    'servers.no-alarm': {
      text: 'no real TiDB, TiKV or PD reports inconsistent data, a failed assertion or a data race, in an error or in its log',
      unit: 'server',
      subject: "the servers' own alarms",
      harm: 'corrupt data',
      component: 'server',
    },
    'servers.no-goroutine-leak': {
      text: 'no started TiDB or PD keeps gaining goroutines with one stack that remain after the load',
      unit: 'server',
      subject: 'goroutine leaks',
      harm: 'leak',
      skips: 'its last process had less than 2 min of load, or could not be read',
      component: 'server',
    },
    'servers.no-socket-leak': {
      text: 'no started server keeps gaining sockets that remain after the load',
      unit: 'server',
      subject: 'socket leaks',
      harm: 'leak',
      skips: 'its last process had less than 2 min of load, or could not be read',
      component: 'server',
    },
    'schema.definition': {
      text: 'a table has the columns, indexes and partitions that its schema changes have left',
      unit: 'comparison',
      subject: 'tables after schema changes',
      harm: 'corrupt data',
      skips: 'the definition could not be read',
    },
    'schema.indexes': {
      text: 'after a schema change beside writers, the table agrees with its indexes (ADMIN CHECK TABLE)',
      unit: 'comparison',
      subject: 'indexes after schema changes',
      harm: 'corrupt data',
      skips: 'comparisons that ended in another error',
    },
    'schema.columns': {
      text: 'a column that was added beside writers has its default value in every row',
      unit: 'column',
      subject: 'added columns',
      harm: 'corrupt data',
      skips: 'columns whose query failed or was empty',
    },
    'schema.rows': {
      text: 'schema changes and GC leave a scratch table exactly the rows that its writer has left',
      unit: 'comparison',
      subject: 'rows after schema changes',
      harm: 'corrupt data',
      skips: 'the rows could not be read',
    },
    'schema.no-internal-error': {
      text: 'no legal schema change fails with an internal error, unless a fault explains that error',
      unit: 'statement',
      subject: 'errors of schema changes',
      harm: 'wrong answer',
      skips: 'a fault explained its error',
    },
    'schema.jobs-end': {
      text: 'after the heal, every schema change makes progress until it ends',
      unit: 'statement',
      subject: 'stuck schema changes',
      harm: 'no progress',
    },
    'servers.no-stuck-lock': {
      text: 'after the heal, no lock keeps a reader from any row or index entry of a started cluster',
      unit: 'table',
      subject: 'stuck locks',
      harm: 'no progress',
      component: 'transaction',
    },
    'servers.indexes': {
      text: 'at the end, each table of a started cluster agrees with its indexes (ADMIN CHECK TABLE)',
      unit: 'table',
      subject: 'the indexes at the end',
      harm: 'corrupt data',
    },
    'servers.replicas': {
      text: 'at the end, each store of a started cluster serves the same data (ADMIN CHECKSUM TABLE)',
      unit: 'replica',
      subject: 'the data on each replica',
      harm: 'corrupt data',
      component: 'region',
    },
  },
);

/** Bounds the cost of a run. */
export const RUN_INVARIANTS = declareRules(
  { when: 'event', component: 'unknown', check: 'cluster.invariants', harm: 'no progress' },
  {
    'cluster.livelock': {
      text: 'no loop spends the events of a run without progress, or overflows the call stack',
      unit: 'checkpoint',
    },
  },
);
