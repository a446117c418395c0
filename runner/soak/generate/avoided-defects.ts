/**
 * Corrupt rows fail whichever check meets them next, so no list can excuse them afterwards. A soak
 * that expects the known defects of TiDB avoids those that corrupt rows instead.
 */
import { CORRUPTING_UPSERT } from '../../../checker/contract/tidb-defects.ts';
import { SCHEMA_NEMESIS } from '../../../nemesis/schema-changes.ts';
import type { Settings } from '../../settings/settings.ts';
import type { Swarm } from '../swarm.ts';
import { drawsOf } from './target-draws.ts';

export const UPSERT_LEFT_OUT =
  'upsert beside schema changes, which corrupts rows by a known defect of this TiDB';

export const PLAN_CACHE_LEFT_OUT =
  'cached plans without the metadata lock, which miss writes by a known defect of this TiDB';

export const DEFERRED_CHECK_LEFT_OUT =
  'deferred uniqueness checks of locked keys, which miss duplicates by a known defect of this TiDB';

export const NO_PREPARED_CACHE = 'tidb_enable_prepared_plan_cache=off';

/** TiDB issue 64351. Whoever has set the switches gets them. */
export function avoidsStalePlans(swarm: Swarm): boolean {
  return swarm.pins.tidbSwitches === undefined && drawsOf(swarm).avoids(swarm, { since: 'v8.3.0' });
}

/** The clients of `generated-sql` do that themselves. */
export function avoidsMissedDuplicates(swarm: Swarm): boolean {
  return swarm.product === 'TiDB' && drawsOf(swarm).avoids(swarm, { since: 'v6.3.0' });
}

/** Whoever has asked for both upserts and schema changes gets them. */
export function avoidsCorruption(swarm: Swarm): boolean {
  const { pins } = swarm;
  return (
    drawsOf(swarm).avoids(swarm, CORRUPTING_UPSERT) &&
    (pins.txnStyles === undefined ||
      (pins.txnStyles.includes('upsert') && !requestsSchemaChanges(pins, swarm)))
  );
}

export function requestsSchemaChanges({ nemeses = [] }: Settings, { faults = [] }: Swarm): boolean {
  return (
    nemeses.includes(SCHEMA_NEMESIS.name) || faults.some(({ fault }) => fault === 'schema_change')
  );
}
