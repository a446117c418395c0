import { declareRules } from '../rule.ts';

/** Rules of the ledger. */
export const LEDGER_RULES = declareRules(
  { when: 'end', component: 'unknown', harm: 'corrupt data' },
  {
    'ledger.total-zero': {
      text: 'the latest balances of all accounts must sum to 0 in every snapshot',
      unit: 'verification',
      subject: 'verification',
      harm: 'wrong answer',
      row: 'money',
    },
    'ledger.verification-rate': {
      text: 'a verification must succeed at least once in every verification bound',
      unit: 'verification',
      subject: 'verification',
      harm: 'no progress',
    },
    'ledger.verification-completes': {
      text: 'with --on-cancel=fail, the verification must complete within its memory limits',
      unit: 'verification',
      subject: 'verification',
      harm: 'no progress',
      component: 'memory',
      row: 'memory',
      harmName: 'a query that ran out of memory',
    },
    'ledger.index-matches-record': {
      text: 'every index must be consistent with the rows of the table',
      unit: 'table',
      subject: 'ledger-indexes',
      row: 'money',
    },
    'ledger.final-total': {
      text: 'the latest balances in the final read must sum to 0',
      unit: 'account',
      subject: 'final-balances',
      row: 'money',
    },
    'ledger.causality-unique': {
      text: 'two transfers must not write the same entry of an account',
      unit: 'row',
      subject: 'ledger-rows',
      row: 'money',
    },
    'ledger.causality-contiguous': {
      text: 'the entries of an account must be numbered without a gap',
      unit: 'row',
      subject: 'ledger-rows',
      row: 'money',
    },
    'ledger.balance-chain': {
      text: 'each balance must be the previous balance plus the amount of the transfer',
      unit: 'row',
      subject: 'ledger-rows',
      row: 'money',
    },
    'ledger.posting-pairs': {
      text: 'a transfer must have two entries, in two accounts, that cancel each other',
      unit: 'posting group',
      subject: 'stored-transfers',
      row: 'money',
    },
    'ledger.acked-present': {
      text: 'a transfer that was reported as committed must be in the table',
      unit: 'transfer',
      subject: 'stored-transfers',
      harm: 'lost data',
      row: 'money',
    },
    'ledger.no-phantom': {
      text: 'a transfer that was reported as failed must not be in the table',
      unit: 'posting group',
      subject: 'stored-transfers',
      row: 'money',
    },
    'ledger.same-answer': {
      text: 'a query must return the same result under a memory quota as without one',
      unit: 'result',
      subject: 'results-under-quota',
      harm: 'wrong answer',
      component: 'memory',
      row: 'memory',
    },
  },
);
