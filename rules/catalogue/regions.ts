import { declareRules } from '../rule.ts';

/** Invariants of key ranges, epochs, splits and merges. */
export const REGION_INVARIANTS = declareRules(
  { when: 'event', component: 'region', check: 'cluster.invariants', harm: 'broken rule' },
  {
    'region.disjoint': {
      text: 'two regions with the same epoch version must not overlap',
      unit: 'region pair',
    },
    'region.epoch': {
      text: 'every change of a region must raise its epoch, and version and conf_ver must agree on which epoch is newer',
      unit: 'region change',
    },
    'region.members': {
      text: 'a region must have at most one peer per store',
      unit: 'membership change',
    },
    'region.merge': {
      text: 'a store must merge a region only after it has applied all entries of that region, which stays frozen until the merge is committed or rolled back',
      unit: 'merge',
    },
    'region.key-range': {
      text: 'a region must read and write only keys within its range',
      unit: 'request',
    },
    'region.stale-write': {
      text: 'a write, a split, a merge or a membership change must be applied only in the epoch in which it was proposed',
      unit: 'command',
    },
  },
);
