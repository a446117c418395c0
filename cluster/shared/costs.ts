/**
 * All costs in virtual time, in one place, so that each figure can be checked against its source.
 * Times are µs unless the name says otherwise. Sources: [D] TiDB documentation, [L] the log of TiDB
 * issue 32624, [M] our own model.
 */

import { SIMULATED_MACHINE_BYTES } from '../../base/full-size.ts';

/** Costs and sizes of one simulated cluster. */
export interface Costs {
  /**
   * One-way network latency: the minimum, and the mean of the exponential tail. [D] ≈ 0.2 ms per
   * round trip.
   */
  readonly linkMinUs: number;
  readonly linkTailUs: number;
  /** A synced write of a store. [D] append-log 0.27–0.45 ms on NVMe. */
  readonly syncMinUs: number;
  readonly syncTailUs: number;
  /** Cores of a store's pools and of a TiDB node. [M] the pods of TiDB issue 32624. */
  readonly storeCores: number;
  readonly tidbCores: number;
  /** A store's own work for a point read or a scan, before rows. [M] */
  readonly kvReadUs: number;
  /** A store's own work for a write command. [D] prewrite 0.72 ms in TiKV, sync included. */
  readonly kvWriteUs: number;
  /** Scanning one record. [L] 300 keys/ms on a healthy core; grows with the scale. */
  readonly scanKeyUs: number;
  /** A store's work per input row of a pushed-down executor; grows with the scale. [M] */
  readonly copRowUs: number;
  /** TiDB's work per input row of an executor; grows with the scale. [M] */
  readonly executorRowUs: number;
  /** A worker's work per aggregated row: hashing and a map lookup. [M] */
  readonly hashRowUs: number;
  /**
   * Throughput of TiDB's temporary files in bytes per µs. It shrinks with the scale, so that a
   * spill takes as long as at full size. [M] 400 MB/s.
   */
  readonly spillBytesPerUs: number;
  /** Parsing, planning, and starting a statement. [D] parse 12–85 µs, compile 50 µs cached. */
  readonly parseUs: number;
  readonly planUs: number;
  readonly executeUs: number;
  /** `mem-quota-query`, 1 GiB divided by the scale, as all sizes of memory are. */
  readonly memQuotaBytes: number;
  /**
   * The scale, as a factor for buffers that TiDB bounds by a number of rows, such as a reused chunk.
   * They do not shrink with the table, and would otherwise fill the quota of a small scale model.
   */
  readonly bufferScale: number;
  /** Memory of a TiDB node's machine. [M] */
  readonly memoryBytes: number;
  /** Memory of a node without sessions. [M] caches, connections, the schema */
  readonly idleHeapBytes: number;
  /** Minimum `tidb_server_memory_limit`, and the default of its `…_sess_min_size`. */
  readonly leastServerLimitBytes: number;
  readonly serverLimitSessMinBytes: number;
  /**
   * Records in a newly split region: `region-split-size` in records of 153 bytes, divided by the
   * scale. A region splits at 1.5 times this size. [L] 655,908 keys per region of 96 MiB.
   */
  readonly regionSplitKeys: number;
}

/** Regions shrink no further, so slower rows would make the scan of one outlast its timeout. */
const SLOWDOWN_MAX = 1024;

/**
 * The costs at scale 1/`denominator`: memory sizes shrink, the cost of a row grows.
 *
 * @param regionMib `region-split-size`
 */
export function costsAtScale(denominator: number, regionMib = 96): Costs {
  const slowdown = Math.min(denominator, SLOWDOWN_MAX);
  return {
    linkMinUs: 80,
    linkTailUs: 20,
    syncMinUs: 250,
    syncTailUs: 100,
    storeCores: 4,
    tidbCores: 8,
    kvReadUs: 30,
    kvWriteUs: 60,
    scanKeyUs: (1000 / 300) * slowdown,
    copRowUs: 0.3 * slowdown,
    executorRowUs: 0.2 * slowdown,
    hashRowUs: 2 * slowdown,
    spillBytesPerUs: 400 / slowdown,
    parseUs: 15,
    planUs: 20,
    executeUs: 30,
    memQuotaBytes: Math.max(1, Math.floor(2 ** 30 / denominator)),
    bufferScale: 1 / denominator,
    memoryBytes: Math.floor(SIMULATED_MACHINE_BYTES / denominator),
    idleHeapBytes: Math.floor((200 * 2 ** 20) / denominator),
    leastServerLimitBytes: Math.floor((512 * 2 ** 20) / denominator),
    serverLimitSessMinBytes: Math.floor((128 * 2 ** 20) / denominator),
    regionSplitKeys: Math.max(1000, Math.round((regionMib * 2 ** 20) / 153 / denominator)),
  };
}
