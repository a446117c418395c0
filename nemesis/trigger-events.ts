import type { TriggerEvent } from '../cluster/shared/trigger-event.ts';

/**
 * Events that a fault can wait for. Around them the cluster's invariants are hardest to maintain,
 * but only for milliseconds, so a fault at a fixed time rarely hits one.
 */
export const TRIGGER_EVENTS: Readonly<Record<TriggerEvent, string>> = {
  leader: 'a region elects a leader',
  split: 'a region is split',
  merge: 'a region is merged into another',
  members: 'a region changes its membership',
  lock: 'a store is about to lock rows for a transaction that will write them',
  prewrite: 'a store is about to prewrite rows of a transaction',
  commit: 'a store is about to commit a transaction',
  'pd-leader': 'PD elects a new leader',
};

export function isTriggerEvent(text: string): text is TriggerEvent {
  return Object.hasOwn(TRIGGER_EVENTS, text);
}

/** The target that means the node at which the event happened. */
export const THERE = 'there';
