/** Probes that remove what transactions have left: sessions, locks and garbage. */

import { SECOND_US } from '../../../base/time-units.ts';
import { say } from '../../../rules/message.ts';
import type { Lock } from '../../mvcc/records.ts';
import { virtualUs } from '../../shared/timestamp.ts';
import { sleep } from '../../sim/index.ts';
import { GcWorker } from '../../tidb/index.ts';
import { ReplicaLocator } from '../locks/replica-locator.ts';
import { lockPart } from '../message-parts.ts';
import { type AuditedCluster, leaderOf, regionsOf } from '../state/audited-cluster.ts';
import { RECOVERY_BOUND_US } from '../state/bounds.ts';
import type { ClusterProbe, ProbeAttempt, Probing } from './probe.ts';

/** A lock that expires later, because PD's clock was once ahead, is left to GC. */
const MAX_WAIT_US = 30 * SECOND_US;
/** The oracle's physical time may lag by one tick. */
const TSO_LAG_US = SECOND_US / 10;
/** One resolution suffices, unless a leader transfer writes an in-memory lock back at that time. */
const RESOLUTIONS = 3;
/** GC is skipped on a store with more leaves, because it would cost a notable part of the run. */
const MAX_GC_LEAVES = 500;

/** Disconnects all clients, so that every remaining lock is abandoned. */
export function sessionProbe(probing: Probing): ClusterProbe {
  return {
    rule: 'liveness.transactions.sessions',
    boundUs: RECOVERY_BOUND_US,
    message: say`a killed session has not ended`,
    facts: { component: 'sql', expected: 'KILL ends the session' },
    attempt: () => killSessions(probing),
  };
}

function* killSessions({ client, cluster, log }: Probing): ProbeAttempt {
  const nodes = [...cluster.tidb.instances.values()].filter(({ parts }) => parts.process.alive);
  const sessions = () => nodes.flatMap((node) => [...node.sessions.values()]);
  log.examined['liveness.transactions.sessions'] += sessions().length;
  for (const session of sessions()) session.kill('connection');
  yield* sleep(client.process, 0);
  const [left] = sessions();
  return left && `connection ${left.connectionId}: ${left.running}`;
}

/** Waits until all locks have expired, and then resolves them as a reader would. */
export function lockProbe(probing: Probing): ClusterProbe {
  const resolutions = new Map<string, number>();
  return {
    rule: 'liveness.transactions.locks',
    boundUs: RECOVERY_BOUND_US,
    message: say`locks without a client have remained`,
    facts: { expected: 'they expire and are resolved' },
    attempt: () => resolveAll(probing, resolutions),
  };
}

function* resolveAll(probing: Probing, resolutions: Map<string, number>): ProbeAttempt {
  const { client, cluster } = probing;
  const expiryOf = ({ startTs, ttlMs }: Lock): number => virtualUs(startTs) + ttlMs * 1000;
  const all = locksOf(cluster);
  const lasting = all.filter((lock) => expiryOf(lock) > cluster.world.nowUs + MAX_WAIT_US);
  const lastingTs = new Set(lasting.map(({ startTs }) => startTs));
  const locks = all.filter(({ startTs }) => !lastingTs.has(startTs));
  const [first] = locks;
  if (first === undefined) {
    probing.log.skipped['liveness.transactions.locks'] += all.length;
    return undefined;
  }
  const expiryUs = locks.reduce((latest, lock) => Math.max(latest, expiryOf(lock)), 0);
  yield* sleep(client.process, Math.max(0, expiryUs + TSO_LAG_US - cluster.world.nowUs));
  const readTs = yield* client.pd.timestamp();
  if (virtualUs(readTs) <= expiryUs) return say`${lockPart(first)} has not expired`;
  const replicas = new ReplicaLocator(cluster);
  // Secondaries first: once the primary is resolved, they only follow it.
  for (const lock of locks.reverse()) {
    const identity = `${lock.startTs} ${lock.ttlMs} ${lock.key.encoded}`;
    const done = resolutions.get(identity) ?? 0;
    if (done === RESOLUTIONS) reportUnresolved(probing, lock);
    if (done === 0) {
      probing.log.examined['liveness.transactions']++;
      probing.log.examined['liveness.transactions.locks']++;
    }
    // One request resolves all locks of a large transaction in a region, and visits each of them.
    if (!isResolved(replicas, lock)) yield* client.resolver.resolve([lock], readTs);
    resolutions.set(identity, done + 1);
  }
  return lockPart(first);
}

/** A pessimistic lock may be only in memory, so the disk does not tell. */
function isResolved(replicas: ReplicaLocator, { key, type }: Lock): boolean {
  const replica = type === 'pessimistic' ? undefined : replicas.locate(key.encoded);
  return replica !== undefined && replica.disk.engine.lock(key) === undefined;
}

function reportUnresolved({ log }: Probing, lock: Lock): void {
  const { key, primary, startTs } = lock;
  const observed = `it was still there after ${RESOLUTIONS} resolutions`;
  log.report('liveness.transactions.locks', say`${lockPart(lock)} had expired, but ${observed}`, {
    expected: 'the lock resolver commits or rolls back an expired lock',
    observed,
    keys: key.encoded === primary.encoded ? [key] : [key, primary],
    transactions: [{ startTs, role: 'lost its client' }],
  });
}

/** One round of GC at the current timestamp. An invariant checks which versions it drops. */
export function gcProbe(probing: Probing): ClusterProbe {
  return {
    rule: 'liveness.transactions.gc',
    boundUs: RECOVERY_BOUND_US,
    message: say`a round of GC has not completed`,
    facts: { component: 'gc', expected: 'the round completes' },
    attempt: () => collect(probing),
  };
}

function* collect({ client, cluster, log }: Probing): ProbeAttempt {
  const safePoint = yield* client.pd.timestamp();
  const worker = new GcWorker(client, () => ({ enabled: true, lifeMs: 0, intervalMs: 0 }));
  yield* worker.resolveLocks(safePoint);
  log.examined['liveness.transactions.gc']++;
  // GC does not scan the pessimistic locks in memory, and a leader transfer may persist them.
  const lock = locksOf(cluster).find(({ type }) => type !== 'pessimistic');
  if (lock !== undefined) {
    const { key, startTs } = lock;
    log.report('liveness.transactions.gc', say`GC did not resolve ${lockPart(lock)}`, {
      component: 'gc',
      expected: `no lock below the safe point ${safePoint}`,
      observed: 'the lock was still there when GC was about to drop versions',
      keys: [key],
      transactions: [{ startTs, role: 'lost its client' }],
    });
  } else if (isSmall(cluster)) yield* worker.dropGarbage(safePoint);
  else log.skipped['txn.garbage.reads']++;
  return undefined;
}

function isSmall({ disks }: AuditedCluster): boolean {
  return [...disks.values()].every(({ engine }) => {
    const leaves = [...engine.allTrees()].reduce((sum, tree) => sum + tree.leaves.length, 0);
    return leaves <= MAX_GC_LEAVES;
  });
}

/** All locks, by region in key order. */
function locksOf(cluster: AuditedCluster): Lock[] {
  return regionsOf(cluster).current.flatMap((replicas) => {
    const [{ disk, storage }] = replicas;
    const { startKey, endKey } = storage.region;
    const inMemory = leaderOf(replicas)?.locks.inRange(startKey, endKey) ?? [];
    return [...disk.engine.locks.inRange(startKey, endKey), ...inMemory];
  });
}
