/** The servers file of `--target=local`. A run parses the same text that it saves. */

import { availableParallelism } from 'node:os';
import { stringify } from 'yaml';
import { hasFeature } from '../../../../base/releases.ts';
import {
  FAILPOINT_ENVIRONMENT,
  FAILPOINT_PORT,
} from '../../../../nemesis/faults/client-failpoints.ts';
import { parseSwitches } from '../../../../runner/settings/dimensions.ts';
import { systemVariables } from '../../../../runner/settings/options.ts';
import { SECURE_BOOTSTRAP } from '../../process/login.ts';
import type { Binaries, ServerBinary } from './binaries.ts';
import {
  goDuration,
  type LocalSettings,
  pdConfig,
  tidbConfig,
  tikvConfig,
} from './server-configs.ts';

const HEADER = `# The servers of --target=local. To change them, edit a copy, and run with
# --target=processes:<copy> --preset=oom
`;

/** TiKV leaves lock files in the temporary folder, and gRPC would use a proxy even on loopback. */
const ENVIRONMENT = { TMPDIR: '{data}', no_proxy: '{host}', no_grpc_proxy: '{host}' };

/** In seconds. With the default of 60, DDL would seldom have an owner between two kills. */
const OWNER_LEASE = { tidb_manager_ttl: '15' };

/** TiDB runs one backfill at a time for every four processors, and two must be able to overlap. */
const PROCESSORS = availableParallelism() < 8 ? { GOMAXPROCS: '8' } : {};

/** The system variable allows no less than 10m, but the GC worker reads this row. */
const FREQUENT_GC =
  "REPLACE INTO mysql.tidb (variable_name, variable_value) VALUES ('tikv_gc_run_interval', '1m')";

/** TiDB refuses `tidb_snapshot` without this row, which its first GC would write only later. */
const FIRST_SAFE_POINT =
  'INSERT IGNORE INTO mysql.tidb (variable_name, variable_value) ' +
  "VALUES ('tikv_gc_safe_point', '20200101-00:00:00 +0000')";

/** One in so many seeds keeps TiDB's own level of assertions. */
const DEFAULT_ASSERTIONS_IN = 7n;

export function localFileText({ tidb, storage }: Binaries, settings: LocalSettings): string {
  const file = {
    ...(storage && { 'pd-api': '{pd.client}', proxy: process.platform === 'linux' }),
    'set-up': [
      ...(storage ? [FREQUENT_GC, FIRST_SAFE_POINT, ...strictAssertions(tidb, settings)] : []),
      ...globalVariables(settings).map(([name, value]) => `SET GLOBAL ${name} = ${value}`),
    ],
    servers: {
      ...(storage && { pd: pdKind(storage.pd, settings), tikv: tikvKind(storage.tikv, settings) }),
      tidb: tidbKind(tidb, settings, storage !== undefined),
    },
  };
  return HEADER + stringify(file, { aliasDuplicateObjects: false, lineWidth: 0 });
}

/** TiKV then reads each key that a prewrite asserts, so some seeds keep production's code path. */
function strictAssertions({ version }: ServerBinary, { seed = '1' }: LocalSettings): string[] {
  const isStrict =
    hasFeature(version, 'tidb_txn_assertion_level') && BigInt(seed) % DEFAULT_ASSERTIONS_IN !== 0n;
  return isStrict ? ["SET GLOBAL tidb_txn_assertion_level = 'STRICT'"] : [];
}

/** The quota is set in each session of the case instead, so that it spares the observers. */
function globalVariables({
  memory,
  commit,
  background,
  tidbSwitches,
}: LocalSettings): [string, string][] {
  const { memQuotaBytes: _, ...global } = memory;
  const variables = [...systemVariables({ ...global, ...commit }), ...parseSwitches(tidbSwitches)];
  const lifetimeUs = background?.gcLifeTimeUs;
  if (lifetimeUs !== undefined) variables.push(['tidb_gc_life_time', goDuration(lifetimeUs)]);
  return variables.map(([name, value]) => [name, /^\d+$/.test(value) ? value : `'${value}'`]);
}

function pdKind(binary: ServerBinary, settings: LocalSettings): object {
  const { pd } = settings;
  const members = Array.from({ length: pd }, (_, i) => `pd-${i}=http://{pd-${i}.peer}`);
  return {
    count: pd,
    ports: ['client', 'peer'],
    ...commandOf(
      binary,
      [
        '--name={name}',
        '--data-dir={data}/db',
        '--client-urls=http://127.0.0.1:{client}',
        '--peer-urls=http://127.0.0.1:{peer}',
        '--advertise-client-urls=http://{host}:{client}',
        '--advertise-peer-urls=http://{host}:{peer}',
        `--initial-cluster=${members.join()}`,
      ],
      pdConfig(settings),
    ),
  };
}

function tikvKind(binary: ServerBinary, settings: LocalSettings): object {
  return {
    count: settings.tikv,
    ports: ['server', 'status'],
    ...commandOf(
      binary,
      [
        '--addr=127.0.0.1:{server}',
        '--status-addr=127.0.0.1:{status}',
        '--advertise-addr={host}:{server}',
        '--advertise-status-addr={host}:{status}',
        // A TiDB node can then be told to read from this store.
        '--labels=zone={name}',
        '--pd-endpoints={pd.client}',
        '--data-dir={data}/db',
      ],
      tikvConfig(binary, settings),
    ),
  };
}

function tidbKind(binary: ServerBinary, settings: LocalSettings, hasStores: boolean): object {
  return {
    count: hasStores ? settings.tidb : 1,
    ports: ['sql', 'status', ...(hasStores ? [FAILPOINT_PORT] : [])],
    ...commandOf(
      binary,
      [
        ...(hasStores
          ? ['--store=tikv', '--path={pd.client}']
          : ['--store=unistore', '--path={data}/db']),
        '--host=127.0.0.1',
        '--advertise-address={host}',
        '-P={sql}',
        '--status-host=127.0.0.1',
        '--status={status}',
        ...SECURE_BOOTSTRAP,
      ],
      tidbConfig(binary, settings),
    ),
    ...(hasStores && {
      environment: { ...ENVIRONMENT, ...FAILPOINT_ENVIRONMENT, ...OWNER_LEASE, ...PROCESSORS },
    }),
  };
}

function commandOf({ path }: ServerBinary, flags: readonly string[], config: string): object {
  return {
    command: [path, '--config={data}/config.toml', '--log-file={data}/server.log', ...flags],
    environment: ENVIRONMENT,
    files: { 'config.toml': config },
    log: '{data}/server.log',
  };
}
