import { SECOND_US } from '../../../base/time-units.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { capabilitiesOf } from '../../../cases/index.ts';
import { type Topology, topologyOf } from '../../../nemesis/targets.ts';
import { DEFAULTS } from '../../settings/defaults.ts';
import { BYTES } from '../../settings/scalar.ts';
import { NODE_COUNTS } from '../../settings/setting-groups.ts';
import { SETTINGS } from '../../settings/settings.ts';
import { MAX_COUNT } from '../processes/cluster-file.ts';
import type { ServerOptions } from '../servers.ts';
import { findBinaries } from './binaries.ts';
import { type LocalSettings, localFileText } from './local-file.ts';

/** TiDB raises a lower value to these, with only a warning. */
const LEAST_GC_LIFETIME_US = 600 * SECOND_US;
const LEAST_SERVER_LIMIT_BYTES = 512 * 2 ** 20;

const PLACEHOLDERS = { tidb: 'tidb-server', storage: { pd: 'pd-server', tikv: 'tikv-server' } };

export interface LocalCluster {
  readonly fileText: string;
  /** In the order of the simulation, so that a seed aims at the same nodes. */
  readonly nodes: Topology;
  /** The lines that say what is being started. */
  readonly notices: readonly string[];
}

/** Throws a `UsageError` for a missing binary, and for a setting that the servers would ignore. */
export function localCluster(options: ServerOptions): LocalCluster {
  const settings: LocalSettings = { ...DEFAULTS, memory: {}, ...options };
  rejectOutOfRange(settings);
  const binaries = options.isOnlyListed
    ? PLACEHOLDERS
    : findBinaries(options.tidbVersion, needsStorage(options, settings));
  const { tidb, storage } = binaries;
  const notices = storage
    ? [
        `starting ${settings.pd} × ${storage.pd}`,
        `starting ${settings.tikv} × ${storage.tikv}`,
        `starting ${settings.tidb} × ${tidb}`,
      ]
    : [`starting ${tidb} alone, on its embedded storage; for a cluster: tiup install pd tikv`];
  return {
    fileText: localFileText(binaries, settings),
    notices,
    nodes: topologyOf(storage ? settings : { tidb: 1, tikv: 0, pd: 0 }),
  };
}

/** Memory control is all in TiDB, and commands without a case test only that. */
function needsStorage({ case: name }: ServerOptions, settings: LocalSettings): boolean {
  if (name !== undefined && !capabilitiesOf(name).searchesMemory) return true;
  const { maxReplicas, background } = settings;
  return (
    NODE_COUNTS.some((kind) => settings[kind] !== DEFAULTS[kind]) ||
    (maxReplicas ?? background) !== undefined
  );
}

function rejectOutOfRange(settings: LocalSettings): void {
  const excess = NODE_COUNTS.find((kind) => settings[kind] > MAX_COUNT);
  if (excess !== undefined) {
    throw new UsageError(
      `--${SETTINGS[excess].flag}: expected at most ${MAX_COUNT} with --target=local`,
    );
  }
  if ((settings.background?.gcLifeTimeUs ?? Infinity) < LEAST_GC_LIFETIME_US) {
    throw new UsageError("--gc-life-time: below TiDB's minimum: use 10m or more");
  }
  if (
    (BYTES.parse(settings.memory.serverMemoryLimit ?? '') || Infinity) < LEAST_SERVER_LIMIT_BYTES
  ) {
    throw new UsageError("--server-memory-limit: below TiDB's minimum: use 512MB or more");
  }
}
