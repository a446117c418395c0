import {
  atLeast,
  firstReleaseWith,
  hasFeature,
  isSameReleaseLine,
  releaseLineOf,
} from '../../../../base/releases.ts';
import { SECOND_US } from '../../../../base/time-units.ts';
import { UsageError } from '../../../../base/usage-error.ts';
import { capabilitiesOf } from '../../../../cases/index.ts';
import { type Topology, topologyOf } from '../../../../nemesis/faults/targets.ts';
import { DEFAULTS } from '../../../../runner/settings/defaults.ts';
import { parseSwitches } from '../../../../runner/settings/dimensions.ts';
import { rejectMissingFeatures } from '../../../../runner/settings/fates.ts';
import type { ServerOptions } from '../../../../runner/settings/options.ts';
import { BYTES } from '../../../../runner/settings/scalar.ts';
import { NODE_COUNTS } from '../../../../runner/settings/setting-groups.ts';
import { SETTINGS } from '../../../../runner/settings/settings.ts';
import { MAX_COUNT } from '../../process/cluster-file.ts';
import { baseBinaries } from './base-binaries.ts';
import { type Binaries, findBinaries, type ServerBinary } from './binaries.ts';
import { localFileText } from './local-file.ts';
import type { LocalSettings } from './server-configs.ts';

const RELEASE = /^v\d+\.\d+\.\d+$/;

/** TiDB raises a lower value to these, with only a warning. */
const LEAST_GC_LIFETIME_US = 600 * SECOND_US;
const LEAST_SERVER_LIMIT_BYTES = 512 * 2 ** 20;

const PLACEHOLDER: ServerBinary = { path: 'not-installed' };
const PLACEHOLDERS = { tidb: PLACEHOLDER, storage: { pd: PLACEHOLDER, tikv: PLACEHOLDER } };

export interface LocalCluster {
  readonly fileText: string;
  readonly tidbVersion: string | undefined;
  /** In the order of the simulation, so that a seed aims at the same nodes. */
  readonly nodes: Topology;
  /** Whether one TiDB runs alone, without PD and TiKV. */
  readonly hasEmbeddedStore: boolean;
  /** The lines that say what is being started. */
  readonly notices: readonly string[];
  /** A likely reason if they do not start. */
  readonly startAdvice: string | undefined;
}

/** Throws a `UsageError` for a missing binary, and for a setting that the servers would ignore. */
export function localCluster(options: ServerOptions): LocalCluster {
  const settings: LocalSettings = { ...DEFAULTS, memory: {}, ...options };
  rejectOutOfRange(settings);
  const binaries = options.isOnlyListed ? PLACEHOLDERS : binariesOf(options);
  const { tidb, storage } = binaries;
  rejectMissingVariables(settings, tidb);
  const forCluster = hasJobs(options) ? '' : '; for a cluster: tiup install pd tikv';
  const notices = storage
    ? [
        `starting ${settings.pd} × ${describe(storage.pd)}`,
        `starting ${settings.tikv} × ${describe(storage.tikv)}`,
        `starting ${settings.tidb} × ${describe(tidb)}`,
      ]
    : [`starting ${describe(tidb)} alone, on its embedded storage${forCluster}`];
  return {
    fileText: localFileText(binaries, settings),
    tidbVersion: tidb.version,
    notices,
    startAdvice: versionMismatch(binaries),
    nodes: topologyOf(storage ? settings : { tidb: 1, tikv: 0, pd: 0 }),
    hasEmbeddedStore: storage === undefined,
  };
}

/** Throws a `UsageError` that names the missing ones. */
export function binariesOf(options: ServerOptions): Binaries {
  const { base, startsBase } = options;
  const settings: LocalSettings = { ...DEFAULTS, memory: {}, ...options };
  const build = binariesOfBuild(options, settings);
  return startsBase && base !== undefined ? baseBinaries(base, build) : build;
}

function hasJobs({ jobs = 1 }: ServerOptions): boolean {
  return jobs > 1;
}

/** Jobs run on embedded storage, and so does the repetition of their findings. */
function binariesOfBuild(options: ServerOptions, settings: LocalSettings): Binaries {
  const isCluster = needsStorage(options, settings);
  if (!hasJobs(options)) return findBinaries(options.tidbVersion, isCluster, isLedger(options));
  if (!isCluster) return { tidb: findBinaries(options.tidbVersion, false).tidb };
  throw new UsageError(
    '--jobs: each job has one TiDB on embedded storage: leave out this flag, or the settings of the cluster',
  );
}

/** Memory control is all in TiDB. The ledger, the search and commands without a case test that. */
function needsStorage(options: ServerOptions, settings: LocalSettings): boolean {
  const { case: name, topology } = options;
  // A repetition must not exchange the stores of its run for the embedded one.
  if (isLedger(options)) return topology?.nodes.some(({ kind }) => kind === 'tikv') === true;
  if (name !== undefined && !capabilitiesOf(name).searchesMemory) return true;
  const { maxReplicas, background } = settings;
  return (
    NODE_COUNTS.some((kind) => settings[kind] !== DEFAULTS[kind]) ||
    (maxReplicas ?? background) !== undefined
  );
}

function isLedger({ case: name = '' }: ServerOptions): boolean {
  return capabilitiesOf(name).verifiesTransfers === true;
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

function rejectMissingVariables(
  { memory, tidbSwitches }: LocalSettings,
  { version }: ServerBinary,
): void {
  for (const [name] of parseSwitches(tidbSwitches)) {
    if (hasFeature(version, name)) continue;
    throw new UsageError(
      `--tidb-switches: TiDB ${version} has no ${name}: leave it out, or use ${firstReleaseWith(name)} or later`,
    );
  }
  rejectMissingFeatures(memory, version, `TiDB ${version}`);
}

function describe({ path, version }: ServerBinary): string {
  return version === undefined || path.includes(version) ? path : `${path} (${version})`;
}

/**
 * The three versions and what to install, unless they are of one release line. Many such
 * combinations work, so this explains a failed start instead of preventing the attempt. TiDB's
 * master, for one, looks regions up with `QueryRegion`, which PD v8.5 lacks.
 */
function versionMismatch({ tidb, storage }: Binaries): string | undefined {
  if (storage === undefined) return undefined;
  const { pd, tikv } = storage;
  const { version: own = '' } = tidb;
  if ([pd, tikv].every(({ version = '' }) => isSameReleaseLine(version, own))) return undefined;
  const [ofTidb, ofTikv, ofPd] = [tidb, tikv, pd].map(
    ({ version }) => version ?? 'without a version',
  );
  const wanted = tiupVersionFor(own, pd.version ?? '');
  return (
    `TiDB ${ofTidb}, TiKV ${ofTikv} and PD ${ofPd} are not of one release line, and may not work together\n` +
    `install those of this TiDB, and remove others from the PATH: tiup install pd:${wanted} tikv:${wanted}`
  );
}

/** A build between releases is of master if it is ahead of PD. TiUP resolves `v7.5.x` itself. */
function tiupVersionFor(tidb: string, pd: string): string {
  if (RELEASE.test(tidb)) return tidb;
  const line = releaseLineOf(tidb);
  const isOfMaster = tidb === '' || (/alpha|beta|nightly/.test(tidb) && !atLeast(pd, line));
  return isOfMaster ? 'nightly' : `v${line.join('.')}.x`;
}
