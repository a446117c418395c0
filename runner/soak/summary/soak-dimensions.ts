import { TABLE_FEATURES } from '../../../cases/shared/workload-table.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import { schemaDimensions } from '../../report/compose-dimensions.ts';
import { splitList } from '../../settings/settings.ts';
import { targetOf } from '../../settings/target.ts';
import type { SeedResult } from '../folder/results-log.ts';
import type { SoakPlan } from '../folder/soak-folder.ts';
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

/** The number of seeds with each dimension that the soak may draw; undefined if none had any. */
export function dimensionsOfSoak(
  { swarm }: SoakPlan,
  results: readonly Pick<SeedResult, 'dimensions'>[],
): Record<string, number> | undefined {
  if (!results.some(({ dimensions }) => dimensions !== undefined)) return undefined;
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
  const counts: Record<string, number> = Object.fromEntries(possible.map((name) => [name, 0]));
  for (const { dimensions = '' } of results)
    for (const name of splitList(dimensions)) counts[name] = (counts[name] ?? 0) + 1;
  return counts;
}

/** The combinations that a soak has avoided on purpose; undefined if there is none. */
export function leftOutOfSoak(
  { swarm }: SoakPlan,
  results: readonly Pick<SeedResult, 'dimensions' | 'exercised'>[],
): string | undefined {
  const drawn = results.flatMap(({ dimensions }) => dimensions ?? []);
  // A resumed soak may have had it in its first seeds.
  const hasRun = drawn.some((names) => names.includes('upsert') && names.includes('-column'));
  const isPossible =
    drawn.length > 0 && (mayChangeSchema(swarm) || requestsSchemaChanges(swarm.pins, swarm));
  const hadNoCache = drawn.some((names) => names.includes(NO_PREPARED_CACHE));
  const hadConflicts = results.some(({ exercised }) =>
    exercised?.includes('generated-sql.conflicts'),
  );
  const leftOut = [
    ...(isPossible && avoidsCorruption(swarm) && !hasRun ? [UPSERT_LEFT_OUT] : []),
    ...(hadNoCache && avoidsStalePlans(swarm) ? [PLAN_CACHE_LEFT_OUT] : []),
    ...(hadConflicts && avoidsMissedDuplicates(swarm) ? [DEFERRED_CHECK_LEFT_OUT] : []),
  ];
  return leftOut.join('; ') || undefined;
}
