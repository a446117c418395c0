/**
 * What a search can vary besides its basic statements and quotas. Without a feature, no random
 * number is drawn for it, so a profile can adopt them one by one.
 */
export const SEARCH_FEATURES = [
  /** Hints and the global variable as sources of a quota, and the memory arbitrator. */
  'limits',
  /** Failures at the first allocations, and just below the need of memory or temporary storage. */
  'stages',
  /** Operators that are opened again, and statements that come again in one session. */
  'repetition',
  /** Empty input, NULLs, one group, single wide values, and joins with many duplicates. */
  'extreme data',
  /** Rarer clauses, algorithms and variables, and long predicates. */
  'clauses',
  /** SHOW and ANALYZE. */
  'statements',
  /** Parameters of prepared statements. */
  'parameters',
] as const;

export type SearchFeature = (typeof SEARCH_FEATURES)[number];
export type SearchFeatures = ReadonlySet<SearchFeature>;
