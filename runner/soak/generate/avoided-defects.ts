/**
 * Corrupt rows fail whichever check meets them next, so no list can excuse them afterwards. A soak
 * that expects the known defects of TiDB avoids those that corrupt rows instead.
 */
import { type AffectedReleases, isAffected } from '../../../base/releases.ts';
import { KNOWN_DEFECTS } from '../../../checker/contract/finding.ts';
import { CORRUPTING_UPSERT } from '../../../checker/contract/tidb-defects.ts';
import { SCHEMA_NEMESIS } from '../../../nemesis/schema-changes.ts';
import type { Settings } from '../../settings/settings.ts';
import { targetOf } from '../../settings/target.ts';
import type { Swarm } from '../swarm.ts';

export const UPSERT_LEFT_OUT =
  'upsert beside schema changes, which corrupts rows by a known defect of this TiDB';

export const PLAN_CACHE_LEFT_OUT =
  'cached plans without the metadata lock, which miss writes by a known defect of this TiDB';

export const DEFERRED_CHECK_LEFT_OUT =
  'deferred uniqueness checks of locked keys, which miss duplicates by a known defect of this TiDB';

export const NO_PREPARED_CACHE = 'tidb_enable_prepared_plan_cache=off';

function avoids({ pins, version }: Swarm, defect: AffectedReleases): boolean {
  return (
    !targetOf(pins).isSimulated &&
    pins.expectedFindings?.includes(KNOWN_DEFECTS) === true &&
    isAffected(version, defect)
  );
}

/** TiDB issue 64351. Whoever has set the switches gets them. */
export function avoidsStalePlans(swarm: Swarm): boolean {
  return swarm.pins.tidbSwitches === undefined && avoids(swarm, { since: 'v8.3.0' });
}

/** The clients of `generated-sql` do that themselves. */
export function avoidsMissedDuplicates(swarm: Swarm): boolean {
  return swarm.product === 'TiDB' && avoids(swarm, { since: 'v6.3.0' });
}

/** Whoever has asked for both upserts and schema changes gets them. */
export function avoidsCorruption(swarm: Swarm): boolean {
  const { pins } = swarm;
  return (
    avoids(swarm, CORRUPTING_UPSERT) &&
    (pins.txnStyles === undefined ||
      (pins.txnStyles.includes('upsert') && !requestsSchemaChanges(pins, swarm)))
  );
}

export function requestsSchemaChanges({ nemeses = [] }: Settings, { faults = [] }: Swarm): boolean {
  return (
    nemeses.includes(SCHEMA_NEMESIS.name) || faults.some(({ fault }) => fault === 'schema_change')
  );
}
