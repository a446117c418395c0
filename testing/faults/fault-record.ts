import { SECOND_US } from '../../base/time-units.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';

/** A fault that took effect and was healed. Times in seconds. */
export function fault(kind: string, hit: string, from: number, until: number): FaultRecord {
  return {
    nemesis: 'hand',
    fault: kind,
    target: hit,
    hit,
    effect: '',
    note: '',
    atUs: from * SECOND_US,
    untilUs: until * SECOND_US,
    tookEffect: true,
    crowdedOut: false,
    healed: true,
  };
}
