import { NEW_INDEX_READ } from '../../cases/shared/styles/index.ts';
import { DDL_OWNER } from '../../nemesis/faults/targets.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
import type { RunOptions } from '../settings/options.ts';
import { type RunTarget, targetOf } from '../settings/target.ts';

/** The names under which a run with schema changes counts what they did. */
export function schemaDimensions(target: RunTarget): string[] {
  return [...target.schemaChanges, NEW_INDEX_READ, DDL_OWNER];
}

/** Undefined for a run that varies nothing. A setting counts the successful operations. */
export function composeDimensions(
  options: RunOptions,
  result: PhasesResult,
): RunSummary['dimensions'] {
  const { caseOverrides, tidbSwitches = [], plan } = options;
  const { txnStyles = [], tableFeatures = [], primaryKey = 'default', txnMode } = caseOverrides;
  const { tally, schemaChanges, faults } = result;
  const settings = [
    ...tableFeatures,
    ...tidbSwitches,
    ...(primaryKey === 'default' ? [] : [primaryKey]),
    ...(txnMode === 'mixed' ? [txnMode] : []),
  ];
  // A plan has its own choice of changes.
  const ofSchema = schemaChanges && !plan ? schemaDimensions(targetOf(options)) : [];
  const onOwner = faults.filter(({ target, tookEffect }) => tookEffect && target === DDL_OWNER);
  const counts = {
    ...Object.fromEntries([...txnStyles, ...ofSchema].map((name) => [name, 0])),
    ...Object.fromEntries(settings.map((name) => [name, tally.operations.ok])),
    ...tally.styles,
    ...schemaChanges,
    ...(onOwner.length > 0 && { [DDL_OWNER]: onOwner.length }),
  };
  return Object.keys(counts).length > 0 ? counts : undefined;
}
