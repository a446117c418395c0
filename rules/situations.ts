/**
 * A *situation* must arise before a run can say anything about it, such as a spill or a leader
 * transfer. The page of a result lists those that did not arise, and `require` makes a result
 * *unknown* without them, as a "sometimes" assertion of Antithesis does.
 *
 * A row of the result counts its situations (`checker/rows/run-check.ts`). Any other arises when the
 * checks that have it as their `subject` examine a case.
 */
import type { Flags } from '../base/format-command.ts';

/** The settings that make a situation arise, by their flags. */
export type Provocation = Flags<'run'> & { readonly case?: string };

export interface SituationDeclaration {
  readonly text: string;
  /** Absent if no setting of a run decides it. */
  readonly provoke?: Provocation;
}

const PROBE = { 'quota-probe': 'on' } as const;
const FULL_SERVER = { 'server-limit-probe': 'on' } as const;
const LEDGER = { case: 'ledger' } as const;
const SQL = { case: 'generated-sql' } as const;
const OWN = { case: './your-case.mjs' } as const;
const APP = { case: './your-application.mjs' } as const;
const SIM = { target: 'sim' } as const;
const LOCAL = { target: 'local' } as const;
const LONG_LOCAL = { ...LOCAL, 'run-time': '30m' } as const;
const DDL = { nemesis: 'schema_changes' } as const;
const REGIONS = { nemesis: 'region-shuffle' } as const;

/** In the order in which a result names them. */
export const SITUATIONS = {
  // Memory control.
  'quota-breach': { text: 'a statement that exceeds its memory quota', provoke: PROBE },
  spill: {
    text: 'a statement that writes to disk, however it ends',
    provoke: { ...PROBE, 'tmp-storage': 'on' },
  },
  cancel: {
    text: 'a cancellation at the memory quota',
    provoke: { ...PROBE, 'oom-action': 'cancel' },
  },
  panic: {
    text: 'the session panic of TiDB issue 32624',
    provoke: { ...PROBE, 'tidb-version': 'v5.5.0-nightly', 'known-panic': 'expect' },
  },
  'verification-breach': {
    text: 'a sum of all balances that exceeds its quota',
    provoke: { 'ledger-age': '5h' },
  },
  log: {
    text: 'a warning in the log instead of a cancellation',
    provoke: { ...PROBE, 'oom-action': 'log' },
  },
  'rate-limit': {
    text: 'a table reader that is throttled',
    provoke: { ...PROBE, 'rate-limit-action': 'on' },
  },
  'sort-spill': { text: 'the spill of a Sort', provoke: { 'memory-mix': 'sort=1' } },
  'merge-join-spill': {
    text: 'the spill of a MergeJoin',
    provoke: { 'memory-mix': 'merge-join=1' },
  },
  'hash-join-spill': { text: 'the spill of a HashJoin', provoke: { 'memory-mix': 'join=1' } },
  'hash-agg-spill': { text: 'the spill of a HashAgg', provoke: { 'memory-mix': 'aggregate=1' } },
  'tmp-storage-limit': {
    text: 'a cancellation at the limit on temporary files',
    provoke: { 'tmp-storage-quota': '64KB', ...PROBE },
  },
  'server-limit': { text: "a kill by the server's memory limit", provoke: FULL_SERVER },
  'victim-choice': { text: 'the choice among several sessions to kill', provoke: FULL_SERVER },
  'gc-trigger': { text: "a garbage collection near the server's limit", provoke: FULL_SERVER },
  'memory-alarm': { text: 'the memory alarm and its records', provoke: FULL_SERVER },
  'memory-usage': { text: 'a kill in the table MEMORY_USAGE', provoke: FULL_SERVER },
  'ops-history': { text: 'a kill in the table MEMORY_USAGE_OPS_HISTORY', provoke: FULL_SERVER },

  // Faults, and what the cluster does under them.
  faults: { text: 'behaviour under faults', provoke: { nemesis: 'random_kill' } },
  'unknown-commit': { text: 'a commit with an unknown outcome', provoke: { nemesis: 'mix' } },
  'long-outage': {
    text: 'writes during a long outage',
    provoke: { nemesis: 'kill_tikv_1node_5min', 'run-time': '6m' },
  },
  recovery: { text: 'throughput after the faults', provoke: { nemesis: 'mix', 'run-time': '20m' } },
  'leader-transfer': { text: "a transfer of a region's leadership", provoke: REGIONS },
  election: { text: "an election of a region's leader", provoke: { nemesis: 'kill-kv' } },
  split: { text: 'a region split', provoke: REGIONS },
  merge: { text: 'a region merge', provoke: REGIONS },
  'abandoned-locks': { text: 'abandoned locks', provoke: { nemesis: 'mix' } },
  'error-causes': { text: 'the causes of errors', provoke: { nemesis: 'mix' } },
  progress: { text: 'progress after the faults', provoke: LEDGER },
  'self-healing': { text: "PD's repairs after the faults", provoke: LOCAL },

  // The quota contract.
  'action-order': { text: 'the order of throttle, spill and cancel', provoke: PROBE },
  'quota-overshoot': { text: 'growth beyond the quota', provoke: PROBE },
  'cancelled-session': { text: 'the session after a cancellation', provoke: PROBE },
  'needless-cancel': { text: 'needless cancellations', provoke: PROBE },
  'statement-leaks': { text: 'files and requests that statements leak', provoke: PROBE },
  'memory-tracking': { text: 'the accuracy of memory tracking', provoke: PROBE },
  'memory-hangs': { text: 'hangs under memory pressure', provoke: PROBE },
  'results-under-quota': { text: 'query results under a quota', provoke: PROBE },
  'memory-search': { text: 'the search for memory defects', provoke: { case: 'memory' } },
  'quota-sweep': { text: 'the sweep over quotas' },

  // The workloads.
  verification: { text: 'the total balance during the run', provoke: LEDGER },
  'final-balances': { text: 'the final balances', provoke: LEDGER },
  'stored-transfers': { text: 'stored transfers', provoke: LEDGER },
  'ledger-rows': { text: "the ledger's rows", provoke: LEDGER },
  'ledger-indexes': { text: "the ledger's indexes", provoke: LEDGER },
  'total-balance': { text: 'the total balance', provoke: { case: 'bank' } },
  isolation: { text: 'transaction isolation', provoke: { case: 'list-append' } },
  linearizability: { text: 'linearizability', provoke: { case: 'register' } },
  'write-order': { text: 'the order of writes', provoke: { case: 'sequential' } },
  'stale-reads': { text: 'stale reads', provoke: { case: 'monotonic' } },
  'read-timestamps': { text: 'reads against commit timestamps', provoke: { case: 'bank' } },
  'each-operation': { text: 'that each operation can succeed', provoke: { case: 'bank' } },
  responses: { text: 'responses to statements', provoke: LEDGER },
  'own-rules': { text: "the case's own rules", provoke: OWN },
  phases: { text: 'the phases of the run' },

  // Generated SQL.
  'generated-writes': { text: 'generated writes', provoke: SQL },
  'generated-queries': { text: 'results of generated queries', provoke: SQL },
  'table-contents': { text: 'table contents after generated writes', provoke: SQL },
  'other-plans': { text: 'results with other plans', provoke: SQL },
  'partitioned-queries': { text: 'results split by a condition', provoke: SQL },
  'queries-under-quota': { text: 'generated queries with little memory', provoke: SQL },
  'write-conflicts': { text: 'conflicting generated writes', provoke: SQL },

  // Schema changes.
  'changed-tables': { text: 'tables after schema changes', provoke: DDL },
  'changed-indexes': { text: 'indexes after schema changes', provoke: DDL },
  'changed-rows': { text: 'rows after schema changes', provoke: DDL },
  'added-columns': { text: 'added columns', provoke: DDL },
  'ddl-errors': { text: 'errors of schema changes', provoke: DDL },
  'stuck-ddl': { text: 'stuck schema changes', provoke: DDL },

  // The inside of the simulated cluster.
  invariants: { text: "the cluster's invariants", provoke: SIM },
  'commit-outcomes': { text: 'the true outcomes of commits', provoke: SIM },
  'commit-order': { text: 'the order of commit timestamps', provoke: LEDGER },
  'replica-rows': { text: "the ledger's rows on each replica", provoke: LEDGER },
  'replica-data': { text: 'the data on each replica', provoke: { 'tikv-replicas': 3 } },
  'replica-agreement': { text: 'the agreement of replicas', provoke: SIM },
  'raft-state': { text: "the peers' Raft state", provoke: SIM },
  'pd-state': { text: "PD's state", provoke: SIM },
  'region-progress': { text: 'progress of regions', provoke: SIM },
  'pd-progress': { text: 'progress of PD', provoke: SIM },
  'held-locks': { text: 'the locks that statements hold', provoke: { 'txn-mode': 'pessimistic' } },
  'finished-transactions': { text: 'remains of finished transactions', provoke: SIM },
  'leftover-workers': { text: 'workers that outlive their statement', provoke: SIM },

  // Real servers.
  'server-crashes': { text: 'crashes of servers', provoke: LOCAL },
  'server-alarms': { text: "the servers' own alarms", provoke: LOCAL },
  'goroutine-leaks': { text: 'steady growth of goroutines', provoke: LONG_LOCAL },
  'socket-leaks': { text: 'socket leaks', provoke: LONG_LOCAL },
  'stuck-locks': { text: 'stuck locks', provoke: LOCAL },
  'final-indexes': { text: 'the indexes at the end', provoke: LOCAL },

  // Applications.
  'app-sql': { text: "the application's SQL", provoke: APP },
  'app-io': { text: "the application's I/O", provoke: APP },
  'app-crashes': { text: 'crashes of the application', provoke: APP },
  'app-responses': { text: 'responses to requests', provoke: APP },
  'app-recovery': { text: "the application's recovery", provoke: APP },
  'app-connections': { text: 'leaked connections', provoke: APP },
  'app-transactions': { text: "the application's transactions", provoke: APP },
  'app-check': { text: "the application's own check", provoke: APP },
} as const satisfies Readonly<Record<string, SituationDeclaration>>;

export type SituationName = keyof typeof SITUATIONS;

export const SITUATION_NAMES = Object.keys(SITUATIONS) as readonly SituationName[];

/** How often each situation arose. One that is absent does not concern the run. */
export type SituationCounts = { readonly [Name in SituationName]?: number | undefined };
