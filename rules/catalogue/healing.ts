import { declareRules } from '../rule.ts';

const NOT_OWED =
  'PD would tolerate that the store has none, or its scheduler is paused or overruled';

/** What PD's view must show after the heal, in the simulation and on a started cluster. */
export const HEALING_RULES = declareRules(
  { when: 'end', component: 'pd', harm: 'no progress' },
  {
    'cluster.healing': {
      text: 'after the heal, PD must end its operators, repair every region and balance the stores',
      unit: 'region',
      subject: 'self-healing',
      ranksLast: true,
    },
    'cluster.healing.operators': {
      text: 'an operator must end at most 1 min after its timeout',
      unit: 'operator',
      skips: 'it was a requested split, or PD did not state its timeout',
    },
    'cluster.healing.replicas': {
      text: 'within 11 min, a region must have a leader and exactly its voters, caught up and on stores that are up',
      unit: 'region',
    },
    'cluster.healing.peers': {
      text: "a store must get a peer if it has less data than PD's tolerance allows",
      unit: 'store',
      skips: NOT_OWED,
    },
    'cluster.healing.leaders': {
      text: "a store must get leaders until it is within PD's tolerance",
      unit: 'store',
      skips: NOT_OWED,
    },
  },
);
