/**
 * Fault points, as FoundationDB's BUGGIFY: behaviours that are legal but rare. A plan turns a point
 * on for a time (`nemesis/fault-points.ts`), and it then fires at random where the code calls
 * `fire`. Unlike a seeded defect, a point breaks no rule: a run must stay valid with any of them.
 *
 * A name begins with its component. Those of three parts act on one type of message, where it
 * arrives (`disturbed-handler.ts`).
 */

import { SECOND_US } from '../../base/time-units.ts';
import type { ActivePoint, Disruption, Process, SimWorld, Wait } from '../sim/index.ts';
import type { Subject } from '../sim/points.ts';

export interface FaultPoint {
  /** Its effect each time it fires, for the manual. */
  readonly summary: string;
  /** The highest rate that the nemesis chooses: low for points that are passed often. */
  readonly percent: number;
  /** The longest delay that the nemesis chooses; 0 if the point delays nothing. */
  readonly delayUs: number;
  /** It neither delays nor fails a request, so liveness invariants keep applying. */
  readonly isMild: boolean;
}

/** Longer than a lock TTL, a leader lease and an election timeout. */
const LONG_US = 25 * SECOND_US;
/** Longer than PD's lease and the TTL of an optimistic lock. */
const SHORT_US = 4 * SECOND_US;

function mild(percent: number, summary: string): FaultPoint {
  return { summary, percent, delayUs: 0, isMild: true };
}

function disruptive(percent: number, summary: string, delayUs = 0): FaultPoint {
  return { summary, percent, delayUs, isMild: false };
}

function delayed(percent: number, message: string, delayUs = LONG_US): FaultPoint {
  return disruptive(percent, `${message} is delayed`, delayUs);
}

function late(percent: number, request: string): FaultPoint {
  return disruptive(percent, `${request} fails with a reset, but is executed later`, LONG_US);
}

function lost(percent: number, message: string): FaultPoint {
  return disruptive(percent, `${message} is lost`);
}

function duplicated(percent: number, message: string, delayUs = LONG_US): FaultPoint {
  return disruptive(percent, `${message} arrives again later`, delayUs);
}

// biome-ignore format: a table is easier to scan with one row per line
export const FAULT_POINTS = {
  'txn.tiny-batch': mild(100, 'the keys of one region are sent in several parallel requests'),
  'txn.two-phase': mild(50, 'a transaction uses two-phase commit instead of async commit or 1PC'),
  'txn.no-safe-window': mild(50, 'max_commit_ts leaves no room, so any newer read forces 2PC'),
  'txn.resolve-region': mild(100, 'all locks of a transaction in a region are resolved at once'),
  'txn.region-cache-miss': mild(10, 'a region is evicted from the region cache'),
  'txn.early-heartbeat': mild(100, 'the TTL of a primary lock is extended before that is due'),
  'txn.tiny-lock-scan': mild(100, 'GC scans two locks at a time'),
  'txn.short-ttl': disruptive(100, 'a lock gets a short TTL, so it expires early', SECOND_US / 2),
  'txn.skip-secondaries': disruptive(20, 'the keys of a committed transaction stay locked'),
  'txn.skip-cleanup': disruptive(20, 'the locks of a failed statement or transaction stay'),
  'txn.no-retry': disruptive(60, 'a backoff budget is exhausted early'),
  'txn.slow-gc': delayed(100, 'the next step of a round of GC', SECOND_US),
  'txn.prewrite.delay': delayed(20, 'a prewrite'),
  'txn.prewrite.late': late(20, 'a prewrite'),
  'txn.prewrite.delay-response': delayed(20, 'the response to a prewrite'),
  'txn.prewrite.lose-response': lost(30, 'the response to a prewrite'),
  'txn.commit.delay': delayed(20, 'a commit'),
  'txn.commit.late': late(20, 'a commit'),
  'txn.commit.lose-response': lost(30, 'the response to a commit'),
  'txn.lock.delay': delayed(10, 'a pessimistic lock request', SHORT_US),
  'txn.lock.late': late(10, 'a pessimistic lock request'),
  'txn.lock.lose-response': lost(10, 'the response to a pessimistic lock request'),
  'txn.rollback.delay': delayed(50, 'a rollback or a pessimistic rollback', SHORT_US),
  'txn.rollback.late': late(50, 'a rollback or a pessimistic rollback'),
  'txn.resolve.delay': delayed(40, 'a request of the lock resolver', SHORT_US),
  'txn.resolve.late': late(40, 'a request of the lock resolver'),
  'txn.resolve.delay-response': delayed(40, 'a response to the lock resolver', SHORT_US),
  'txn.heartbeat.delay': delayed(90, 'the heartbeat of a transaction'),

  'copr.tiny-page': mild(25, 'the first page of a coprocessor task has one to four rows'),
  'copr.tiny-task': mild(50, 'the ranges of one region are divided among several tasks'),
  'copr.slow-scan': delayed(10, 'the next page or region of a scan', SECOND_US / 5),

  'sql.tiny-chunk': mild(50, 'an operator returns its first rows in up to five short chunks'),
  'sql.tiny-batch': mild(100, 'an index join or lookup starts with a batch of at most 8 rows'),
  'sql.slow-backfill': delayed(100, 'the commit of an index backfill', SECOND_US),
  'memory.early-spill': mild(20, 'an allocation below the quota makes an operator spill'),

  'tikv.no-lease': mild(25, 'a leader uses ReadIndex although its lease is valid'),
  'tikv.persist-lock': mild(50, 'a pessimistic lock is written to the log instead of memory'),
  'tikv.commit-ts-too-large': mild(30, 'a store makes an async commit or 1PC fall back to 2PC'),
  'tikv.short-lock-wait': mild(50, 'a lock request times out in the store after 1 ms'),
  'tikv.early-resolved-ts': mild(100, 'a leader advances resolved_ts when a replica asks for it'),
  'tikv.early-stale-check': mild(100, 'a follower checks whether it has been removed'),
  'tikv.early-report': mild(20, 'PD learns before the next heartbeat that a peer has caught up'),
  'tikv.region-error': disruptive(20, 'a request is rejected with a random region error'),
  'tikv.server-busy': disruptive(2, 'a request is rejected with ServerIsBusy'),
  'tikv.drop-proposal': disruptive(15, 'a write is evaluated, but its proposal is dropped'),
  'tikv.stale-command': disruptive(20, 'a write is applied, but its response is StaleCommand'),
  'tikv.lose-lock': disruptive(20, 'a pessimistic lock is granted, but not stored'),
  'tikv.split': disruptive(6, 'a region is split while a write is in flight'),
  'tikv.split-merge-target': disruptive(60, 'the target of a prepared merge is split'),
  'tikv.slow-max-ts-sync': delayed(60, 'the max_ts of a new leader', SHORT_US),
  'tikv.read.delay': delayed(10, 'a read', SHORT_US),
  'tikv.read.delay-response': delayed(10, 'the response to a read', SHORT_US),
  'tikv.read-index.delay-response': delayed(50, 'the read index for a follower read', SHORT_US),
  'tikv.resolved-ts.duplicate': duplicated(90, 'a resolved_ts'),
  'tikv.detector.delay': delayed(50, 'a message of the deadlock detector', SHORT_US),

  'raft.tiny-append': mild(100, 'an append carries a single entry'),
  'raft.early-hibernation': mild(100, 'a region hibernates although it was just used'),
  'raft.early-compaction': mild(50, 'the log is truncated, so lagging peers need a snapshot'),
  'raft.slow-apply': disruptive(10, 'a peer applies its committed entries late', SHORT_US),
  'raft.slow-change': disruptive(50, 'a follower applies a change of its region late', SHORT_US),
  'raft.re-election': disruptive(6, 'a leader starts a new term while a write is in flight'),
  'raft.abdication': disruptive(8, 'a follower takes over before it gets the latest write'),
  'raft.leader-transfer': disruptive(4, 'a leader transfer starts while a write is in flight'),
  'raft.snapshot-failure': disruptive(50, 'a snapshot cannot be generated'),
  'raft.append.delay': delayed(10, 'an append'),
  'raft.append.drop': lost(15, 'an append'),
  'raft.append.duplicate': duplicated(10, 'an append'),
  'raft.append-response.delay': delayed(20, 'the response to an append'),
  'raft.append-response.duplicate': duplicated(10, 'the response to an append'),
  'raft.heartbeat.delay': delayed(50, 'a Raft heartbeat or its response'),
  'raft.heartbeat.drop': lost(50, 'a Raft heartbeat or its response'),
  'raft.heartbeat.duplicate': duplicated(50, 'a Raft heartbeat or its response'),
  'raft.vote.delay': delayed(50, 'a vote, a pre-vote or a request for one', SHORT_US),
  'raft.vote.drop': lost(30, 'a vote, a pre-vote or a request for one'),
  'raft.vote.duplicate': duplicated(90, 'a vote, a pre-vote or a request for one'),
  'raft.snapshot.delay': delayed(90, 'a snapshot'),
  'raft.snapshot.drop': lost(50, 'a snapshot'),
  'raft.snapshot.duplicate': duplicated(90, 'a snapshot'),
  'raft.timeout-now.delay': delayed(90, 'the last message of a leader transfer', SECOND_US),
  'raft.timeout-now.drop': lost(30, 'the last message of a leader transfer'),

  'pd.tso-save-failure': disruptive(60, 'saving the TSO window fails, applied or not', SECOND_US),
  'pd.id-save-failure': disruptive(60, 'allocating ids fails, applied or not', SECOND_US),
  'pd.renewal-failure': disruptive(90, 'a renewal of the leader lease fails'),
  'pd.resign': disruptive(20, 'the leader resigns and campaigns again'),
  'pd.etcd-transfer': disruptive(20, 'etcd changes its leader during the lease of PD'),
  'pd.tso-exhausted': disruptive(5, 'a TSO request waits for the next physical time'),
  'pd.cancel-operator': disruptive(20, 'an operator is cancelled between two steps'),
  'pd.tso.delay-response': delayed(10, 'a timestamp', SHORT_US),
  'pd.route.delay-response': delayed(50, 'the location of a region', SHORT_US),
  'pd.heartbeat.late': late(50, 'a region or store heartbeat'),
  'pd.heartbeat.delay-response': delayed(50, 'the response to a heartbeat', SHORT_US),
  'pd.operator-step.duplicate': duplicated(90, 'a step of an operator'),
  'pd.etcd.delay': delayed(30, 'a Raft message of etcd', SHORT_US),
  'pd.etcd.drop': lost(30, 'a Raft message of etcd'),
} as const satisfies Record<string, FaultPoint>;

export type FaultPointName = keyof typeof FAULT_POINTS;

export const FAULT_POINT_NAMES = Object.keys(FAULT_POINTS) as readonly FaultPointName[];

export function isFaultPoint(name: string): name is FaultPointName {
  return Object.hasOwn(FAULT_POINTS, name);
}

/** Passes a point. If it fires, the result provides its random choices and delays. */
export function fire(
  { points }: SimWorld,
  name: FaultPointName,
  subject?: Subject,
): ActivePoint | undefined {
  return points.isAnyOn ? points.pass(name, subject) : undefined;
}

/** Passes a point, and waits for its delay if it fires. */
export function* stall(process: Process, name: FaultPointName, subject?: Subject): Wait<void> {
  const point = fire(process.world, name, subject);
  if (point === undefined) return;
  const task = process.world.currentTask();
  point.postpone(process, () => task.resume(undefined));
  yield;
}

/** Passes a point, and returns whether it fires. */
export function fires(world: SimWorld, name: FaultPointName, subject?: Subject): boolean {
  return fire(world, name, subject) !== undefined;
}

export function disruptionBy({ nowUs }: SimWorld, point: string): Disruption {
  return { effect: 'point', targets: [point], atUs: nowUs };
}
