/** The configuration files of the servers of `--target=local`. */

import { stringify } from 'smol-toml';
import { hasFeature } from '../../../../base/releases.ts';
import { SECOND_US } from '../../../../base/time-units.ts';
import { MAX_REPLICAS } from '../../../../cluster/shared/replicas.ts';
import type { RunOptions } from '../../../../runner/settings/options.ts';
import type { ServerBinary } from './binaries.ts';

export type LocalSettings = Pick<
  RunOptions,
  'tidb' | 'tikv' | 'pd' | 'maxReplicas' | 'memory' | 'commit' | 'background' | 'tidbSwitches'
> &
  Partial<Pick<RunOptions, 'seed'>>;

/** The run folder has the whole log, compressed. */
const LOG_LIMITS = { file: { 'max-size': 32, 'max-backups': 1 } };
/** PD's default of an hour would allow no merge in most runs. */
const SPLIT_MERGE_INTERVAL_US = 60 * SECOND_US;

/**
 * Production's GC is a compaction filter, which removes little of so little data. Some blocks of
 * seeds have it: a change starts a new cluster, in which GC removes nothing for ten minutes.
 */
const FILTERED_GC = { block: 12n, oneIn: 3n };
const FREQUENT_COMPACTION = { 'write-buffer-size': '1MB', 'level0-file-num-compaction-trigger': 2 };

export function pdConfig({
  tikv,
  maxReplicas = MAX_REPLICAS,
  background = {},
}: LocalSettings): string {
  const { splitMergeIntervalUs = SPLIT_MERGE_INTERVAL_US, maxStoreDownTimeUs } = background;
  return stringify({
    replication: { 'max-replicas': Math.min(maxReplicas, tikv) },
    dashboard: { 'enable-telemetry': false },
    log: LOG_LIMITS,
    schedule: {
      // By default, PD moves no peer to a store whose disk is 80 % full.
      'low-space-ratio': 0.99,
      'high-space-ratio': 0.98,
      // The default of 10 ms is meant for many thousands of regions.
      'patrol-region-interval': '100ms',
      'max-merge-region-size': 2,
      'max-merge-region-keys': 10_000,
      'split-merge-interval': goDuration(splitMergeIntervalUs),
      'max-store-down-time': maxStoreDownTimeUs && goDuration(maxStoreDownTimeUs),
      schedulers: [
        { type: 'balance-region' },
        { type: 'balance-leader' },
        { type: 'hot-region' },
        // On a busy machine, PD would take one store for slow, and keep all leaders away from it.
        { type: 'evict-slow-store', disable: true },
      ],
    },
  });
}

/** By default, a store sizes itself for a machine of its own, and for months of operation. */
export function tikvConfig({ version }: ServerBinary, { seed = '1' }: LocalSettings): string {
  const hasFilter = (BigInt(seed) / FILTERED_GC.block) % FILTERED_GC.oneIn === 1n;
  return stringify({
    // TiKV would derive 213 MiB from the small block cache, and reject Raft appends near that.
    'memory-usage-limit': '1GB',
    log: LOG_LIMITS,
    rocksdb: {
      'max-open-files': 256,
      'max-total-wal-size': '64MB',
      defaultcf: { 'write-buffer-size': '16MB' },
      writecf: hasFilter ? FREQUENT_COMPACTION : { 'write-buffer-size': '16MB' },
      lockcf: { 'write-buffer-size': '8MB' },
    },
    raftdb: { 'max-open-files': 256 },
    'raft-engine': { 'target-file-size': '16MB', 'purge-threshold': '128MB' },
    storage: {
      'reserve-space': '0KB',
      ...(hasFeature(version, 'reserve-raft-space') && { 'reserve-raft-space': '0KB' }),
      'block-cache': { capacity: '128MB' },
    },
    raftstore: {
      // An election takes 4 to 8 s instead of 10 to 20 s.
      'raft-base-tick-interval': '400ms',
      'raft-store-max-leader-lease': '3s',
      'pd-heartbeat-tick-interval': '10s',
      'pd-store-heartbeat-tick-interval': '4s',
      // A peer that has missed so many entries needs a snapshot.
      'raft-log-gc-count-limit': 100,
    },
    coprocessor: {
      'region-split-size': '8MB',
      'region-split-keys': 50_000,
      // v5.4 does not derive these from the two above.
      'region-max-size': '12MB',
      'region-max-keys': 75_000,
    },
    // With the default of 20 s, a follower would seldom serve a stale read of the last seconds.
    'resolved-ts': { 'advance-ts-interval': '5s' },
    gc: { 'enable-compaction-filter': hasFilter },
  });
}

export function tidbConfig({ version }: ServerBinary, { memory }: LocalSettings): string {
  return stringify({
    ...(hasFeature(version, 'temp-dir') && { 'temp-dir': '{data}/tmp' }),
    'tmp-storage-path': '{data}/tmp',
    'tmp-storage-quota': memory.tmpStorageQuotaBytes,
    'enable-telemetry': false,
    // With a region for each system table, PD's schedulers would seldom meet the workload.
    'split-table': false,
    log: {
      // Some recovered panics are logged only as errors, whose stack has their frame.
      'enable-error-stack': true,
      'slow-query-file': '{data}/slow.log',
      ...LOG_LIMITS,
    },
  });
}

export function goDuration(us: number): string {
  return `${us / SECOND_US}s`;
}
