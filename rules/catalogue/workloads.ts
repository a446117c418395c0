import { declareRules } from '../rule.ts';

/** Liveness as the clients see it. */
export const PROGRESS_RULES = declareRules(
  { when: 'end', component: 'unknown', harm: 'no progress' },
  {
    'progress.after-heal': {
      text: 'every client must succeed again soon after the last fault is healed',
      unit: 'client',
      subject: 'progress',
      cutsRunShort: 'always',
      row: 'recovery',
    },
    'progress.each-operation': {
      text: 'each operation of a user-defined case must succeed at least once',
      unit: 'operation type',
      subject: 'each-operation',
      skips: 'it was attempted fewer than 10 times',
    },
  },
);

/** The anomalies of a history that show damage to the stored data, and not only a wrong read. */
const ANOMALY_HARMS = {
  'lost-update': 'lost data',
  'lost-element': 'lost data',
  G0: 'corrupt data',
  'dirty-update': 'corrupt data',
  'duplicate-elements': 'corrupt data',
  'incompatible-order': 'corrupt data',
  'cyclic-versions': 'corrupt data',
  'unexpected-element': 'corrupt data',
} as const;

/** Rules that several cases share. In the name of a check, the case's name replaces `case`. */
export const WORKLOAD_RULES = declareRules(
  { when: 'end', component: 'unknown', harm: 'wrong answer' },
  {
    'case.isolation': {
      text: 'the transactions must show no anomaly that their isolation level forbids',
      unit: 'operation',
      subject: 'isolation',
      harmOfVariant: ANOMALY_HARMS,
    },
    'case.balances': {
      text: 'every read of all accounts must sum to the same total',
      unit: 'operation',
      subject: 'total-balance',
      harm: 'corrupt data',
    },
    'case.linearizable': {
      text: 'all operations on a key must fit one order that agrees with real time',
      unit: 'operation',
      subject: 'linearizability',
    },
    'case.one-order': {
      text: 'all readers must see the writes in the same order',
      unit: 'operation',
      subject: 'write-order',
    },
    'case.never-back': {
      text: 'a read must never return an older value than an earlier read did',
      unit: 'operation',
      subject: 'stale-reads',
      harmOfVariant: ANOMALY_HARMS,
    },
    'case.in-order': {
      text: 'a client that sees a write must also see all earlier writes',
      unit: 'operation',
      subject: 'write-order',
    },
    'case.own-rule': {
      text: 'the rule that a user-defined case states or selects must hold',
      unit: 'operation',
      subject: 'own-rules',
      harmOfVariant: ANOMALY_HARMS,
    },
  },
);
