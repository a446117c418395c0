/**
 * Runs the audits. *State rules* (`state/*-state.ts`, `state/replica-data.ts`) hold at all times,
 * also during faults. *Liveness rules* (`state/*-liveness.ts`) bound how long a transient state
 * lasts while no fault is active; see `state/bounds.ts`.
 *
 * A wrong state can heal between two audits: a commit removes a missing lock, a heartbeat replaces
 * PD's view, and a new term a forgotten vote. So each part is also audited at the steps that change
 * it.
 */

import { SECOND_US } from '../../base/time-units.ts';
import { guardMethods } from '../../rules/guard.ts';
import type { SnapshotObserver } from '../inspect/pd-snapshot.ts';
import type { FinishedStatement, TxnClient } from '../tidb/index.ts';
import type { PeerStorage } from '../tikv/index.ts';
import type { RegionInfo } from '../tikv/request.ts';
import { sameRange } from './events/region-rules.ts';
import type { StateChange } from './events/state-change.ts';
import { FinalAudit } from './final/final-audit.ts';
import { auditLocks } from './locks/lock-audit.ts';
import { ReplicaLocator } from './locks/replica-locator.ts';
import { AuditLog } from './state/audit-log.ts';
import {
  type Audit,
  type AuditedCluster,
  pdLeaderOf,
  regionsOf,
  replicasOf,
} from './state/audited-cluster.ts';
import { auditClients } from './state/client-state.ts';
import { watchPd, watchPdElection } from './state/pd-liveness.ts';
import { auditInventory, auditPd } from './state/pd-state.ts';
import { RaftState } from './state/raft-state.ts';
import { watchRegion, watchRequests } from './state/region-liveness.ts';
import { auditRegion, auditRegions } from './state/region-state.ts';
import { auditData, auditWrittenLocks } from './state/replica-data.ts';

/** Events between two audits, per region. It bounds their share of a run's cost. */
const EVENTS_PER_REGION = 400;
/** A busy run is audited less often: the interval grows with this many events, up to a limit. */
const EVENTS_PER_SLOWDOWN = 50_000;
const MAX_SLOWDOWN = 8;
/** The interval starts afresh this often, so that the age of a run makes no difference. */
const PERIOD_US = 600 * SECOND_US;
/** The regions that an audit of PD's inventory may visit for each change of it. */
const REGIONS_PER_CHANGE = 32;

export class Auditor implements Audit {
  static {
    const steps = ['audit', 'auditChange', 'auditStatement'] as const;
    guardMethods(Auditor, ({ log }, error) => log.guard.caught(error), steps);
  }

  readonly log: AuditLog;
  readonly replicas: ReplicaLocator;
  private readonly raft: RaftState;
  private readonly auditedRanges = new WeakMap<PeerStorage, RegionInfo>();
  private dueEvents = 0;
  private audits = 0;
  /** Since the last audit of PD's inventory. */
  private inventoryChanges = 0;
  private period = { endUs: PERIOD_US, firstEvent: 0 };

  constructor(readonly cluster: AuditedCluster) {
    const { world, invariants } = cluster;
    this.log = new AuditLog(
      invariants.collector,
      () => world.nowUs,
      () => invariants.calmSinceUs,
    );
    this.replicas = new ReplicaLocator(cluster);
    this.raft = new RaftState(this.log);
    cluster.tidb.onFinished = (statement) => this.auditStatement(statement);
    invariants.onChange = (change) => this.auditChange(change);
  }

  auditStatement(statement: FinishedStatement): void {
    auditLocks(this, statement);
  }

  auditChange(change: StateChange): void {
    switch (change.kind) {
      case 'write':
        auditWrittenLocks(this, change.region, change.store, change.modifies);
        break;
      case 'lock-heartbeat':
        auditClients(this);
        break;
      case 'inventory':
        this.auditInventoryIfDue();
        break;
      default:
        this.auditChangedRegion(change.region, change.kind);
    }
  }

  private auditChangedRegion(region: number, kind: 'region' | 'role' | 'snapshot'): void {
    const replicas = replicasOf(this.cluster, region);
    if (replicas === undefined) return;
    // The source of a merge applies its last entries without its log, and is then destroyed.
    if (!replicas.some(({ peer }) => peer?.detached)) {
      this.raft.audit(replicas);
      auditRegion(this.log, replicas, (storage) => this.noteRange(storage));
    }
    if (kind === 'snapshot') auditData(this.log, replicas);
  }

  /** Returns whether the range is new. Elections and membership changes cause no overlap. */
  private noteRange(storage: PeerStorage): boolean {
    const audited = this.auditedRanges.get(storage);
    this.auditedRanges.set(storage, storage.region);
    return audited === undefined || !sameRange(audited, storage.region);
  }

  /** It visits every region, so in a large cluster one audit serves several changes. */
  private auditInventoryIfDue(): void {
    const leader = pdLeaderOf(this.cluster);
    if (leader === undefined) return;
    if (++this.inventoryChanges * REGIONS_PER_CHANGE < leader.coordinator.cluster.regionCount) {
      this.log.skipped['state.pd.accounting']++;
      return;
    }
    this.inventoryChanges = 0;
    auditInventory(this, leader);
  }

  auditIfDue(): void {
    this.cluster.invariants.throwIfViolated();
    if (this.cluster.world.scheduler.trace.events >= this.dueEvents) this.audit();
  }

  /** @param isIdle no client is left, so all requests must drain */
  audit(isIdle = false): void {
    const { cluster, log } = this;
    const regions = regionsOf(cluster);
    const { byId, current } = regions;
    const leader = pdLeaderOf(cluster);
    this.scheduleNext(byId.size);
    for (const replicas of byId.values()) this.raft.audit(replicas);
    auditRegions(log, regions);
    const inTurn = current[this.audits++ % current.length];
    if (cluster.invariants.sampler.isUnlimited) {
      for (const replicas of current) auditData(log, replicas);
    } else if (inTurn !== undefined) auditData(log, inTurn);
    auditPd(this, leader, current);
    auditClients(this);
    log.beginAudit();
    if (cluster.invariants.calmMs < 0) {
      log.skipped['liveness.regions'] += current.length;
      log.skipped['liveness.pd']++;
      return;
    }
    for (const replicas of current) watchRegion(this, replicas);
    if (leader === undefined) watchPdElection(this);
    else watchPd(this, leader, current);
    if (isIdle) watchRequests(this, current);
  }

  private scheduleNext(regions: number): void {
    const { nowUs, scheduler } = this.cluster.world;
    const { events } = scheduler.trace;
    if (nowUs >= this.period.endUs) this.period = { endUs: nowUs + PERIOD_US, firstEvent: events };
    const slowdown = 1 + (events - this.period.firstEvent) / EVENTS_PER_SLOWDOWN;
    this.dueEvents = events + Math.min(MAX_SLOWDOWN, slowdown) * EVENTS_PER_REGION * (regions + 4);
  }

  /** Runs the final audit through a client of its own. Throws if an invariant is violated. */
  finish(client: TxnClient, healing?: SnapshotObserver): void {
    new FinalAudit(this, client, () => this.audit(true)).run(healing);
    for (const replicas of regionsOf(this.cluster).current) auditData(this.log, replicas);
  }
}
