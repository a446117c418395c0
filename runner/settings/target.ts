/**
 * The value of `--target`, and what it offers. Only this file parses the text, and
 * `runner/servers/real-target.ts` opens its kind. Other code asks for a capability, except where a
 * load is sized for `LOCAL`.
 */

import { UsageError } from '../../base/usage-error.ts';
import type { LedgerPreset } from '../../cases/index.ts';
import { BACKFILL_UNDER_FAULT, TWO_JOBS } from '../../cases/shared/schema-changes/index.ts';
import type { TxnStyle } from '../../cases/shared/styles/index.ts';
import type { ProfileName } from '../../cluster/shared/profiles.ts';
import { SCHEMA_CHANGES, SIMULATED_CHANGES } from '../../nemesis/fault-kinds.ts';
import { type FaultPlan, makePlan, type PlanRequest } from '../../nemesis/plan.ts';
import { planWithAllTurns } from '../../nemesis/short-turns.ts';
import { nodesOfKind, type Topology } from '../../nemesis/targets.ts';
import { SIMULATED_TIDB } from '../../reports/target-wording.ts';
import { type Address, type ClusterAddress, parseAddress, parseClusterAddress } from './address.ts';
import { simulatedStyles } from './dimensions.ts';
import {
  CLUSTER_SETTINGS,
  EVIDENCE_SETTINGS,
  NODE_COUNTS,
  SIZED_FOR_SIMULATION,
  TARGET_SETTINGS,
} from './setting-groups.ts';
import { SETTINGS, type SettingName, type Settings } from './settings.ts';
import { DEFAULT_PROFILE, simulatedProfile } from './tidb-version.ts';

/** At this scale the default quota is 64 KiB. Under half of that, every transfer is cancelled. */
export const SMALLEST_LEDGER_SCALE = 16_384;

interface VersionOptions {
  readonly profile: ProfileName;
  readonly tidbVersion?: string;
}

/** `--run-time`, `--stop-at` and `--for`. */
interface RunLimits {
  readonly runTimeUs: number;
  readonly stopAtUs?: number;
  readonly wallLimitMs?: number | undefined;
}

interface TargetCapabilities {
  /**
   * A simulation runs on virtual time, and shows the state of every node. A seed gives one trace,
   * so a run can be replayed, retraced and shrunk. Real servers show logs, files and status ports.
   */
  readonly isSimulated: boolean;
  /** Where its nodes are defined. An address has none that a fault could be aimed at. */
  readonly topology: 'flags' | 'file' | 'api' | 'none';
  /**
   * `internal`: also inside its code, and timed by its events. `external`: on its processes and
   * through its APIs. `on request`: the same, but never by default, because others may use it.
   */
  readonly faults: 'internal' | 'external' | 'on request' | 'none';
  readonly refusedSettings: readonly SettingName[];
  /** The settings that a run saves to reach it again. */
  readonly savedSettings: readonly (typeof TARGET_SETTINGS)[number][];
  /** It takes these neither from the file of another target, nor from a soak's generator. */
  readonly ownSizes: readonly SettingName[];
  /** Whether it exists only for the run. A servers file is not, until `realTarget` has read it. */
  readonly isDisposable: boolean;
  /**
   * The default, except for a ledger on Wavetank's own cluster. A scale model tests nothing unless
   * the memory quota is scaled with it, and other cases are paced only to save simulated events.
   */
  readonly preset: LedgerPreset;
  /** Wavetank's peak memory for a row of the ledger. Real rows are only in the checker. */
  readonly rowBytes: number;
  /** N of the smallest scale 1/N at which a transfer fits the default quota. */
  readonly smallestScale: number;
  /** What results call it until its version is known. */
  readonly product: string;
  /** What no run on it checks, as a sentence of its report. */
  readonly notChecked: string;
  /** `--tidb-version` selects the simulated behaviour, or else the binaries. */
  readonly versionOption: keyof VersionOptions;
  versionOf(given: string | undefined): VersionOptions;
  /** The styles that a run gets. Real servers are asked once they are open. */
  stylesOf(given: readonly TxnStyle[], profile: ProfileName): readonly TxnStyle[];
  /** The schema changes that its runs can make, by the names under which they are counted. */
  readonly schemaChanges: readonly string[];
  planOf(request: PlanRequest): FaultPlan;
  /** The limits that a run gets for those that its flags ask for. */
  limitsOf(asked: RunLimits): RunLimits;
}

type Place =
  | { readonly kind: 'simulation' }
  | { readonly kind: 'local' }
  | { readonly kind: 'address'; readonly address: Address }
  | { readonly kind: 'kubernetes'; readonly cluster: ClusterAddress }
  | { readonly kind: 'file'; readonly path: string };

export interface RunTarget extends TargetCapabilities {
  /** As on the command line. */
  readonly name: string;
  readonly place: Place;
}

const SIMULATION: RunTarget = {
  name: 'sim',
  place: { kind: 'simulation' },
  isSimulated: true,
  topology: 'flags',
  faults: 'internal',
  refusedSettings: [...EVIDENCE_SETTINGS, 'tidbSwitches'],
  savedSettings: [],
  ownSizes: [],
  isDisposable: true,
  preset: 'oom',
  rowBytes: 400,
  smallestScale: SMALLEST_LEDGER_SCALE,
  product: SIMULATED_TIDB,
  notChecked: 'Logs: panics are detected at the recover sites; the logs are not scanned.',
  versionOption: 'profile',
  versionOf: (given) => ({ profile: simulatedProfile(given) }),
  stylesOf: simulatedStyles,
  schemaChanges: SIMULATED_CHANGES,
  planOf: makePlan,
  limitsOf: (asked) => asked,
};

const REAL: Omit<TargetCapabilities, 'topology' | 'faults'> = {
  isSimulated: false,
  refusedSettings: CLUSTER_SETTINGS,
  savedSettings: TARGET_SETTINGS,
  ownSizes: SIZED_FOR_SIMULATION,
  isDisposable: false,
  preset: 'hot',
  rowBytes: 150,
  smallestScale: Number.POSITIVE_INFINITY,
  product: 'real servers',
  notChecked:
    'Server internals: real servers have no trace, and their Raft, PD and transaction invariants ' +
    'and memory trackers are not checked.',
  versionOption: 'tidbVersion',
  versionOf: (given) => ({ profile: DEFAULT_PROFILE, ...(given && { tidbVersion: given }) }),
  stylesOf: (given) => given,
  schemaChanges: [...SCHEMA_CHANGES, TWO_JOBS, BACKFILL_UNDER_FAULT],
  planOf: planWithAllTurns,
  // They run on the wall clock, and their faults are validated before the run.
  limitsOf: ({ runTimeUs, stopAtUs = runTimeUs, wallLimitMs = Number.POSITIVE_INFINITY }) => ({
    runTimeUs: Math.min(runTimeUs, stopAtUs, Math.round(wallLimitMs * 1000)),
  }),
};

export const LOCAL: RunTarget = {
  ...REAL,
  name: 'local',
  place: { kind: 'local' },
  topology: 'flags',
  faults: 'external',
  refusedSettings: ['bugs', 'passwordFile', ...EVIDENCE_SETTINGS],
  isDisposable: true,
};

const FILE_PREFIX = 'processes:';

/** The target of settings or options. Throws a `UsageError` for an invalid address. */
export function targetOf(subject: { readonly target?: string | undefined }): RunTarget {
  const { target: name = SIMULATION.name } = subject;
  if (name === SIMULATION.name) return SIMULATION;
  if (name === LOCAL.name) return LOCAL;
  if (name.startsWith(FILE_PREFIX)) {
    // These describe the file's servers, or `assertCounts` refuses them.
    const refusedSettings = CLUSTER_SETTINGS.filter(
      (each) => !NODE_COUNTS.some((one) => one === each),
    );
    const place: Place = { kind: 'file', path: name.slice(FILE_PREFIX.length) };
    return { ...REAL, name, place, topology: 'file', faults: 'external', refusedSettings };
  }
  if (name.startsWith('kubernetes:')) {
    const place: Place = { kind: 'kubernetes', cluster: parseClusterAddress(name) };
    return { ...REAL, name, place, topology: 'api', faults: 'on request' };
  }
  const place: Place = { kind: 'address', address: parseAddress(name) };
  return { ...REAL, name, place, topology: 'none', faults: 'none' };
}

/** The name of a target that is valid in any folder. */
export function absoluteName(
  { name, place }: RunTarget,
  resolve: (path: string) => string,
): string {
  return place.kind === 'file' ? FILE_PREFIX + resolve(place.path) : name;
}

/** Throws a `UsageError` for a setting that the target would ignore. */
export function rejectUnsupported(target: RunTarget, settings: Settings): void {
  const name = target.refusedSettings.find((each) => settings[each] !== undefined);
  if (name === undefined) return;
  throw new UsageError(`--${SETTINGS[name].flag} works only with ${whereAccepted(name, target)}`);
}

function whereAccepted(name: SettingName, target: RunTarget): string {
  if (name === 'tidbSwitches') return '--target=local';
  if (target === SIMULATION) return '--target';
  if (name === 'bugs') return 'the simulated cluster: leave out this flag or --target';
  if (target === LOCAL) return 'existing servers: leave it out';
  return 'the simulated cluster and --target=local: leave out this flag or --target';
}

/** Throws a `UsageError` if a flag asks for another number of nodes than the target has. */
export function assertCounts(given: Settings, topology: Topology | undefined): void {
  for (const kind of NODE_COUNTS) {
    const [wanted, found] = [given[kind], topology && nodesOfKind(topology, kind).length];
    if (wanted === undefined || found === undefined || wanted === found) continue;
    throw new UsageError(
      `--${SETTINGS[kind].flag}=${wanted}: the target has ${found}: leave out this flag, or change the servers`,
    );
  }
}

/** The flags of a command without a run, as options for its servers. Throws a `UsageError`. */
export function serverOptionsOf(
  given: Settings,
): Omit<Settings, 'profile'> & { readonly tidbVersion?: string } {
  rejectUnsupported(targetOf(given), given);
  const { profile, ...rest } = given;
  return { ...rest, ...(profile && { tidbVersion: profile }) };
}
