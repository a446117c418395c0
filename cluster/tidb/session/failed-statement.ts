import type { FailedStatement } from '../statement/observer.ts';
import type { SqlSession } from './session.ts';

export function failedStatement(
  { txn, settings, memory: { last }, killedUs, timeLimitUs }: SqlSession,
  seen: Pick<FailedStatement, 'sql' | 'error' | 'fromUs'>,
): FailedStatement {
  return {
    ...seen,
    startTs: txn.latestTs,
    lockWaitUs: settings.lockWaitUs,
    timeLimitUs,
    wasKilled: killedUs >= seen.fromUs,
    quotaBytes: last?.quota ?? 0,
    peakBytes: last?.peakConsumed ?? 0,
    wasPicked: last?.wasPicked ?? false,
  };
}
