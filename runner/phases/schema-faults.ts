import { hasFeature, type ReleaseFeature } from '../../base/releases.ts';
import type { CaseContext } from '../../cases/shared/case.ts';
import {
  type RunningChange,
  SCRATCH_TABLES,
  SchemaChanger,
} from '../../cases/shared/schema-changes/index.ts';
import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import type { SCHEMA_CHANGES } from '../../nemesis/faults/fault-kinds.ts';
import { type ArmedFault, type NotNow, stringParameter } from '../../nemesis/inject/handler.ts';
import type { FaultSite } from '../../nemesis/inject/index.ts';
import { needsSchemaClient, onServers } from '../../nemesis/schema-changes.ts';
import type { PhasesInput } from './input-and-result.ts';

/** More would only queue at the DDL owner, and delay the end of the run. */
const MAX_CHANGES = 3;

/** Undefined for a run without schema changes. */
export function changerOf(
  { schemaChanges, case: { table }, reports, version }: PhasesInput,
  ctx: CaseContext,
  isHealing: () => boolean,
): SchemaChanger | undefined {
  if (schemaChanges === undefined || table === undefined) return undefined;
  const hasOutage = (): boolean => reports?.periods.hasOutage === true;
  const has = (feature: ReleaseFeature): boolean =>
    version.startsWith('TiDB') && hasFeature(version, feature);
  const changer = new SchemaChanger(ctx, table, { ...schemaChanges, has, hasOutage, isHealing });
  if (reports) reports.schemaChangesSince = (fromUs) => changer.changesSince(fromUs);
  return changer;
}

/** Adds the faults that need a SQL client to those of the cluster. */
export function withSchemaFaults(
  { faults: site, schemaChanges }: PhasesInput,
  changer: SchemaChanger | undefined,
): FaultSite {
  if (changer === undefined) return site;
  return {
    nowUs: () => site.nowUs(),
    at: (timeUs, action) => site.at(timeUs, action),
    settleUs: site.settleUs,
    watch: site.watch,
    hold: (work) => site.hold?.(work),
    disturbed: (isNow) => site.disturbed?.(isNow),
    arm(planned, label, key) {
      if (planned.fault === 'schema_change') return armChange(changer, planned);
      if (!needsSchemaClient(planned)) return site.arm(planned, label, key);
      const ownerToHit = changer.ownerToHit();
      const owner = ownerToHit === undefined ? undefined : schemaChanges?.nodeAt(ownerToHit);
      const [resolved] = owner === undefined ? [] : onServers(planned, owner);
      if (resolved === undefined)
        return 'the DDL owner was not known, or had not begun its backfill';
      return site.arm(resolved, label, key);
    },
  };
}

function mustWait(changer: SchemaChanger, name: string): boolean {
  if (name === SCRATCH_TABLES) return changer.scratchChange !== undefined;
  const running = [...changer.running.values()];
  // The reversal of a change of partitions assumes that they are as it has left them. It comes
  // last in a round, so on a slow cluster the limit would always keep it out.
  return name === 'change-partitions' ? running.includes(name) : running.length >= MAX_CHANGES;
}

function armChange(changer: SchemaChanger, planned: PlannedFault): ArmedFault | NotNow {
  const name = stringParameter(planned, 'change') as (typeof SCHEMA_CHANGES)[number];
  if (mustWait(changer, name)) return 'earlier schema changes had not ended';
  const change: RunningChange = { effect: '', whyIdle: undefined, isOver: false, isEnding: false };
  return {
    hit: name === SCRATCH_TABLES ? 'scratch tables' : changer.table.name,
    needsCluster: true,
    hasOwnTimeout: true,
    inject: () =>
      void (name === SCRATCH_TABLES
        ? changer.changeScratchTables(change)
        : changer.begin(name, change)),
    heal() {
      change.isEnding = true;
    },
    isActive: () => changer.running.has(change) || changer.scratchChange === change,
    isOver: () => change.isOver,
    effect: () => change.effect,
    whyIdle: () => change.whyIdle,
  };
}
