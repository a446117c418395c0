import { TABLE_FEATURES } from '../../../cases/shared/workload-table.ts';
import { NameCounts } from '../../../checker/counters.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import { schemaDimensions } from '../../report/compose-dimensions.ts';
import { splitList } from '../../settings/settings.ts';
import { targetOf } from '../../settings/target.ts';
import type { SeedResult } from '../folder/seed-result.ts';
import type { SoakPlan } from '../folder/soak-record.ts';
import {
  avoidsCorruption,
  avoidsMissedDuplicates,
  avoidsStalePlans,
  DEFERRED_CHECK_LEFT_OUT,
  NO_PREPARED_CACHE,
  PLAN_CACHE_LEFT_OUT,
  requestsSchemaChanges,
  UPSERT_LEFT_OUT,
} from '../generate/avoided-defects.ts';
import { mayChangeSchema, possibleStyles, possibleSwitches } from '../generate/dimensions.ts';

export function dimensionsOfRun({ dimensions }: RunSummary): Pick<SeedResult, 'dimensions'> {
  if (dimensions === undefined) return {};
  return {
    dimensions: Object.keys(dimensions)
      .filter((name) => dimensions[name] !== 0)
      .join(),
  };
}

/** Counts the seeds with each dimension. */
export class DimensionTotals {
  /** Seeds that recorded their dimensions. */
  seeds = 0;
  hasUpsertWithColumnChange = false;
  readonly counts = new NameCounts();

  add({ dimensions }: Pick<SeedResult, 'dimensions'>): void {
    if (dimensions === undefined) return;
    this.seeds++;
    for (const name of splitList(dimensions)) this.counts.add(name);
    this.hasUpsertWithColumnChange ||=
      dimensions.includes('upsert') && dimensions.includes('-column');
  }
}

/** The number of seeds with each dimension that the soak may draw; undefined if none had any. */
export function dimensionsOfSoak(
  { swarm }: SoakPlan,
  drawn: DimensionTotals,
): Record<string, number> | undefined {
  if (drawn.seeds === 0) return undefined;
  const { pins } = swarm;
  const possible = [
    ...(pins.txnStyles ?? possibleStyles(swarm, pins.profile)),
    ...(pins.txnMode ? [] : ['mixed']),
    ...(pins.primaryKey ? [] : ['clustered', 'nonclustered']),
    ...(pins.tableFeatures ?? TABLE_FEATURES),
    ...(pins.tidbSwitches ??
      possibleSwitches(swarm).flatMap((name) => [`${name}=on`, `${name}=off`])),
    ...(mayChangeSchema(swarm) ? schemaDimensions(targetOf(pins)) : []),
  ];
  return { ...Object.fromEntries(possible.map((name) => [name, 0])), ...drawn.counts.toRecord() };
}

/** The combinations that a soak has avoided on purpose; undefined if there is none. */
export function leftOutOfSoak(
  { swarm }: SoakPlan,
  drawn: DimensionTotals,
  exercised: ReadonlySet<string>,
): string | undefined {
  // A resumed soak may have had it in its first seeds.
  const hasRun = drawn.hasUpsertWithColumnChange;
  const isPossible =
    drawn.seeds > 0 && (mayChangeSchema(swarm) || requestsSchemaChanges(swarm.pins, swarm));
  const hadNoCache = drawn.counts.of(NO_PREPARED_CACHE) > 0;
  const hadConflicts = exercised.has('generated-sql.conflicts');
  const leftOut = [
    ...(isPossible && avoidsCorruption(swarm) && !hasRun ? [UPSERT_LEFT_OUT] : []),
    ...(hadNoCache && avoidsStalePlans(swarm) ? [PLAN_CACHE_LEFT_OUT] : []),
    ...(hadConflicts && avoidsMissedDuplicates(swarm) ? [DEFERRED_CHECK_LEFT_OUT] : []),
  ];
  return leftOut.join('; ') || undefined;
}
