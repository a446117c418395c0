/** How the seeds of a soak avoid the defects that their target lists, and what it says of that. */

import type { AvoidedDefect } from '../../../cases/shared/target-context.ts';
import { isSpan, type PlanStep } from '../../../nemesis/plan/nemesis-span.ts';
import { SCHEMA_NEMESIS } from '../../../nemesis/schema-changes.ts';
import type { Settings } from '../../settings/settings.ts';
import { defectsToAvoid, targetOf } from '../../settings/target.ts';
import type { Swarm } from '../swarm.ts';

export const UPSERT_LEFT_OUT =
  'upsert beside schema changes, which corrupts rows by a known defect of this TiDB';

export const PLAN_CACHE_LEFT_OUT =
  'cached plans without the metadata lock, which miss writes by a known defect of this TiDB';

export const DEFERRED_CHECK_LEFT_OUT =
  'deferred uniqueness checks of locked keys, which miss duplicates by a known defect of this TiDB';

export const NO_PREPARED_CACHE = 'tidb_enable_prepared_plan_cache=off';

function avoids({ pins, version }: Swarm, defect: AvoidedDefect): boolean {
  return defectsToAvoid(targetOf(pins), version, pins).includes(defect);
}

/** Whoever has set the switches gets them. */
export function avoidsStalePlans(swarm: Swarm): boolean {
  return swarm.pins.tidbSwitches === undefined && avoids(swarm, 'stale plan');
}

/** The clients of `generated-sql` do that themselves. */
export function avoidsMissedDuplicates(swarm: Swarm): boolean {
  return swarm.product === 'TiDB' && avoids(swarm, 'missed duplicate');
}

/** Whoever has asked for both upserts and schema changes gets them. */
export function avoidsCorruption(swarm: Swarm): boolean {
  const { pins } = swarm;
  return (
    avoids(swarm, 'corrupting upsert') &&
    (pins.txnStyles === undefined ||
      (pins.txnStyles.includes('upsert') && !requestsSchemaChanges(pins, swarm)))
  );
}

export function requestsSchemaChanges({ nemeses = [] }: Settings, { faults = [] }: Swarm): boolean {
  const changesSchema = (step: PlanStep): boolean =>
    isSpan(step) ? step.nemesis === SCHEMA_NEMESIS.name : step.fault === 'schema_change';
  return nemeses.includes(SCHEMA_NEMESIS.name) || faults.some(changesSchema);
}
