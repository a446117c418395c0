import { SECOND_US } from '../../../base/time-units.ts';
import { say } from '../../../rules/message.ts';
import { makeKey } from '../../shared/key.ts';
import { sleep } from '../../sim/index.ts';
import { type TxnClient, TxnStorage } from '../../tidb/index.ts';
import { RECOVERY_BOUND_US } from '../state/bounds.ts';
import { AUDIT_SPACE } from './audit-keys.ts';
import type { ClusterProbe, ProbeAttempt, Probing } from './probe.ts';

/** Twice the TTL of a pessimistic lock, so that it takes several heartbeats. */
const OPEN_US = 40 * SECOND_US;

/**
 * A workload's transactions outlive their TTL only under a fault, which excuses missing heartbeats.
 * This one stays open without a fault. An invariant checks its heartbeats at its second lock.
 */
export function longTransactionProbe({ client }: Probing): ClusterProbe {
  return {
    rule: 'liveness.regions.write',
    boundUs: OPEN_US + RECOVERY_BOUND_US,
    message: say`a long transaction has not got its locks`,
    facts: { expected: 'a lock is written' },
    attempt: () => holdLock(client),
  };
}

function* holdLock(client: TxnClient): ProbeAttempt {
  const txn = yield* new TxnStorage(client).begin(true);
  const { startTs } = txn;
  const options = { forUpdateTs: startTs, waitUs: 0, retry: false };
  try {
    yield* txn.lockKeys([makeKey(AUDIT_SPACE, [0, -startTs])], options);
    yield* sleep(client.process, OPEN_US);
    yield* txn.lockKeys([makeKey(AUDIT_SPACE, [1, -startTs])], options);
  } finally {
    txn.rollback();
  }
  return undefined;
}
