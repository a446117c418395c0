import { cancelsWithoutPanic } from '../../base/releases.ts';
import { isBreach } from '../../checker/quota/pressure-record.ts';
import { MONEY } from '../../checker/rows/money.ts';
import { isSubjectOf } from '../../checker/rows/row-subject.ts';
import type { Coverage } from '../../reports/model/coverage.ts';
import type { Remarks } from '../../reports/model/run-report.ts';
import { describeCoverage } from '../../reports/summary/coverage.ts';
import type { Violation } from '../../rules/violation.ts';
import { describeOutages } from '../phases/outages.ts';
import { targetOf } from '../settings/target.ts';
import { describeLoaded } from './compose-ledger.ts';
import type { ReportInput } from './report-input.ts';

export function composeRemarks(run: ReportInput): Remarks {
  const { outages, faults, pressure, ofServers } = run.result;
  const idle = faults.find(({ fault, wasIdle }) => fault === 'scheduler' && wasIdle);
  const memory = !pressure.some(isBreach) && probeHint(run);
  const loaded = describeLoaded(run.options, run.result);
  return {
    ...(loaded && { loaded }),
    ...(memory && { memory }),
    faults: [
      ...(outages === undefined ? [] : [describeOutages(outages)]),
      ...(idle === undefined || ofServers ? [] : [`${idle.hit} had no effect (${idle.note})`]),
    ],
  };
}

/** The cause of a valid run: the evidence that it produced. */
export function evidenceOfValid(
  coverage: Coverage,
  { memory, faults }: Remarks,
  expected: readonly Violation[],
): string {
  const isConserved = !expected.some((one) => isSubjectOf(MONEY, one));
  return [describeCoverage(coverage, isConserved) + (memory ? ` (${memory})` : ''), ...faults].join(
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
    ? '--quota-probe=on causes some'
    : `--quota-probe=on causes some; on ${version} each ends in the known panic`;
}
