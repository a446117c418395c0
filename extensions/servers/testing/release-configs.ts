/**
 * What the releases accept in their configuration files. The keys are those of the configuration
 * structs at v5.4.3, v6.5.10, v7.1.6, v7.5.5, v8.1.2, v8.5.3 and master, as far as Wavetank needs
 * them. Look a new key up in each of those before you add it.
 */

import { parse } from 'smol-toml';

export const RELEASES = [
  'v5.4.3',
  'v6.5.10',
  'v7.1.6',
  'v7.5.5',
  'v8.1.2',
  'v8.5.3',
  'v9.0.0-beta.2.pre-nightly',
] as const;

/** By component and table. */
const KEYS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  pd: {
    replication: 'max-replicas',
    dashboard: 'enable-telemetry',
    'log.file': 'max-size max-backups',
    schedule:
      'low-space-ratio high-space-ratio patrol-region-interval max-merge-region-size ' +
      'max-merge-region-keys split-merge-interval max-store-down-time',
    'schedule.schedulers': 'type disable',
  },
  tikv: {
    '': 'memory-usage-limit',
    'log.file': 'max-size max-backups',
    rocksdb: 'max-open-files max-total-wal-size',
    'rocksdb.defaultcf': 'write-buffer-size',
    'rocksdb.writecf': 'write-buffer-size level0-file-num-compaction-trigger',
    'rocksdb.lockcf': 'write-buffer-size',
    raftdb: 'max-open-files',
    'raft-engine': 'target-file-size purge-threshold',
    storage: 'reserve-space reserve-raft-space',
    'storage.block-cache': 'capacity',
    raftstore:
      'raft-base-tick-interval raft-store-max-leader-lease raft-log-gc-count-limit ' +
      'pd-heartbeat-tick-interval pd-store-heartbeat-tick-interval',
    coprocessor: 'region-split-size region-split-keys region-max-size region-max-keys',
    gc: 'enable-compaction-filter',
    'resolved-ts': 'advance-ts-interval',
  },
  tidb: {
    '': 'socket temp-dir tmp-storage-path tmp-storage-quota enable-telemetry split-table',
    log: 'enable-error-stack slow-query-file',
    'log.file': 'max-size max-backups',
  },
};

const NOT_IN_V5 = ['temp-dir', 'reserve-raft-space'];

/**
 * The lines that are safe for BurntSushi/toml v0.3.1, the parser of every PD up to v8.5 and of TiDB
 * up to v6.1. It implements TOML 0.4, which has no dotted keys.
 */
const TOML_0_4 = /^(?:|#.*|\[\[?[\w.-]+\]\]?|[\w-]+ = (?:"[^"\\]*"|[\d.]+|true|false))$/;

/** Why a release would reject a file, or ignore a part of it. */
export function configProblems(component: string, release: string, text: string): string[] {
  const isKnown = (table: string, key: string): boolean =>
    KEYS[component]?.[table]?.split(' ').includes(key) === true &&
    !(release.startsWith('v5.') && NOT_IN_V5.includes(key));
  return [
    ...text
      .split('\n')
      .filter((line) => !TOML_0_4.test(line))
      .map((line) => `not TOML 0.4: ${line}`),
    ...pathsIn(parse(text))
      .filter((path) => !isKnown(path.slice(0, -1).join('.'), path.at(-1) ?? ''))
      .map((path) => `unknown key: ${path.join('.')}`),
  ];
}

function pathsIn(value: unknown): string[][] {
  if (Array.isArray(value)) return value.flatMap(pathsIn);
  if (typeof value !== 'object' || value === null) return [[]];
  return Object.entries(value).flatMap(([key, inner]) =>
    pathsIn(inner).map((path) => [key, ...path]),
  );
}
