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
  /** It locks rows without changing them, which TiDB's embedded store gets wrong. */
  readonly locksUnchangedRows?: boolean;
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
  locksUnchangedRows: true,
  housekeeping: ['load', 'admin-check', 'read', 'probe'],
  notChecked: [
    'Memory: only the queries of the quota probe and of --memory-mix are repeated without a ' +
      'quota and compared.',
    "Isolation: only anomalies that break the ledger's rules are detected.",
  ],
};

export const GENERATED_SQL_CAPABILITIES: Capabilities = {
  probesQuota: true,
  explainsMismatches: true,
  notChecked: [
    'Isolation: clients share only one table, on which they compete for unique keys.',
    'Functions: most date, string, mathematical and JSON functions are compared only between ' +
      'equivalent queries, so a function that is always wrong is not detected.',
  ],
};

export const MEMORY_CAPABILITIES: Capabilities = {
  searchesMemory: true,
  requiresQuota: true,
  notChecked: [
    'Results: a statement is compared only with itself, so one that is always wrong is not detected.',
    'Commits: every write is rolled back.',
  ],
};
