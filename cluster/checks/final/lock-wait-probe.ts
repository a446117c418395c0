import { SECOND_US } from '../../../base/time-units.ts';
import { say } from '../../../rules/message.ts';
import { type Key, makeKey } from '../../shared/key.ts';
import { settleAll, sleep, type Wait } from '../../sim/index.ts';
import type { TxnClient } from '../../tidb/index.ts';
import { type AuditedCluster, regionsOf } from '../state/audited-cluster.ts';
import { RECOVERY_BOUND_US } from '../state/bounds.ts';
import { AUDIT_SPACE, lockOf, send } from './audit-keys.ts';
import type { ClusterProbe, ProbeAttempt, Probing } from './probe.ts';

/** `wait-for-lock-timeout`. */
const WAIT_MS = 1000;
/** Time for requests to start waiting, and for their edges to reach the detector. */
const ENQUEUE_US = SECOND_US / 100;

/**
 * An undetected deadlock only costs a client its timeout, which faults cause too. Here two
 * transactions wait for a third, which then closes a cycle and gives up.
 */
export function lockWaitProbe(probing: Probing): ClusterProbe {
  return {
    rule: 'liveness.transactions.waiters',
    boundUs: RECOVERY_BOUND_US,
    message: say`lock waits have ended only by their timeout`,
    facts: { expected: 'a deadlock is detected' },
    attempt: () => contend(probing),
  };
}

function* contend({ client, cluster, log }: Probing): ProbeAttempt {
  const victim = yield* client.pd.timestamp();
  const rival = yield* client.pd.timestamp();
  const bystander = yield* client.pd.timestamp();
  const [a, b] = [makeKey(AUDIT_SPACE, [2, -victim]), makeKey(AUDIT_SPACE, [2, -rival])];
  yield* lock(client, a, victim);
  yield* lock(client, b, rival);
  const results = yield* settleAll(client.process, [
    closeCycle(client, a, b, victim),
    lock(client, a, rival),
    lock(client, a, bystander),
  ]);
  yield* release(client, b, rival);
  const [cycle] = results.map((result) => (result.ok ? result.value : 'an error'));
  if (cycle === 'Deadlock') log.examined['liveness.transactions.waiters']++;
  else if (canFindDetector(cluster)) return `a cycle of waits got ${cycle}`;
  else log.skipped['liveness.transactions.waiters']++;
  return undefined;
}

function* closeCycle(client: TxnClient, held: Key, wanted: Key, startTs: number): Wait<string> {
  yield* sleep(client.process, ENQUEUE_US);
  const outcome = yield* lock(client, wanted, startTs, WAIT_MS / 10);
  yield* release(client, held, startTs);
  return outcome;
}

/** Returns the kind of the error, if any. */
function* lock(client: TxnClient, key: Key, startTs: number, waitMs = WAIT_MS): Wait<string> {
  const { reply } = yield* send(client, key, {
    ...lockOf(key, key, startTs),
    waitTimeoutMs: waitMs,
  });
  return reply.errors[0]?.kind ?? 'the lock';
}

function release(client: TxnClient, key: Key, startTs: number) {
  const keys = [key];
  return send(client, key, { kind: 'pessimistic-rollback', keys, startTs, forUpdateTs: startTs });
}

/** A store finds the detector by its peer of the first region, which may be a removed one. */
function canFindDetector(cluster: AuditedCluster): boolean {
  const { byId, current } = regionsOf(cluster);
  const members = current[0]?.[0].storage.region.peers ?? [];
  return [...byId.values()]
    .flat()
    .every(
      ({ storage }) =>
        storage.region.startKey !== '' || members.some(({ id }) => id === storage.peer),
    );
}
