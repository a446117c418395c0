import { declareRules } from '../rule.ts';

/** Rules of the ledger. */
export const LEDGER_RULES = declareRules(
  { when: 'end', component: 'unknown' },
  {
    'ledger.total-zero': {
      text: 'the latest balances of all accounts sum to 0 in every snapshot',
      unit: 'verification',
    },
    'ledger.verification-rate': {
      text: 'a verification succeeds at least once in every verification bound',
      unit: 'verification',
    },
    'ledger.index-matches-record': {
      text: 'every index is consistent with the rows of the table',
      unit: 'table',
    },
    'ledger.final-total': {
      text: 'the latest balances in the final read sum to 0',
      unit: 'account',
    },
    'ledger.causality-unique': {
      text: 'no two transfers write the same entry of an account',
      unit: 'row',
    },
    'ledger.causality-contiguous': {
      text: 'the entries of an account are numbered without a gap',
      unit: 'row',
    },
    'ledger.balance-chain': {
      text: 'each balance is the previous balance plus the amount of the transfer',
      unit: 'row',
    },
    'ledger.posting-pairs': {
      text: 'a transfer has two entries, in two accounts, that cancel each other',
      unit: 'posting group',
    },
    'ledger.acked-present': {
      text: 'a transfer that was reported as committed is in the table',
      unit: 'transfer',
    },
    'ledger.no-phantom': {
      text: 'a transfer that was reported as failed is not in the table',
      unit: 'posting group',
    },
    'ledger.same-answer': {
      text: 'a query returns the same result under a memory quota as without one',
      unit: 'result',
      component: 'memory',
    },
  },
);
