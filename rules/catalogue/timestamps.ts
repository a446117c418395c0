import { declareRules } from '../rule.ts';

/** Rules on the timestamps that TiDB reports to its clients. */
export const TIMESTAMP_RULES = declareRules(
  { when: 'end', component: 'unknown' },
  {
    'history.timestamps': {
      text: 'the history agrees with the start_ts and commit_ts of its transactions',
      unit: 'transaction',
      skips: 'its timestamps are unknown, or the run ended before its concurrent transactions',
      ranksLast: true,
    },
    'history.timestamps.read': {
      text: 'a read returns what was committed at its timestamp, and its own writes',
      unit: 'read',
      skips: 'the write that it should return is too old to be remembered',
    },
    'history.timestamps.count': {
      text: 'a count of affected rows fits a version that the row had during the transaction',
      unit: 'write',
      skips: 'the version that it should find is too old to be remembered',
    },
    'history.timestamps.conflict': {
      text: 'no other write to a key commits during an optimistic transaction that writes it',
      unit: 'write',
    },
    'history.timestamps.order': {
      text: 'a start_ts is below its commit_ts, and not below a timestamp acknowledged before BEGIN',
      unit: 'transaction',
    },
    'history.timestamps.outcome': {
      text: 'a transaction has one outcome for its client, all readers and the stores',
      unit: 'observation',
    },
  },
);

export function isOfTimestamps(signature: string): boolean {
  return signature.startsWith('history.timestamps.');
}
