import { declareRules } from '../rule.ts';

/** Liveness as the clients see it. */
export const PROGRESS_RULES = declareRules(
  { when: 'end', component: 'unknown' },
  {
    'progress.after-heal': {
      text: 'every client succeeds again soon after the last fault is healed',
      unit: 'client',
    },
    'progress.each-operation': {
      text: 'each operation of a user-defined case succeeds at least once',
      unit: 'operation type',
      skips: 'it was attempted fewer than 10 times',
    },
  },
);

/** Rules that several cases share. In the name of a check, the case's name replaces `case`. */
export const WORKLOAD_RULES = declareRules(
  { when: 'end', component: 'unknown' },
  {
    'case.isolation': {
      text: 'the transactions show no anomaly that their isolation level forbids',
      unit: 'operation',
    },
    'case.balances': {
      text: 'every read of all accounts sums to the same total',
      unit: 'operation',
    },
    'case.linearizable': {
      text: 'all operations on a key fit one order that agrees with real time',
      unit: 'operation',
    },
    'case.one-order': {
      text: 'all readers see the writes in the same order',
      unit: 'operation',
    },
    'case.never-back': {
      text: 'a read never returns an older value than an earlier read did',
      unit: 'operation',
    },
    'case.in-order': {
      text: 'a client that sees a write also sees all earlier writes',
      unit: 'operation',
    },
    'case.own-rule': {
      text: 'the rule that a user-defined case states or selects holds',
      unit: 'operation',
    },
  },
);
