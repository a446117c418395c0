import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { FAULT_KINDS, type FaultKind, isFaultName } from '../../nemesis/faults/fault-kinds.ts';
import type { Evidence } from '../../rules/evidence.ts';
import { isNode, type Message } from '../../rules/message.ts';

/** A fault that ended longer ago than this is unlikely to be the cause, µs. */
const RECENT_US = 30_000_000;

/**
 * Only PD's timestamps can follow a wall clock, and a TTL, a lease or a lifetime.
 */
export function mayFollowClock({ nodes = [], expected, observed }: Evidence): boolean {
  const isOfPd = nodes.some((node) => node.startsWith('pd-'));
  const timed = isOfPd ? /timestamp|physical time|\blease/ : /\b(?:TTL|lease|lifetime)\b/;
  return timed.test(`${expected} ${observed}`);
}

/** Adds its fault to the first node of a message that had a recent one. */
export function withCircumstance(
  message: Message,
  faults: readonly FaultRecord[],
  atUs: number,
  evidence: Evidence,
): Message {
  const suspects = faults
    .filter(({ fault }) => (fault !== 'skew' && fault !== 'strobe') || mayFollowClock(evidence))
    .filter((fault) => fault.tookEffect && fault.atUs <= atUs && fault.untilUs >= atUs - RECENT_US)
    .sort((a, b) => b.untilUs - a.untilUs);
  for (const [at, part] of message.entries()) {
    if (!isNode(part)) continue;
    const { node } = part;
    for (const fault of suspects) {
      const circumstance = circumstanceOf(fault);
      if (circumstance === undefined || !fault.hit.split(',').includes(node)) continue;
      const words = fault.untilUs >= atUs ? circumstance.during : circumstance.after;
      const durationUs = Math.min(fault.untilUs, atUs) - fault.atUs;
      return message.with(at, { node, fault: { words, durationUs } });
    }
  }
  return message;
}

function circumstanceOf({ fault }: FaultRecord): FaultKind['circumstance'] {
  return isFaultName(fault) ? FAULT_KINDS[fault].circumstance : undefined;
}
