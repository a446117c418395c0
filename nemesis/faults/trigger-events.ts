import { isFaultPoint } from '../../cluster/shared/fault-points.ts';
import { MARKED_PATH_NAMES } from '../../cluster/shared/rare-paths.ts';
import type { Suspension, TriggerEvent, TriggerStep } from '../../cluster/shared/trigger-event.ts';

/**
 * Events that a fault can wait for. Around them the cluster's invariants are hardest to maintain,
 * but only for milliseconds, so a fault at a fixed time rarely hits one. A fault can also
 * wait for a rare path or for a fault point.
 */
export const TRIGGER_EVENTS: Readonly<Record<TriggerStep | Suspension, string>> = {
  leader: 'a region elects a leader',
  split: 'a region is split',
  merge: 'a region is merged into another',
  members: 'a region changes its membership',
  lock: 'a store is about to lock rows for a transaction that will write them',
  prewrite: 'a store is about to prewrite rows of a transaction',
  commit: 'a store is about to commit a transaction',
  'pd-leader': 'PD elects a new leader',
  'lock-wait': 'a lock request begins to wait for another transaction',
  'quorum-read': 'a leader without a valid lease asks a quorum before it serves a request',
  retry: 'a request to a region has failed, and will be sent again',
  'gc-round': 'a round of GC begins',
  'pd-campaign': 'a PD member has acquired the leader key, but does not serve yet',
  'pd-renewal': 'the leader of PD begins to renew its lease',
  'pd-save-window': 'the leader of PD begins to save its TSO window',
  'pd-save-ids': 'the leader of PD begins to allocate ids in etcd',
  'pd-tso-wait': 'a TSO request waits for the next physical time',
  'pd-operator': 'PD starts an operator on a region',
};

export function isTriggerEvent(text: string): text is TriggerEvent {
  return (
    Object.hasOwn(TRIGGER_EVENTS, text) ||
    isFaultPoint(text) ||
    MARKED_PATH_NAMES.some((name) => name === text)
  );
}

/** The target that means the node at which the event happened, or its region. */
export const THERE = 'there';

/** The target that means the store that leads the region of the event. */
export const REGION_LEADER = 'region-leader';

/** Whether an event decides what this target is. */
export function isAimed(target: string): boolean {
  return target === THERE || target === REGION_LEADER;
}
