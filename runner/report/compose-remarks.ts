import { cancelsWithoutPanic } from '../../base/releases.ts';
import type { Counters } from '../../checker/counters.ts';
import type { RowCounters } from '../../checker/figures/row-counters.ts';
import { isBreach } from '../../checker/quota/pressure-record.ts';
import { MONEY } from '../../checker/rows/money.ts';
import { isSubjectOf } from '../../checker/rows/row-subject.ts';
import type { Remarks } from '../../reports/model/run-report.ts';
import { describeCoverage } from '../../reports/summary/coverage.ts';
import type { Violation } from '../../rules/violation.ts';
import { describeOutages } from '../phases/outages.ts';
import { targetOf } from '../settings/target.ts';
import { advisedRunOf, situationsOf } from './check-required.ts';
import { describeLoaded } from './compose-ledger.ts';
import type { ReportInput } from './report-input.ts';
import { adviceFor } from './requirements.ts';

export function composeRemarks(run: ReportInput, counters: Counters): Remarks {
  const { outages, faults, pressure, ofServers } = run.result;
  const idle = faults.find(({ fault, wasIdle }) => fault === 'scheduler' && wasIdle);
  const memory = !pressure.some(isBreach) && probeHint(run);
  const loaded = describeLoaded(run.options, run.result);
  return {
    ...(loaded && { loaded }),
    ...(memory && { memory }),
    advice: adviceFor(situationsOf(run.result.checks, counters), [advisedRunOf(run.options)]),
    faults: [
      ...(outages === undefined ? [] : [describeOutages(outages)]),
      ...(idle === undefined || ofServers ? [] : [`${idle.hit} had no effect (${idle.note})`]),
    ],
  };
}

/** The cause of a valid run: the evidence that it produced. */
export function evidenceOfValid(
  counters: RowCounters,
  { memory, faults }: Remarks,
  expected: readonly Violation[],
): string {
  const isConserved = !expected.some((one) => isSubjectOf(MONEY, one));
  return [describeCoverage(counters, isConserved) + (memory ? ` (${memory})` : ''), ...faults].join(
    '; ',
  );
}

/** How to exercise the quota, if the ledger ran on TiDB without the quota probe. */
function probeHint({ case: workload, options, version }: ReportInput): string | undefined {
  const isOff = workload.settings.some(
    ([name, value]) => name === 'quota-probe' && value === 'off',
  );
  const isTidb = targetOf(options).isSimulated || version.startsWith('TiDB');
  if (!isOff || !isTidb) return undefined;
  return cancelsWithoutPanic(version)
    ? 'to make some exceed it, add --quota-probe=on'
    : `to make some exceed it, add --quota-probe=on; on ${version} each then panics`;
}
