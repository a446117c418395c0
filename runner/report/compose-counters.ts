import { capabilitiesOf } from '../../cases/index.ts';
import { downtimeOf } from '../../checker/recovery/downtime.ts';
import { LONGEST_THINK_US } from '../../checker/recovery/periods.ts';
import type { RunFacts } from '../../checker/rows/run-check.ts';
import { countsAsFault } from '../../nemesis/faults/fault-kinds.ts';
import { findNemesis } from '../../nemesis/index.ts';
import type { ResultCounters } from '../../reports/model/result-counters.ts';
import { withVerdictCounts } from '../../reports/summary/result-counters.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
import type { RunOptions } from '../settings/options.ts';
import { composeMeasurements } from '../store/measurements.ts';
import { checkRequired } from './check-required.ts';
import { usageOf } from './compose-memory.ts';

/** Asks each check for its counters. One that throws becomes unknown. */
export function composeCounters(
  result: PhasesResult,
  options: RunOptions,
): Pick<PhasesResult, 'checks'> & { readonly counters: ResultCounters } {
  const { counters, checks } = result.catalogue.count(factsOf(result, options), result.checks);
  const all = [...checks, ...checkRequired(options, { ...result, checks }, counters)];
  return { checks: all, counters: withVerdictCounts(counters, all) };
}

function factsOf(result: PhasesResult, options: RunOptions): RunFacts {
  const { tally, faults, nodes, waits, pressure, errors, recovery = [] } = result;
  const effectiveFaults = faults.filter(countsAsFault);
  const hasDowntime = waits && effectiveFaults.length > 0 && !waitsByDesign(options);
  const hasLedger = capabilitiesOf(options.case).verifiesTransfers;
  const ledger = { transfers: tally.transfers, verifications: tally.verifications.ok };
  // Real servers have the memory that they report, whatever the scale of their load.
  const scale = result.ofServers ? 1 : options.scaleDenominator;
  const size = { scale, isRequested: options.caseOverrides.rows !== undefined, nodes };
  return {
    operations: tally.operations,
    ledger: hasLedger ? ledger : undefined,
    size: hasLedger ? size : undefined,
    faults,
    effectiveFaults,
    nemeses:
      result.ofServers && options.plan === undefined
        ? options.nemeses.filter(findNemesis)
        : undefined,
    downtime: hasDowntime ? downtimeOf(effectiveFaults, nodes, waits) : undefined,
    regions: result.regionEvents,
    pressure,
    mechanisms: result.mechanisms,
    checks: result.checks,
    findings: result.contract?.findings,
    errors,
    recovery,
    measured: composeMeasurements({
      ...result,
      realCluster: result.ofServers?.cluster,
      verificationUsage: pressure.filter(({ isVerification }) => isVerification).map(usageOf),
    }),
  };
}

/** Long pauses, heavy queries and an application's own retries would pass for downtime. */
function waitsByDesign({ case: name, caseOverrides, application }: RunOptions): boolean {
  const { thinkUs = 0, memoryMix } = caseOverrides;
  const isHeavy = memoryMix !== undefined || capabilitiesOf(name).searchesMemory === true;
  return thinkUs > LONGEST_THINK_US || isHeavy || application !== undefined;
}
