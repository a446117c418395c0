/**
 * What a run is aimed at. `simulated-target.ts` and `servers-target.ts` each supply one
 * `RunTarget`, and only `targetOf` chooses between them.
 *
 * A field is a fact that every target has to state. Where a step exists only with a trace, or only
 * on the wall clock, its code asks `isSimulated` instead.
 */

import { UsageError } from '../../base/usage-error.ts';
import type { LedgerPreset } from '../../cases/index.ts';
import type { TxnStyle } from '../../cases/shared/styles/index.ts';
import type { AvoidedDefect, TargetContext } from '../../cases/shared/target-context.ts';
import type { ErrorGuarantees } from '../../checker/causes/fault-periods.ts';
import { KNOWN_DEFECTS } from '../../checker/contract/finding.ts';
import type { ProfileName } from '../../cluster/shared/profiles.ts';
import { nodesOfKind, type Topology } from '../../nemesis/faults/targets.ts';
import type { Address, ClusterAddress } from './address.ts';
import type { TidbSwitch } from './dimensions.ts';
import { FILE_PREFIX, serversNamed } from './servers-target.ts';
import { NODE_COUNTS } from './setting-groups.ts';
import { SETTINGS, type Settings } from './settings.ts';
import { SIMULATION } from './simulated-target.ts';

export interface RunTarget {
  /** As on the command line. */
  readonly name: string;
  readonly place: Place;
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
  /** Whether it exists only for the run. A servers file is not, until `realTarget` has read it. */
  readonly isDisposable: boolean;

  // The settings of a run.
  /**
   * The default, except for a ledger on Wavetank's own cluster. A scale model tests nothing unless
   * the memory quota is scaled with it, and other cases are paced only to save simulated events.
   */
  readonly preset: LedgerPreset;
  /** Wavetank's peak memory for a row of the ledger. Real rows are only in the checker. */
  readonly rowBytes: number;
  /** N of the smallest scale 1/N at which a transfer fits the default quota. */
  readonly smallestScale: number;
  /** `--tidb-version` selects the simulated behaviour, or else the binaries. */
  readonly versionOption: keyof VersionOptions;
  versionOf(given: string | undefined): VersionOptions;
  /** The styles that a run gets. Real servers are asked once they are open. */
  stylesOf(given: readonly TxnStyle[], profile: ProfileName): readonly TxnStyle[];

  // The faults, the clients and the checks of a run.
  /** The schema changes that its runs can make, by the names under which they are counted. */
  readonly schemaChanges: readonly string[];
  /** What it tells a case. Assembling a run adds what depends on the version. */
  readonly context: TargetContext;
  readonly guarantees: ErrorGuarantees;
  /** For each defect that its clients or its soaks can avoid, whether a version has it. */
  readonly avoidedDefects: Partial<Record<AvoidedDefect, (version: string | undefined) => boolean>>;

  // The report of a run.
  /** What results call it until its version is known. */
  readonly product: string;
  /** What no run on it checks, as a sentence. */
  readonly notChecked: string;

  readonly soak: {
    /** The wall time limit of a seed without `checksMs`, as a multiple of the longest run time. */
    readonly timeoutFactor: number;
    /** See `SoakRequest`. */
    readonly limits?: SeedLimits;
    /** The styles and the switches of TiDB from which a seed draws. */
    styles(version: string | undefined): TxnStyle[];
    readonly switches: readonly TidbSwitch[];
  };
}

export type ServerProduct = 'TiDB' | 'MariaDB' | 'MySQL';

export interface SeedLimits {
  readonly graceMs: number;
  readonly leastSeedMs: number;
  readonly checksMs?: number;
}

type Place =
  | { readonly kind: 'simulation' }
  | { readonly kind: 'local' }
  | { readonly kind: 'address'; readonly address: Address }
  | { readonly kind: 'kubernetes'; readonly cluster: ClusterAddress }
  | { readonly kind: 'file'; readonly path: string };

interface VersionOptions {
  readonly profile: ProfileName;
  readonly tidbVersion?: string;
}

/** The target of settings or options. Throws a `UsageError` for an invalid address. */
export function targetOf(subject: { readonly target?: string | undefined }): RunTarget {
  const { target: name = SIMULATION.name } = subject;
  return name === SIMULATION.name ? SIMULATION : serversNamed(name);
}

/**
 * Corrupt rows fail whichever check meets them next, so no list can excuse them afterwards. A run
 * or a soak that expects the known defects of TiDB, or has a base, avoids those that corrupt rows.
 */
export function defectsToAvoid(
  { avoidedDefects }: RunTarget,
  version: string | undefined,
  { expectedFindings = [], base }: Pick<Settings, 'expectedFindings' | 'base'>,
): AvoidedDefect[] {
  if (base === undefined && !expectedFindings.includes(KNOWN_DEFECTS)) return [];
  const defects = Object.keys(avoidedDefects) as AvoidedDefect[];
  return defects.filter((defect) => avoidedDefects[defect]?.(version));
}

/** The defects that a version lacks, whatever a run expects. */
export function absentDefects(
  { avoidedDefects }: RunTarget,
  version: string | undefined,
): AvoidedDefect[] {
  const defects = Object.keys(avoidedDefects) as AvoidedDefect[];
  return defects.filter((defect) => !avoidedDefects[defect]?.(version));
}

/** The name of a target that is valid in any folder. */
export function absoluteName(
  { name, place }: RunTarget,
  resolve: (path: string) => string,
): string {
  return place.kind === 'file' ? FILE_PREFIX + resolve(place.path) : name;
}

/** Throws a `UsageError` if a setting asks for another number of nodes than the target has. */
export function assertCounts(given: Settings, topology: Topology | undefined): void {
  for (const kind of NODE_COUNTS) {
    const [wanted, found] = [given[kind], topology && nodesOfKind(topology, kind).length];
    if (wanted === undefined || found === undefined || wanted === found) continue;
    throw new UsageError(
      `--${SETTINGS[kind].flag}=${wanted}: the target has ${found}: leave it out, or change the servers`,
    );
  }
}
