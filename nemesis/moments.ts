import type { Moment } from '../cluster/shared/moment.ts';

/**
 * Events that a fault can wait for. Around them the cluster's invariants are hardest to maintain,
 * but only for milliseconds, so a fault at a fixed time rarely hits one.
 */
export const MOMENTS: Readonly<Record<Moment, string>> = {
  leader: 'a region elects a leader',
  split: 'a region is split',
  merge: 'a region is merged into another',
  members: 'a region changes its membership',
  lock: 'a store is about to lock rows for a transaction that will write them',
  prewrite: 'a store is about to prewrite rows of a transaction',
  commit: 'a store is about to commit a transaction',
  'pd-leader': 'PD elects a new leader',
};

export function isMoment(text: string): text is Moment {
  return Object.hasOwn(MOMENTS, text);
}

/** The target that means the node at which the event happened. */
export const THERE = 'there';
