import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import { FAULT_KINDS, type FaultName } from '../../../nemesis/faults/fault-kinds.ts';
import type { Topology } from '../../../nemesis/faults/targets.ts';
import { offerOf } from '../../../nemesis/plan/offers.ts';
import { sampleFault } from './fault-support.ts';

/** Tries a sample of each kind of fault on each of its targets. */
export function withOffers(
  topology: Topology,
  problemWith: (fault: PlannedFault) => string | undefined,
): Topology {
  const samples = [
    ...(Object.keys(FAULT_KINDS) as FaultName[]).map((fault) => sampleFault(fault, '')),
    { ...sampleFault('partition', ''), parameters: { direction: 'in' } },
  ];
  const offers = samples.flatMap((sample) => {
    const targets = FAULT_KINDS[sample.fault].target
      .names(topology)
      .filter((target) => problemWith({ ...sample, target }) === undefined);
    return targets.length > 0 ? [[offerOf(sample), targets] as const] : [];
  });
  return { ...topology, offers: Object.fromEntries(offers) };
}
