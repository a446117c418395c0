import { declareRules } from '../rule.ts';

/** Rules for the requests that a TiDB node makes for a statement. */
export const REQUEST_RULES = declareRules(
  { when: 'replay', component: 'transaction', harm: 'broken rule' },
  {
    'requests.fresh-snapshot': {
      text: 'a transaction must read above every timestamp that PD had issued before its BEGIN',
      unit: 'read',
      harm: 'wrong answer',
      component: 'pd',
      skips: 'a session of the run uses stale reads',
    },
    'requests.statement-snapshot': {
      text: 'all reads of a SELECT must have the same timestamp',
      unit: 'statement',
    },
    'requests.transaction-snapshot': {
      text: 'under REPEATABLE READ, every SELECT of a transaction must read at its snapshot',
      unit: 'read',
      skips: 'a session of the run uses a weaker isolation level',
    },
    'requests.for-update-locks': {
      text: 'in a pessimistic transaction, SELECT … FOR UPDATE must lock the rows that it returns',
      unit: 'statement',
    },
    'requests.for-update-current': {
      text: 'SELECT … FOR UPDATE must read at the timestamp at which it locks, or above',
      unit: 'statement',
    },
    'requests.own-writes': {
      text: 'a transaction must read the rows that it has written from its write buffer',
      unit: 'statement',
      harm: 'wrong answer',
      component: 'sql',
    },
    'requests.no-blind-retry': {
      text: 'a COMMIT must not repeat the writes of its transaction with a new start_ts',
      unit: 'commit',
    },
    'requests.rows-sent': {
      text: 'every row of a committed INSERT must be prewritten',
      unit: 'table write',
      harm: 'lost data',
      component: 'sql',
      skips:
        'the transaction had other writes than plain INSERT and UPDATE, was retried, or ran during schema changes',
    },
    'requests.no-overwrite': {
      text: 'an INSERT must not overwrite an existing row',
      unit: 'row',
      harm: 'lost data',
      component: 'sql',
    },
    'requests.index-entries': {
      text: 'an INSERT must add an entry to each index, and an UPDATE must delete the entries that it replaces',
      unit: 'index write',
      harm: 'corrupt data',
      component: 'sql',
    },
  },
);
