import type { FaultRecord } from '../../nemesis/fault.ts';
import { FAULT_KINDS, type FaultKind, isFaultName } from '../../nemesis/fault-kinds.ts';
import { span } from '../../reports/virtual-time.ts';

/** A fault that ended longer ago than this is unlikely to be the cause, µs. */
const RECENT_US = 30_000_000;

/**
 * Annotates the first node in a sentence that had a recent fault: `pd-0, back from a pause of 10 s,
 * issued …`.
 */
export function withCircumstance(
  sentence: string,
  faults: readonly FaultRecord[],
  atUs: number,
): string {
  const suspects = faults
    .filter((fault) => fault.tookEffect && fault.atUs <= atUs && fault.untilUs >= atUs - RECENT_US)
    .sort((a, b) => b.untilUs - a.untilUs);
  for (const [node] of sentence.matchAll(/\b(?:tidb|tikv|pd)-\d+\b/g)) {
    for (const fault of suspects) {
      const circumstance = circumstanceOf(fault);
      if (circumstance === undefined || !fault.hit.split(',').includes(node)) continue;
      const words = fault.untilUs >= atUs ? circumstance.during : circumstance.after;
      const durationUs = Math.min(fault.untilUs, atUs) - fault.atUs;
      return sentence.replace(node, `${node}, ${words} ${span(durationUs)},`);
    }
  }
  return sentence;
}

function circumstanceOf({ fault }: FaultRecord): FaultKind['circumstance'] {
  return isFaultName(fault) ? FAULT_KINDS[fault].circumstance : undefined;
}
