/** The draws of a seed that depend on its target. */

import { type AffectedReleases, isAffected } from '../../../base/releases.ts';
import type { CaseName } from '../../../cases/index.ts';
import { TXN_STYLES, type TxnStyle } from '../../../cases/shared/styles/index.ts';
import { KNOWN_DEFECTS } from '../../../checker/contract/finding.ts';
import { SCHEMA_NEMESIS } from '../../../nemesis/schema-changes.ts';
import {
  simulatedStyles,
  styleProblem,
  TIDB_SWITCHES,
  type TidbSwitch,
} from '../../settings/dimensions.ts';
import type { SettingName, Settings } from '../../settings/settings.ts';
import { LOCAL, targetOf } from '../../settings/target.ts';
import { DEFAULT_PROFILE, simulatedProfile } from '../../settings/tidb-version.ts';
import { recordsVersion } from '../../store/upgrade/soak.ts';
import type { Swarm } from '../swarm.ts';
import { type Generated, streamsOf } from './draws.ts';
import { REGION_SHUFFLE } from './faults.ts';
import { mayBreachOn } from './memory.ts';
import { generateMinorityOutage } from './minority-outage.ts';
import { generateRareSettings } from './rare-settings.ts';
import { caseOfSeed, localCaseOfSeed } from './rotation.ts';

/** Whether a seed has a dimension. */
export type HasDimension = (dimension: string) => boolean;

interface TargetDraws {
  /** The case of a seed in a soak of all cases. */
  caseOf(seed: string, pins: Settings): CaseName;
  /** Replaces the faults and the run time of some seeds. */
  outage?: typeof generateMinorityOutage;
  /** Replaces parts of a generated load. */
  load?: typeof generateRareSettings;
  /** Undefined if the seed is not varied. */
  dimensions(seed: string, swarm: Swarm): HasDimension | undefined;
  /** The settings of the load that no dimension replaces. */
  readonly kept: readonly SettingName[];
  readonly switches: readonly TidbSwitch[];
  /** Whether the seeds leave out what meets this known defect of TiDB. */
  avoids(swarm: Swarm, defect: AffectedReleases): boolean;
  version(swarm: Swarm, profile: string | undefined): string | undefined;
  styles(version: string | undefined): TxnStyle[];
  withSchemaChanges(settings: Settings, swarm: Swarm): Generated;
}

const ON_SERVERS: TargetDraws = {
  // The case `memory` needs TiDB and the user's consent.
  caseOf: (seed) => caseOfSeed(seed, false),
  dimensions: (seed, swarm) => (recordsVersion(swarm) ? byTurns(seed) : undefined),
  kept: [],
  switches: [],
  avoids: ({ pins, version }, defect) =>
    pins.expectedFindings?.includes(KNOWN_DEFECTS) === true && isAffected(version, defect),
  version: ({ version }) => version,
  styles: (version) => TXN_STYLES.filter((style) => !styleProblem(style, version)),
  withSchemaChanges: ({ nemeses = [] }) => ({ nemeses: [...nemeses, SCHEMA_NEMESIS.name] }),
};

const ON_LOCAL: TargetDraws = {
  ...ON_SERVERS,
  caseOf: localCaseOfSeed,
  // A local hour has a single seed of this case.
  load: (_stream, _load, { case: name }) => (name === 'generated-sql' ? { txnMode: 'mixed' } : {}),
  // Statements that are not prepared already run without that cache.
  switches: TIDB_SWITCHES.filter((name) => name !== 'tidb_enable_prepared_plan_cache'),
  // A real job waits out every outage, and would never end beside those of the other nemeses.
  withSchemaChanges: (_settings, { nemeses }) => ({
    nemeses: [...nemeses.filter((name) => name === REGION_SHUFFLE), SCHEMA_NEMESIS.name],
    excludedNemeses: undefined,
  }),
};

const ON_SIMULATION: TargetDraws = {
  // The case `memory` always exceeds quotas.
  caseOf: (seed, pins) => caseOfSeed(seed, mayBreachOn(simulatedProfile(pins.profile), pins)),
  outage: generateMinorityOutage,
  load: generateRareSettings,
  dimensions: byChance,
  // A ledger has drawn its key with the size of its table.
  kept: ['primaryKey'],
  switches: [],
  avoids: () => false,
  version: (_swarm, profile) => simulatedProfile(profile),
  // Every read of a store is audited, so further ones would only cost time.
  styles: (version = DEFAULT_PROFILE) =>
    simulatedStyles(TXN_STYLES, version).filter((style) => style !== 'further-reads'),
  withSchemaChanges: ON_SERVERS.withSchemaChanges,
};

export function drawsOf({ pins }: Swarm): TargetDraws {
  if (targetOf(pins).isSimulated) return ON_SIMULATION;
  return targetOf(pins) === LOCAL ? ON_LOCAL : ON_SERVERS;
}

/** Half of the simulated seeds keep the plain statements, which cost less. */
function byChance(seed: string): HasDimension {
  const stream = streamsOf(seed);
  const isVaried = stream('dimensions').chance(1, 2);
  return (dimension) => isVaried && stream(`dimension/${dimension}`).chance(1, 3);
}

/** On real servers, each dimension is in two of any block of so many seeds. */
const BLOCK = 3n;

/** Real seeds are few, so chance must not leave a dimension, or its absence, out for long. */
function byTurns(seed: string): HasDimension {
  // Blocks begin at seed 1.
  const position = BigInt(seed) + BLOCK - 1n;
  const stream = streamsOf(String(position / BLOCK));
  return (dimension) => {
    // The other half has the faults inside commits.
    if (dimension === SCHEMA_NEMESIS.name) return BigInt(seed) % 4n >= 2n;
    // Most transactions of a seed do not draw it anyway.
    if (dimension === 'further-reads') return true;
    const isItsTurn =
      stream(`dimension/${dimension}`).nextInt(Number(BLOCK)) === Number(position % BLOCK);
    // TiDB cannot widen a column of a partitioned table, so most tables have no partitions.
    return dimension === 'partitions' ? isItsTurn : !isItsTurn;
  };
}
