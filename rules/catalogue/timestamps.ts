import { declareRules } from '../rule.ts';

/** Rules on the timestamps that TiDB reports to its clients. */
export const TIMESTAMP_RULES = declareRules(
  { when: 'end', component: 'unknown', harm: 'wrong answer' },
  {
    'history.timestamps': {
      text: 'the history must agree with the start_ts and commit_ts of its transactions',
      unit: 'transaction',
      subject: 'read-timestamps',
      skips: 'its timestamps are unknown, or the run ended before its concurrent transactions',
      ranksLast: true,
    },
    'history.timestamps.read': {
      text: 'a read must return what was committed at its timestamp, and its own writes',
      unit: 'read',
      skips: 'the write that it should return is too old to be remembered',
    },
    'history.timestamps.count': {
      text: 'a count of affected rows must fit a version that the row had during the transaction',
      unit: 'write',
      skips: 'the version that it should find is too old to be remembered',
    },
    'history.timestamps.conflict': {
      text: 'another write to a key must not commit during an optimistic transaction that writes it',
      unit: 'write',
    },
    'history.timestamps.order': {
      text: 'a start_ts must be below its commit_ts, and not below a timestamp acknowledged before BEGIN',
      unit: 'transaction',
    },
    'history.timestamps.outcome': {
      text: 'a transaction must have one outcome for its client, all readers and the stores',
      unit: 'observation',
    },
  },
);

export function isOfTimestamps(rule: string): boolean {
  return rule.startsWith('history.timestamps.');
}

/** In a variant, this leaves open whether the data or only the read was wrong. */
export const NOT_READ_AGAIN = 'not read again';

/** Whether a variant says what a second read on real servers has shown. */
export function namesOrigin(variant: string): boolean {
  return ['wrong data', 'wrong read', NOT_READ_AGAIN].some((origin) => variant.startsWith(origin));
}
