/** Draws the transaction styles, the table, TiDB's switches and the schema changes of a seed. */

import { hasFeature } from '../../../base/releases.ts';
import { capabilitiesOf } from '../../../cases/index.ts';
import { TXN_STYLES, type TxnStyle } from '../../../cases/shared/styles/index.ts';
import { TABLE_FEATURES } from '../../../cases/shared/workload-table.ts';
import { SCHEMA_NEMESIS } from '../../../nemesis/schema-changes.ts';
import {
  hasDimensions,
  simulatedStyles,
  styleProblem,
  TIDB_SWITCHES,
  type TidbSwitch,
} from '../../settings/dimensions.ts';
import type { Settings } from '../../settings/settings.ts';
import { LOCAL, targetOf } from '../../settings/target.ts';
import { simulatedProfile } from '../../settings/tidb-version.ts';
import { recordsVersion } from '../../store/upgrade/soak.ts';
import { LONG_RUN_US } from '../long-runs.ts';
import type { Swarm } from '../swarm.ts';
import {
  avoidsCorruption,
  avoidsStalePlans,
  changesSchema,
  NO_PREPARED_CACHE,
} from './avoided-defects.ts';
import { type Generated, streamsOf, withPins } from './draws.ts';
import { REGION_SHUFFLE } from './faults.ts';
import { pinsBreaches } from './memory.ts';

/** On real servers, each dimension is in two of any block of so many seeds. */
const BLOCK = 3n;

/** Adds them to the other settings of a seed. */
export function withDimensions(
  seed: string,
  name: string,
  settings: Settings,
  swarm: Swarm,
): Settings {
  const { pins, product = 'TiDB' } = swarm;
  const { isSimulated } = targetOf(pins);
  const { runTimeUs = 0, profile, nemeses = [], readLock } = settings;
  // A long ledger is the model of issue 32624, which needs tipocket's table and transfers.
  const isModel = capabilitiesOf(name).verifiesTransfers && runTimeUs > LONG_RUN_US;
  if (!hasDimensions(name)) {
    // A soak of all cases may have it pinned.
    const others = nemeses.filter((each) => each !== SCHEMA_NEMESIS.name);
    return others.length < nemeses.length ? { ...settings, nemeses: others } : settings;
  }
  // Such a soak has not recorded the version of its servers.
  const isUndated = !isSimulated && !recordsVersion(swarm);
  if (product !== 'TiDB' || isModel || isUndated) return settings;
  const has = isSimulated ? byChance(seed) : byTurns(seed);
  const some = <T extends string>(all: readonly T[]): T[] | undefined => {
    const drawn = all.filter(has);
    return drawn.length > 0 ? drawn : undefined;
  };

  const isCautious = avoidsCorruption(swarm);
  // Pinned styles stay, so then the schema changes give way.
  const drawsChanges =
    mayChangeSchema(swarm) && has(SCHEMA_NEMESIS.name) && !(isCautious && pins.txnStyles);
  const allowsUpsert = !(isCautious && (drawsChanges || changesSchema(pins, swarm)));
  const styles = possibleStyles(swarm, profile).filter((each) => allowsUpsert || each !== 'upsert');
  // A simulated ledger has drawn its key with the size of its table.
  const keepsKey = isSimulated && settings.primaryKey !== undefined;
  const generated: Generated = {
    ...settings,
    txnStyles: some(styles),
    tableFeatures: some(TABLE_FEATURES),
    tidbSwitches: drawSwitches(seed, swarm, has, drawsChanges || changesSchema(pins, swarm)),
    ...(!keepsKey && { primaryKey: has('clustered') ? 'clustered' : 'nonclustered' }),
    // Without locking reads, a pessimistic transaction may lose an update.
    ...(has('mixed') && readLock !== 'none' && { txnMode: 'mixed' }),
    ...(drawsChanges && withSchemaChanges(settings, swarm)),
  };
  return withPins(generated, pins);
}

/**
 * A real job waits out every outage, and would never end beside those of the other nemeses. So a
 * local seed has only the outages of this one.
 */
function withSchemaChanges({ nemeses = [] }: Settings, swarm: Swarm): Generated {
  if (targetOf(swarm.pins) !== LOCAL) return { nemeses: [...nemeses, SCHEMA_NEMESIS.name] };
  return {
    nemeses: [...swarm.nemeses.filter((name) => name === REGION_SHUFFLE), SCHEMA_NEMESIS.name],
    excludedNemeses: undefined,
  };
}

/** On other servers it needs privileges that the account may lack, so it must be named. */
export function mayChangeSchema({ pins, nemeses, faults }: Swarm): boolean {
  const possible = pins.nemeses ?? (targetOf(pins).isDisposable ? nemeses : []);
  return faults === undefined && possible.includes(SCHEMA_NEMESIS.name);
}

/** @param profile the version of a simulated seed */
export function possibleStyles({ pins, version }: Swarm, profile: string | undefined): TxnStyle[] {
  const simulated = targetOf(pins).isSimulated ? simulatedProfile(profile) : undefined;
  // The simulation audits every read of its stores, so further ones would only cost time.
  const styles: readonly TxnStyle[] = simulated
    ? simulatedStyles(TXN_STYLES, simulated).filter((style) => style !== 'further-reads')
    : TXN_STYLES.filter((style) => !styleProblem(style, version));
  const mayCancel = hasFeature(simulated ?? version, 'typed cancellation') || !pinsBreaches(pins);
  return styles.filter((style) => mayCancel || style !== 'quota-cancel');
}

export function possibleSwitches({ pins, version }: Swarm): TidbSwitch[] {
  // Statements that are not prepared already run without that cache.
  const drawn = TIDB_SWITCHES.filter((name) => name !== 'tidb_enable_prepared_plan_cache');
  return targetOf(pins) === LOCAL ? drawn.filter((name) => hasFeature(version, name)) : [];
}

type Draw = (dimension: string) => boolean;

/**
 * A backfill by ingestion (i), distributed (d) or in transactions (t), by the seed's remainder.
 * Each block has all three, and so have any three consecutive seeds with schema changes.
 */
const BACKFILLS = 'itididtidtdt';

function drawSwitches(
  seed: string,
  swarm: Swarm,
  has: Draw,
  hasChanges: boolean,
): string[] | undefined {
  const backfill = BACKFILLS[Number(BigInt(seed) % BigInt(BACKFILLS.length))];
  const isCautious = avoidsStalePlans(swarm);
  // The lock matters only beside schema changes, so the other seeds keep their caches instead.
  const hasLock =
    has('tidb_enable_metadata_lock') || (isCautious && !hasChanges && mayChangeSchema(swarm));
  const mayCache = hasLock || !isCautious;
  const decided: Partial<Record<TidbSwitch, boolean>> = {
    tidb_ddl_enable_fast_reorg: backfill !== 't',
    tidb_enable_dist_task: backfill === 'd',
    tidb_enable_metadata_lock: hasLock,
    ...(!mayCache && { tidb_enable_non_prepared_plan_cache: false }),
  };
  const switches = possibleSwitches(swarm).map(
    (name) => `${name}=${(decided[name] ?? has(name)) ? 'on' : 'off'}`,
  );
  if (!mayCache && switches.length > 0) switches.push(NO_PREPARED_CACHE);
  return switches.length > 0 ? switches : undefined;
}

/** Half of the simulated seeds keep the plain statements, which cost less. */
function byChance(seed: string): Draw {
  const stream = streamsOf(seed);
  const isVaried = stream('dimensions').chance(1, 2);
  return (dimension) => isVaried && stream(`dimension/${dimension}`).chance(1, 3);
}

/** Real seeds are few, so chance must not leave a dimension, or its absence, out for long. */
function byTurns(seed: string): Draw {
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
