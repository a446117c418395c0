/**
 * The probes after a valid run. Some seeds also get exercises: a split, a deadlock, abandoned
 * transactions, requests that are resent out of order, a leader transfer or merge, a stale read,
 * and GC. After a long run a transaction also holds a lock for twice its TTL, because a soak nearly
 * always skips `txn.decision.heartbeat`.
 */

import { SECOND_US } from '../../../base/time-units.ts';
import { say } from '../../../rules/message.ts';
import { type PdSnapshot, type SnapshotObserver, snapshotOf } from '../../inspect/pd-snapshot.ts';
import { SAVE_INTERVAL_MS } from '../../pd/tso.ts';
import type { TxnClient } from '../../tidb/index.ts';
import type { AuditLog } from '../state/audit-log.ts';
import {
  type Audit,
  type AuditedCluster,
  pdLeaderOf,
  regionsOf,
} from '../state/audited-cluster.ts';
import { AbandonedTransactions } from './abandoned-transactions.ts';
import { REGION_KEYS } from './audit-keys.ts';
import { commandProbe } from './command-walk.ts';
import { gcProbe, lockProbe, sessionProbe } from './lock-probes.ts';
import { lockWaitProbe } from './lock-wait-probe.ts';
import { longTransactionProbe } from './long-transaction.ts';
import { expediteOperators, operatorDuringGc, operatorProbe } from './operator-probe.ts';
import { type ClusterProbe, type Probing, RunningProbe } from './probe.ts';
import {
  followerProbe,
  idProbes,
  safeTsProbe,
  splitProbe,
  timestampProbe,
  writeProbe,
} from './service-probes.ts';

/** Virtual time between two looks at the probes. */
const STEP_US = SECOND_US / 50;
/** The longest pause between two audits while transient states remain. */
const MAX_PAUSE_US = 8 * SECOND_US;
/** A hibernating region repairs nothing, so remaining states get a write this often. */
const WAKE_US = 61 * SECOND_US;
const LONG_RUN_US = 1800 * SECOND_US;

/**
 * The exercises cost more than the rest of the audit, and depend little on the run before them. So
 * one seed in four has them, which is still dozens in a short soak. Beside a long run they cost
 * nothing.
 */
function hasExercises({ seed, nowUs }: AuditedCluster['world']): boolean {
  return Number(seed.slice(-2)) % 4 === 1 || nowUs > LONG_RUN_US;
}

/** The rules that only the exercises test. */
const EXERCISED = [
  'liveness.regions.safe-ts',
  'liveness.pd.effect',
  'liveness.pd.split',
  'liveness.transactions.waiters',
  'liveness.transactions.outcome',
  'liveness.transactions.gc',
] as const;

/**
 * The audit after a run, when all faults are healed. The clients' workload touches only some
 * regions and leaves few locks, so this one touches all regions and resolves all locks. It
 * ends at the first violation, or as soon as everything has been seen to work.
 */
export class FinalAudit implements Probing {
  readonly cluster: AuditedCluster;
  readonly log: AuditLog;

  constructor(
    { cluster, log }: Audit,
    readonly client: TxnClient,
    private readonly audit: () => void,
  ) {
    this.cluster = cluster;
    this.log = log;
  }

  run(healing?: SnapshotObserver): void {
    // The violations so far are expected, and must not hide those that the probes find.
    this.log.hasViolation = false;
    // The cluster's own GC must not overtake the transactions of the probes.
    this.cluster.tidb.gc.report(this.client.process.node, 0, Number.POSITIVE_INFINITY);
    this.complete([sessionProbe(this), followerProbe(this), ...this.writeProbes()]);
    this.audit();
    const wokenUs = this.cluster.world.nowUs;
    if (healing) this.waitWhile(wokenUs, () => healing(this.snapshot(), this.cluster.world.nowUs));
    if (hasExercises(this.cluster.world)) this.exercise();
    else {
      for (const rule of EXERCISED) this.log.skipped[rule]++;
      this.complete([timestampProbe(this, 0), lockProbe(this)]);
    }
    this.awaitTransients(wokenUs);
  }

  /** Creates the situations that a workload leaves only by chance, in regions of its own. */
  private exercise(): void {
    const abandoned = new AbandonedTransactions(this);
    const timestamps = timestampProbe(this, SAVE_INTERVAL_MS * 1000);
    const safeTs = safeTsProbe(this, REGION_KEYS[0]);
    this.complete([splitProbe(this)]);
    const isLong = this.cluster.world.nowUs > LONG_RUN_US;
    if (isLong) this.complete([longTransactionProbe(this)]);
    this.complete([lockWaitProbe(this), commandProbe(this), ...abandoned.probes(isLong ? 40 : 4)]);
    this.complete([timestamps, safeTs, operatorProbe(this, REGION_KEYS), lockProbe(this)]);
    // The operator may have merged the regions.
    this.complete([splitProbe(this)]);
    this.complete(abandoned.probes(3));
    this.complete([gcProbe(this), operatorDuringGc(this, REGION_KEYS)]);
    if (!this.isOver) abandoned.auditOutcomes();
    this.complete(idProbes(this));
  }

  private get isOver(): boolean {
    return this.log.hasViolation || this.log.guard.failure !== undefined;
  }

  private writeProbes(): ClusterProbe[] {
    return regionsOf(this.cluster).current.map(([{ storage }]) => writeProbe(this, storage.region));
  }

  /** Runs probes side by side, until all have succeeded or one is overdue. */
  private complete(probes: readonly ClusterProbe[]): void {
    if (this.isOver) return;
    const { world } = this.cluster;
    const sinceUs = world.nowUs;
    let open = probes.map((probe) => new RunningProbe(probe, this.client));
    while (open.length > 0 && !this.isOver) {
      this.advance(STEP_US);
      open = open.filter(({ isDone }) => !isDone);
      const late = open.find(({ probe }) => world.nowUs - sinceUs > probe.boundUs);
      if (late === undefined) continue;
      const { probe, lastFailure } = late;
      const message =
        lastFailure === undefined ? probe.message : say`${probe.message} (${lastFailure})`;
      this.log.overdue({ ...probe, message }, world.nowUs - sinceUs);
    }
  }

  /** PD's balancers may start new work forever, so only the states of that time are awaited. */
  private awaitTransients(sinceUs: number): void {
    this.waitWhile(sinceUs, () => {
      this.audit();
      return this.log.hasTransientFrom(sinceUs);
    });
  }

  private snapshot(): PdSnapshot | string {
    const { cluster } = this;
    const coordinator = pdLeaderOf(cluster)?.coordinator;
    if (coordinator === undefined) return 'PD has no leader';
    if (coordinator.cluster.regionCount < regionsOf(cluster).current.length)
      return 'PD does not know every region';
    return snapshotOf(coordinator, cluster.invariants.nameOf, cluster.world.nowUs);
  }

  /** @param sinceUs when every region last had a write */
  private waitWhile(sinceUs: number, isPending: () => boolean): void {
    const { world } = this.cluster;
    let wokenUs = sinceUs;
    for (let pauseUs = SECOND_US / 4; isPending() && !this.isOver; ) {
      if (world.nowUs - wokenUs > WAKE_US) {
        this.complete(this.writeProbes());
        wokenUs = world.nowUs;
      }
      expediteOperators(this.cluster);
      this.advance(pauseUs);
      pauseUs = Math.min(2 * pauseUs, MAX_PAUSE_US);
    }
  }

  private advance(us: number): void {
    const { scheduler, nowUs } = this.cluster.world;
    while (scheduler.runUntil(nowUs + us));
  }
}
