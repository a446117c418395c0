/** Real servers offer only some faults. The nemeses that combine many choose among those. */

import type { Topology } from '../faults/targets.ts';
import type { FaultSpec } from './round.ts';

/** A key of `Topology.offers`. Some targets can be partitioned only in both directions. */
export function offerOf({ fault, parameters: { direction = 'both' } = {} }: FaultSpec): string {
  return direction === 'both' ? fault : `one-way ${fault}`;
}

export function isOffered({ offers }: Topology, spec: FaultSpec): boolean {
  return offers === undefined || offers[offerOf(spec)]?.includes(spec.target) === true;
}
