import type { Costs } from '../../shared/costs.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type { Profile } from '../../shared/profiles.ts';
import type { SetConfig } from '../sql/index.ts';

/** Settings that TiDB reads from its configuration file at start, as far as they are simulated. */
export interface Configuration {
  /** `mem-quota-query`, bytes. */
  readonly memQuotaQuery: number;
  readonly oomAction: 'cancel' | 'log';
  readonly oomUseTmpStorage: boolean;
  /** `performance.memory-usage-alarm-ratio`. */
  readonly memoryUsageAlarmRatio: number;
  /** `performance.server-memory-quota`, bytes; 0 is none. */
  readonly serverMemoryQuota: number;
  /** Folder for the records of v5.5's alarm; spilled rows go to a simulated disk. */
  readonly tmpStoragePath: string;
  /** Bytes that the statements of a node may have on disk; -1 is no limit. */
  readonly tmpStorageQuota: number;
}

/** An item of the file: its name, and the system variable that took its place in v6.1. */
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

/** `0.0.0.0:4000/0.0.0.0:10080` in base 64: the addresses that a node listens at. */
const DEFAULT_PATH = '/tmp/1000_tidb/MC4wLjAuMDo0MDAwLzAuMC4wLjA6MTAwODA=/tmp-storage';

/**
 * The items that are set, and defaults for the others.
 *
 * @param folder the node's own; undefined if it has none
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
 * The system variables that items give their values to. From v6.1 on TiDB does so when a cluster is
 * upgraded, and has the items no more; v5.5 has variables for two of them.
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

/** Why SET CONFIG does nothing: TiDB refuses it for its own nodes, the others' is not simulated. */
export function configRefusal({ target, name }: SetConfig): SqlError {
  const ownNode = /^tidb(-\d+:\d+)?$/i.test(target);
  if (!ownNode) return notSimulated(`SET CONFIG ${target} ${name}`);
  const why = "TiDB doesn't support to change configs online, please use SQL variables";
  return new SqlError(1105, why);
}

/** The items that a version has, by name. */
export function configurationItems({ memory }: Profile, configuration: Configuration): Named[] {
  return Object.entries(ITEMS)
    .filter(([, [, variable]]) => memory.serverLimit === 'none' || variable === undefined)
    .map(([key, [name]]) => [name, String(configuration[key as keyof Configuration])]);
}
