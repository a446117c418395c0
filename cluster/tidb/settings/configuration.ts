import { ER } from '../../../base/error-codes.ts';
import type { Costs } from '../../shared/costs.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type { Profile } from '../../shared/profiles.ts';
import type { SetConfig } from '../sql/index.ts';

/** The simulated settings that TiDB reads from its configuration file at startup. */
export interface Configuration {
  /** `mem-quota-query`, bytes. */
  readonly memQuotaQuery: number;
  readonly oomAction: 'cancel' | 'log';
  readonly oomUseTmpStorage: boolean;
  /** `performance.memory-usage-alarm-ratio`. */
  readonly memoryUsageAlarmRatio: number;
  /** `performance.server-memory-quota`, bytes; 0 means no limit. */
  readonly serverMemoryQuota: number;
  /** Directory for v5.5's memory alarm records; spilled rows go to a simulated disk. */
  readonly tmpStoragePath: string;
  /** Maximum bytes that a node's statements may spill to disk; -1 means no limit. */
  readonly tmpStorageQuota: number;
}

/** Each item's name in the file, and the system variable that replaced it in v6.1. */
const ITEMS: Readonly<Record<keyof Configuration, readonly [name: string, variable?: string]>> = {
  memQuotaQuery: ['mem-quota-query', 'tidb_mem_quota_query'],
  oomAction: ['oom-action', 'tidb_mem_oom_action'],
  oomUseTmpStorage: ['oom-use-tmp-storage', 'tidb_enable_tmp_storage_on_oom'],
  memoryUsageAlarmRatio: ['performance.memory-usage-alarm-ratio', 'tidb_memory_usage_alarm_ratio'],
  serverMemoryQuota: ['performance.server-memory-quota'],
  tmpStoragePath: ['tmp-storage-path'],
  tmpStorageQuota: ['tmp-storage-quota'],
};

type Named = [name: string, value: string];

/** The Base64 part is `0.0.0.0:4000/0.0.0.0:10080`, the node's listen addresses. */
const DEFAULT_PATH = '/tmp/1000_tidb/MC4wLjAuMDo0MDAwLzAuMC4wLjA6MTAwODA=/tmp-storage';

/**
 * Fills in defaults for the items that are not set.
 *
 * @param folder the node's directory, if it has one
 */
export function configurationOf(
  costs: Costs,
  set: Partial<Configuration>,
  folder?: string,
): Configuration {
  return {
    memQuotaQuery: costs.memQuotaBytes,
    oomAction: 'cancel',
    oomUseTmpStorage: true,
    memoryUsageAlarmRatio: 0.8,
    serverMemoryQuota: 0,
    tmpStoragePath: folder === undefined ? DEFAULT_PATH : `${folder}/tmp-storage`,
    tmpStorageQuota: -1,
    ...set,
  };
}

/**
 * Maps configuration items to the system variables that they initialize. From v6.1 on, TiDB
 * migrates the items to variables during an upgrade and then ignores them; v5.5 has variables for
 * two of them.
 */
export function configuredVariables({ memory }: Profile, set: Partial<Configuration>): Named[] {
  const keys = Object.keys(set) as (keyof Configuration)[];
  return keys.flatMap((key): Named[] => {
    const [, variable] = ITEMS[key];
    const isFileOnly = key === 'oomAction' || key === 'oomUseTmpStorage';
    if (variable === undefined || (memory.serverLimit === 'none' && isFileOnly)) return [];
    const value = set[key];
    return [[variable, typeof value === 'boolean' ? (value ? 'ON' : 'OFF') : String(value)]];
  });
}

/** The error for SET CONFIG: TiDB rejects it for TiDB nodes; for others it is not simulated. */
export function configRefusal({ target, name }: SetConfig): SqlError {
  const ownNode = /^tidb(-\d+:\d+)?$/i.test(target);
  if (!ownNode) return notSimulated(`SET CONFIG ${target} ${name}`);
  const why = "TiDB doesn't support to change configs online, please use SQL variables";
  return new SqlError(ER.UNKNOWN_ERROR, why);
}

/** The configuration items of a version, by name. */
export function configurationItems({ memory }: Profile, configuration: Configuration): Named[] {
  return Object.entries(ITEMS)
    .filter(([, [, variable]]) => memory.serverLimit === 'none' || variable === undefined)
    .map(([key, [name]]) => [name, String(configuration[key as keyof Configuration])]);
}
