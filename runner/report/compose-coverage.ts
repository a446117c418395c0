import type { QuotaBreach } from '../../checker/quota/breaches.ts';
import type { Coverage } from '../../reports/model/coverage.ts';
import type { SimulationResult } from '../simulation/simulation.ts';

/** Counts what a run exercised. */
export function composeCoverage(
  { tally, faults, breaches }: SimulationResult,
  caseName: string,
): Coverage {
  // A fault point that was on may never have fired; they are counted separately.
  const effective = faults.filter(({ tookEffect, fault }) => tookEffect && fault !== 'point');
  const ended = (outcome: QuotaBreach['outcome']): number =>
    breaches.filter((breach) => breach.outcome === outcome).length;
  const duringFaults = breaches.filter(({ fromUs, untilUs }) =>
    effective.some((fault) => fault.atUs <= untilUs && fromUs <= fault.untilUs),
  );
  const late = breaches.filter(({ outcome, hasSpilled }) => outcome === 'cancelled' && hasSpilled);
  return {
    transfers: tally.transfers,
    operations: tally.operations.ok - tally.transfers,
    faults: effective.length,
    verifications: caseName === 'ledger' ? tally.verifications.ok : 0,
    breaches: {
      total: breaches.length,
      spilled: ended('spilled'),
      cancelled: ended('cancelled'),
      ...(late.length > 0 && { cancelledAfterSpill: late.length }),
      panicked: ended('panicked'),
      duringFaults: duringFaults.length,
    },
  };
}
