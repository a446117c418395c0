/** The parts of a run that depend on its case. A run asks for these, not for the case's name. */
export interface Capabilities {
  /** Its quota probe runs by default, on versions that cancel without a panic. */
  readonly probesQuota?: boolean;
  /** The quota is part of its contract, so a run in which no statement uses memory is unknown. */
  readonly requiresQuota?: boolean;
  /** It reduces its own mismatches to a script, so that they need no retrace. */
  readonly explainsMismatches?: boolean;
  /** It verifies a total while it runs, and its operations `transfer` are counted apart. */
  readonly verifiesTransfers?: boolean;
  /** It runs ADMIN CHECK TABLE on TiDB, which needs the SUPER privilege. */
  readonly checksTable?: boolean;
  /** It creates and splits its tables as it goes, so the runner does not split them. */
  readonly ownsRegions?: boolean;
  /** The known limit of unistore that it avoids there, and how. */
  readonly onEmbeddedStore?: string;
  /**
   * It tries to make one TiDB node fail, which it observes itself. On real servers it is the fault.
   */
  readonly searchesMemory?: boolean;
  /** Its operations that do not count as load, besides those of every case. */
  readonly housekeeping?: readonly string[];
  /** Gaps that its checks do not cover, one sentence each. */
  readonly notChecked?: readonly string[];
}

export const LEDGER_CAPABILITIES: Capabilities = {
  probesQuota: true,
  requiresQuota: true,
  verifiesTransfers: true,
  checksTable: true,
  onEmbeddedStore:
    "TiDB's embedded storage (unistore) forgets the lock on an unchanged row at commit, so " +
    'transfers also update the rows that they lock; use TiKV to test such locks',
  housekeeping: ['load', 'admin-check', 'read', 'read-recent', 'probe', 'execution', 'skipped'],
  notChecked: [
    'Memory: only the queries of --quota-probe and of --memory-mix are repeated without a ' +
      'quota and compared.',
    "Isolation: only anomalies that break the ledger's rules or contradict its timestamps are detected.",
  ],
};

export const GENERATED_SQL_CAPABILITIES: Capabilities = {
  probesQuota: true,
  explainsMismatches: true,
  ownsRegions: true,
  onEmbeddedStore:
    "TiDB's embedded storage (unistore) fails a deferred uniqueness check with error 8141 " +
    'instead of 1062, so no pessimistic transaction defers one; use TiKV to test that',
  notChecked: [
    'Isolation: clients share only one table, on which they compete for unique keys.',
    'Functions: most date, string, mathematical and JSON functions are compared only between ' +
      'equivalent queries, so a function that is always wrong is not detected.',
  ],
};

export const MEMORY_CAPABILITIES: Capabilities = {
  searchesMemory: true,
  ownsRegions: true,
  requiresQuota: true,
  notChecked: [
    'Results: a statement is compared only with itself, so one that is always wrong is not detected.',
    'Commits: every write is rolled back.',
  ],
};
