import { capabilitiesOf } from '../../cases/index.ts';
import { countByOutcome, type QuotaBreach } from '../../checker/quota/breaches.ts';
import type { FaultRecord } from '../../nemesis/fault.ts';
import { countsAsFault } from '../../nemesis/fault-kinds.ts';
import type { Coverage } from '../../reports/model/coverage.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';

/** Counts what a run exercised. */
export function composeCoverage(
  { tally, faults, breaches, errors }: PhasesResult,
  caseName: string,
): Coverage {
  const effective = faults.filter(countsAsFault);
  const { verifiesTransfers } = capabilitiesOf(caseName);
  const ofVerification = breaches.filter(({ isOfVerification }) => isOfVerification);
  return {
    transfers: tally.transfers,
    operations: tally.operations.ok - tally.transfers,
    faults: effective.length,
    ...(errors && {
      excusedErrors: sumOf(errors.excused),
      unexplainedErrors: sumOf(errors.unexplained),
    }),
    verifications: verifiesTransfers ? tally.verifications.ok : 0,
    breaches: countBreaches(breaches, effective),
    ...(verifiesTransfers && {
      unknownCommits: tally.operations.info,
      verificationBreaches: countBreaches(ofVerification, effective),
    }),
  };
}

function sumOf(groups: readonly { readonly count: number }[]): number {
  return groups.reduce((sum, { count }) => sum + count, 0);
}

function countBreaches(
  breaches: readonly QuotaBreach[],
  faults: readonly FaultRecord[],
): Coverage['breaches'] {
  const { spilled, cancelled, interrupted, panicked } = countByOutcome(breaches);
  const late = breaches.filter(({ outcome, hasSpilled }) => outcome === 'cancelled' && hasSpilled);
  return {
    total: breaches.length,
    spilled,
    cancelled,
    ...(late.length > 0 && { cancelledAfterSpill: late.length }),
    interrupted,
    panicked,
    duringFaults: countOverlapping(breaches, faults),
  };
}

/** Breaches during which a fault was active. One pass over both, since a long run has many. */
function countOverlapping(
  breaches: readonly QuotaBreach[],
  faults: readonly FaultRecord[],
): number {
  const byStart = faults.toSorted((a, b) => b.atUs - a.atUs);
  let latestEndUs = Number.NEGATIVE_INFINITY;
  let count = 0;
  for (const { fromUs, untilUs } of breaches.toSorted((a, b) => a.untilUs - b.untilUs)) {
    for (let next = byStart.at(-1); next && next.atUs <= untilUs; next = byStart.at(-1)) {
      latestEndUs = Math.max(latestEndUs, next.untilUs);
      byStart.pop();
    }
    if (fromUs <= latestEndUs) count++;
  }
  return count;
}
