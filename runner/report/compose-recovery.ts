import { capabilitiesOf } from '../../cases/index.ts';
import { downtimeOf } from '../../checker/recovery/downtime.ts';
import { LONGEST_THINK_US } from '../../checker/recovery/periods.ts';
import type { RecoveryPeriod } from '../../checker/recovery/summary.ts';
import { countsAsFault } from '../../nemesis/fault-kinds.ts';
import type { Coverage } from '../../reports/model/coverage.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
import type { RunOptions } from '../settings/options.ts';

/** The downtime of a run's faults, and how often its load recovered. */
export function composeRecovery(
  { faults, nodes, waits, recovery = [] }: PhasesResult,
  options: RunOptions,
): Pick<Coverage, 'downtime' | 'recovery'> {
  const effective = faults.filter(countsAsFault);
  const hasDowntime = waits && effective.length > 0 && !waitsByDesign(options);
  const countOf = (wanted: RecoveryPeriod['result']): number =>
    recovery.filter(({ result }) => result === wanted).length;
  return {
    ...(hasDowntime && { downtime: downtimeOf(effective, nodes, waits) }),
    ...(recovery.length > 0 && {
      recovery: {
        recovered: countOf('recovered'),
        collapsed: countOf('collapsed'),
        notChecked: countOf('not checked'),
      },
    }),
  };
}

/** Long pauses, heavy queries and an application's own retries would pass for downtime. */
function waitsByDesign({ case: name, caseOverrides, application }: RunOptions): boolean {
  const { thinkUs = 0, memoryMix } = caseOverrides;
  const isHeavy = memoryMix !== undefined || capabilitiesOf(name).searchesMemory === true;
  return thinkUs > LONGEST_THINK_US || isHeavy || application !== undefined;
}
