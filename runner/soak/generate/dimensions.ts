/** Draws the transaction styles, the table, TiDB's switches and the schema changes of a seed. */

import { hasFeature } from '../../../base/releases.ts';
import { capabilitiesOf } from '../../../cases/index.ts';
import type { TxnStyle } from '../../../cases/shared/styles/index.ts';
import { TABLE_FEATURES } from '../../../cases/shared/workload-table.ts';
import { SCHEMA_NEMESIS } from '../../../nemesis/schema-changes.ts';
import { hasDimensions, type TidbSwitch } from '../../settings/dimensions.ts';
import { type Settings, setAmong } from '../../settings/settings.ts';
import { targetOf } from '../../settings/target.ts';
import { simulatedProfile } from '../../settings/tidb-version.ts';
import { LONG_RUN_US } from '../long-runs.ts';
import type { Swarm } from '../swarm.ts';
import {
  avoidsCorruption,
  avoidsStalePlans,
  NO_PREPARED_CACHE,
  requestsSchemaChanges,
} from './avoided-defects.ts';
import { dimensionsOfSeed, type HasDimension } from './dimension-turns.ts';
import { type Generated, withPins } from './draws.ts';
import { REGION_SHUFFLE } from './faults.ts';
import { mayCancelOn } from './memory.ts';

/** Adds them to the other settings of a seed. */
export function withDimensions(
  seed: string,
  name: string,
  settings: Settings,
  swarm: Swarm,
): Settings {
  const { pins, product = 'TiDB' } = swarm;
  const { runTimeUs = 0, profile, nemeses = [], readLock } = settings;
  // A long ledger is the model of issue 32624, which needs tipocket's table and transfers.
  // With `rows`, another table would change the answer to the user's question.
  const isModel =
    capabilitiesOf(name).verifiesTransfers && (runTimeUs > LONG_RUN_US || pins.rows !== undefined);
  if (!hasDimensions(name)) {
    // A soak of all cases may have it pinned.
    const others = nemeses.filter((each) => each !== SCHEMA_NEMESIS.name);
    return others.length < nemeses.length ? { ...settings, nemeses: others } : settings;
  }
  const has = dimensionsOfSeed(seed, swarm);
  if (product !== 'TiDB' || isModel || has === undefined) return settings;
  const some = <T extends string>(all: readonly T[]): T[] | undefined => {
    const drawn = all.filter(has);
    return drawn.length > 0 ? drawn : undefined;
  };

  const isCautious = avoidsCorruption(swarm);
  // Pinned styles stay, so then the schema changes give way.
  const drawsChanges =
    mayChangeSchema(swarm) && has(SCHEMA_NEMESIS.name) && !(isCautious && pins.txnStyles);
  const allowsUpsert = !(isCautious && (drawsChanges || requestsSchemaChanges(pins, swarm)));
  const styles = possibleStyles(swarm, profile).filter((each) => allowsUpsert || each !== 'upsert');
  const generated: Generated = {
    ...settings,
    txnStyles: some(styles),
    tableFeatures: some(TABLE_FEATURES),
    tidbSwitches: drawSwitches(
      seed,
      swarm,
      has,
      drawsChanges || requestsSchemaChanges(pins, swarm),
    ),
    primaryKey: has('clustered') ? 'clustered' : 'nonclustered',
    // A simulated ledger has drawn its key with the size of its table.
    ...(targetOf(pins).isSimulated && setAmong(['primaryKey'], settings)),
    // Without locking reads, a pessimistic transaction may lose an update.
    ...(has('mixed') && readLock !== 'none' && { txnMode: 'mixed' }),
    ...(drawsChanges && withSchemaChanges(settings, swarm)),
  };
  return withPins(generated, pins);
}

function withSchemaChanges({ nemeses = [] }: Settings, swarm: Swarm): Generated {
  if (targetOf(swarm.pins).place.kind !== 'local')
    return { nemeses: [...nemeses, SCHEMA_NEMESIS.name] };
  // A real job waits out every outage, and would never end beside those of the other nemeses.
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
export function possibleStyles(swarm: Swarm, profile: string | undefined): TxnStyle[] {
  const { isSimulated, soak } = targetOf(swarm.pins);
  const version = isSimulated ? simulatedProfile(profile) : swarm.version;
  const mayCancel = mayCancelOn(version, swarm.pins);
  return soak.styles(version).filter((style) => mayCancel || style !== 'quota-cancel');
}

export function possibleSwitches(swarm: Swarm): TidbSwitch[] {
  return targetOf(swarm.pins).soak.switches.filter((name) => hasFeature(swarm.version, name));
}

/**
 * A backfill by ingestion (i), distributed (d) or in transactions (t), by the seed's remainder.
 * Each block has all three, and so have any three consecutive seeds with schema changes.
 */
const BACKFILLS = 'itididtidtdt';

function drawSwitches(
  seed: string,
  swarm: Swarm,
  has: HasDimension,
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
