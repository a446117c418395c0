/** The servers file of `--target=local`. A run parses the same text that it saves. */
import { stringify } from 'yaml';
import { SECOND_US } from '../../../base/time-units.ts';
import { MAX_REPLICAS } from '../../../cluster/shared/replicas.ts';
import { type RunOptions, systemVariables } from '../../settings/options.ts';
import { FAILPOINT_ENVIRONMENT, FAILPOINT_PORT } from '../failpoints/client-points.ts';
import type { Binaries } from './binaries.ts';

export type LocalSettings = Pick<
  RunOptions,
  'tidb' | 'tikv' | 'pd' | 'maxReplicas' | 'memory' | 'commit' | 'background'
>;

const HEADER = `# The servers of --target=local. To change them, edit a copy, and run with
# --target=processes:<copy> --preset=oom
`;

/** TiKV leaves lock files in the temporary folder, and gRPC would use a proxy even on loopback. */
const ENVIRONMENT = { TMPDIR: '{data}', no_proxy: '{host}', no_grpc_proxy: '{host}' };

/** The run folder has the whole log, compressed. */
const LOG_LIMITS = ['log.file.max-size = 32', 'log.file.max-backups = 1'];

/** PD's default of an hour would allow no merge in most runs. */
const SPLIT_MERGE_INTERVAL_US = 60 * SECOND_US;

const FAST_TIKV = [
  '# An election takes 4 to 8 s instead of 10 to 20 s.',
  'raftstore.raft-base-tick-interval = "400ms"',
  'raftstore.raft-store-max-leader-lease = "3s"',
  'raftstore.pd-heartbeat-tick-interval = "10s"',
  'raftstore.pd-store-heartbeat-tick-interval = "4s"',
  '# A peer that has missed so many entries needs a snapshot.',
  'raftstore.raft-log-gc-count-limit = 100',
  'coprocessor.region-split-size = "8MB"',
  'coprocessor.region-split-keys = 50000',
  '# So little data is seldom compacted, and GC would remove nothing.',
  'gc.enable-compaction-filter = false',
];

/** The system variable allows no less than 10m, but the GC worker reads this row. */
const FREQUENT_GC =
  "REPLACE INTO mysql.tidb (variable_name, variable_value) VALUES ('tikv_gc_run_interval', '1m')";

export function localFileText({ tidb, storage }: Binaries, settings: LocalSettings): string {
  const file = {
    ...(storage && { 'pd-api': '{pd.client}', proxy: process.platform === 'linux' }),
    'set-up': [
      ...(storage ? [FREQUENT_GC] : []),
      ...globalVariables(settings).map(([name, value]) => `SET GLOBAL ${name} = ${value}`),
    ],
    servers: {
      ...(storage && { pd: pdKind(storage.pd, settings), tikv: tikvKind(storage.tikv, settings) }),
      tidb: tidbKind(tidb, settings, storage !== undefined),
    },
  };
  return HEADER + stringify(file, { aliasDuplicateObjects: false, lineWidth: 0 });
}

/** The quota is set in each session of the case instead, so that it spares the observers. */
function globalVariables({ memory, commit, background }: LocalSettings): [string, string][] {
  const { memQuotaBytes: _, ...global } = memory;
  const variables = systemVariables({ ...global, ...commit });
  const lifetimeUs = background?.gcLifeTimeUs;
  if (lifetimeUs !== undefined) variables.push(['tidb_gc_life_time', seconds(lifetimeUs)]);
  return variables.map(([name, value]) => [name, /^\d+$/.test(value) ? value : `'${value}'`]);
}

function pdKind(
  program: string,
  { pd, tikv, maxReplicas = MAX_REPLICAS, background = {} }: LocalSettings,
): object {
  const { splitMergeIntervalUs = SPLIT_MERGE_INTERVAL_US, maxStoreDownTimeUs } = background;
  const members = Array.from({ length: pd }, (_, i) => `pd-${i}=http://{pd-${i}.peer}`);
  return {
    count: pd,
    ports: ['client', 'peer'],
    ...commandOf(
      program,
      [
        '--name={name}',
        '--data-dir={data}/db',
        '--client-urls=http://127.0.0.1:{client}',
        '--peer-urls=http://127.0.0.1:{peer}',
        '--advertise-client-urls=http://{host}:{client}',
        '--advertise-peer-urls=http://{host}:{peer}',
        `--initial-cluster=${members.join()}`,
      ],
      [
        `replication.max-replicas = ${Math.min(maxReplicas, tikv)}`,
        'dashboard.enable-telemetry = false',
        '# By default, PD moves no peer to a store whose disk is 80 % full.',
        'schedule.low-space-ratio = 0.99',
        'schedule.high-space-ratio = 0.98',
        '# On a busy machine, PD would take one store for slow, and keep all leaders away from it.',
        'schedule.schedulers = [',
        '  { type = "balance-region" }, { type = "balance-leader" }, { type = "hot-region" },',
        '  { type = "evict-slow-store", disable = true },',
        ']',
        '# The default of 10 ms is meant for many thousands of regions.',
        'schedule.patrol-region-interval = "100ms"',
        'schedule.max-merge-region-size = 2',
        'schedule.max-merge-region-keys = 10000',
        `schedule.split-merge-interval = "${seconds(splitMergeIntervalUs)}"`,
        maxStoreDownTimeUs && `schedule.max-store-down-time = "${seconds(maxStoreDownTimeUs)}"`,
      ],
    ),
  };
}

function tikvKind(program: string, { tikv }: LocalSettings): object {
  return {
    count: tikv,
    ports: ['server', 'status'],
    ...commandOf(
      program,
      [
        '--addr=127.0.0.1:{server}',
        '--status-addr=127.0.0.1:{status}',
        '--advertise-addr={host}:{server}',
        '--advertise-status-addr={host}:{status}',
        '--pd-endpoints={pd.client}',
        '--data-dir={data}/db',
      ],
      [
        '# By default, a store sizes itself for a machine of its own.',
        'rocksdb.max-open-files = 256',
        'rocksdb.defaultcf.write-buffer-size = "16MB"',
        'rocksdb.writecf.write-buffer-size = "16MB"',
        'rocksdb.lockcf.write-buffer-size = "8MB"',
        'rocksdb.max-total-wal-size = "64MB"',
        'raftdb.max-open-files = 256',
        'raft-engine.target-file-size = "16MB"',
        'raft-engine.purge-threshold = "128MB"',
        'storage.reserve-space = "0KB"',
        'storage.reserve-raft-space = "0KB"',
        'storage.block-cache.capacity = "128MB"',
        ...FAST_TIKV,
      ],
    ),
  };
}

function tidbKind(program: string, { tidb, memory }: LocalSettings, hasStores: boolean): object {
  const { tmpStorageQuotaBytes } = memory;
  return {
    count: hasStores ? tidb : 1,
    ports: ['sql', 'status', ...(hasStores ? [FAILPOINT_PORT] : [])],
    ...commandOf(
      program,
      [
        ...(hasStores
          ? ['--store=tikv', '--path={pd.client}']
          : ['--store=unistore', '--path={data}/db']),
        '--host=127.0.0.1',
        '--advertise-address={host}',
        '-P={sql}',
        '--status-host=127.0.0.1',
        '--status={status}',
      ],
      [
        'socket = ""',
        'temp-dir = "{data}/tmp"',
        'tmp-storage-path = "{data}/tmp"',
        tmpStorageQuotaBytes !== undefined && `tmp-storage-quota = ${tmpStorageQuotaBytes}`,
        'enable-telemetry = false',
        "# With a region for each system table, PD's schedulers would seldom meet the workload.",
        'split-table = false',
        '# Some recovered panics are logged only as errors, whose stack has their frame.',
        'log.enable-error-stack = true',
        'log.slow-query-file = "{data}/slow.log"',
      ],
    ),
    ...(hasStores && { environment: { ...ENVIRONMENT, ...FAILPOINT_ENVIRONMENT } }),
  };
}

/** @param config lines of TOML; other values stand for settings that were not given */
function commandOf(program: string, flags: readonly string[], config: readonly unknown[]): object {
  const lines = [...config, ...LOG_LIMITS].filter((line) => typeof line === 'string');
  return {
    command: [program, '--config={data}/config.toml', '--log-file={data}/server.log', ...flags],
    environment: ENVIRONMENT,
    files: { 'config.toml': `${lines.join('\n')}\n` },
    log: '{data}/server.log',
  };
}

function seconds(us: number): string {
  return `${us / SECOND_US}s`;
}
