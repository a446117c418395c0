import type { BackgroundWork } from '../../cluster/shared/background-work.ts';

export const NODE_COUNTS = ['tidb', 'tikv', 'pd'] as const;

export const FAULT_SETTINGS = ['nemeses', 'excludedNemeses', 'nemesisMode'] as const;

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
  'base',
  'passwordFile',
  'tidbSwitches',
  ...EVIDENCE_SETTINGS,
] as const;

export const COMMIT_SETTINGS = ['asyncCommit', 'onePhaseCommit'] as const;

export const BACKGROUND_SETTINGS = [
  'gcLifeTimeUs',
  'splitMergeIntervalUs',
  'maxStoreDownTimeUs',
] as const satisfies readonly (keyof BackgroundWork)[];

/** Settings that apply only to a cluster that Wavetank builds from flags. */
export const CLUSTER_SETTINGS = [
  ...NODE_COUNTS,
  'maxReplicas',
  'profile',
  'bugs',
  'base',
  'tidbSwitches',
  // The quota is a session variable, and the other two are Wavetank's own.
  ...MEMORY_SETTINGS.filter((name) => !['memQuotaBytes', 'onPanic', 'knownPanic'].includes(name)),
  ...COMMIT_SETTINGS,
  ...BACKGROUND_SETTINGS,
] as const;

/** The values of a scale model, or of a simulated version, do not suit real servers. */
export const SIZED_FOR_SIMULATION = [
  'profile',
  'serverMemoryLimit',
  'tmpStorageQuotaBytes',
  ...BACKGROUND_SETTINGS,
] as const;
