export const MEMORY_SETTINGS = [
  'memQuotaBytes',
  'oomAction',
  'rateLimitAction',
  'executorConcurrency',
  'tmpStorage',
  'serverMemoryLimit',
  'tmpStorageQuotaBytes',
  'onPanic',
  'knownPanic',
] as const;

/** Where existing TiDB servers show what their statements did. Wavetank never guesses these. */
export const EVIDENCE_SETTINGS = ['logFiles', 'tmpStoragePaths', 'statusAddresses'] as const;

/** Settings that only real servers have. */
export const TARGET_SETTINGS = [
  'target',
  'passwordFile',
  'expectedFindings',
  ...EVIDENCE_SETTINGS,
] as const;

export const COMMIT_SETTINGS = ['asyncCommit', 'onePhaseCommit'] as const;

export const BACKGROUND_SETTINGS = [
  'gcLifeTimeUs',
  'splitMergeIntervalUs',
  'maxStoreDownTimeUs',
] as const;

/** Settings that apply only to a cluster that Wavetank builds from flags. */
export const CLUSTER_SETTINGS = [
  'tidb',
  'tikv',
  'pd',
  'maxReplicas',
  'profile',
  'bugs',
  // The quota is a session variable, so it can be set on any TiDB.
  ...MEMORY_SETTINGS.filter((name) => name !== 'memQuotaBytes'),
  ...COMMIT_SETTINGS,
  ...BACKGROUND_SETTINGS,
] as const;
