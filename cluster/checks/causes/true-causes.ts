/**
 * Finds the true cause of each failed request. Three kinds of excuse are less exact than the
 * others:
 *
 * - A timeout or a missing leader is excused by any fault on the region's stores, for up to 13
 *   minutes after the last fault.
 * - A lost lock is excused by a leader change, split or merge of any region during the transaction.
 * - A long wait is excused by the table of faults, as on real servers.
 */
import { SECOND_US } from '../../../base/time-units.ts';
import { guardMethods } from '../../../rules/guard.ts';
import type { FailedAttempt } from '../../shared/failed-request.ts';
import { disruptionBy, FAULT_POINT_NAMES, FAULT_POINTS } from '../../shared/fault-points.ts';
import { type Disk, type Disruption, isRpcError } from '../../sim/index.ts';
import type { FailedStatement, UnservedRequest } from '../../tidb/index.ts';
import type { RegionInfo } from '../../tikv/request.ts';
import { isOlder } from '../region-predicates.ts';
import { type AuditedCluster, leaderOf, pdLeaderOf, replicasOf } from '../state/audited-cluster.ts';
import { LOST_LOCK } from './own-causes.ts';

type Cause = FailedAttempt['cause'];

const DISRUPTIVE_POINTS = FAULT_POINT_NAMES.filter((name) => !FAULT_POINTS[name].isMild);
const POINTS_OF_STORES = DISRUPTIVE_POINTS.filter((name) => /^(?:tikv|raft)\./.test(name));
const POINTS_OF_PD = DISRUPTIVE_POINTS.filter((name) => name.startsWith('pd.'));
const POINTS_THAT_LOSE_LOCKS = ['tikv.lose-lock', 'tikv.drop-proposal'];

/** A leader repeats a lost append after each heartbeat, which TiKV sends every two ticks. */
const APPEND_RETRY_US = 2 * SECOND_US;

/**
 * Finds the cause of a failure in the cluster's state at that moment. A fault counts only if it is
 * on the way to the true leader, or hinders that leader. So a request to a dead store has no cause
 * once the region has a new leader that the client could reach.
 */
export class TrueCauses {
  static {
    guardMethods(TrueCauses, ({ cluster }, error) => cluster.invariants.rules.abort(error));
  }

  constructor(
    private readonly cluster: AuditedCluster,
    private readonly disks: ReadonlyMap<number, Disk>,
  ) {}

  ofStatement(statement: FailedStatement): Cause {
    const { ownCauses } = this.cluster.invariants;
    const own = ownCauses.causeOf(statement);
    if (own !== undefined || !LOST_LOCK.test(statement.error.message)) return own;
    return this.pointAmong(POINTS_THAT_LOSE_LOCKS, ownCauses.beganUs(statement.startTs));
  }

  /** Whether a region change or a fault point can have lost a pessimistic lock since then. */
  mayHaveLostLocks(sinceUs: number): boolean {
    const { changedUs } = this.cluster.invariants.ownCauses.regions;
    return changedUs >= sinceUs || this.pointAmong(POINTS_THAT_LOSE_LOCKS, sinceUs) !== undefined;
  }

  ofAttempt(attempt: UnservedRequest): Cause {
    const { error, region } = attempt;
    if (isRpcError(error) && error.disruption?.effect === 'point') return error.disruption;
    if (error.kind === 'no route') return this.staleRoutes();
    return region === undefined ? this.atPd(attempt) : this.atRegion(attempt, region);
  }

  private atPd(attempt: UnservedRequest): Disruption | undefined {
    const members = [...this.cluster.members.keys()];
    const leader = pdLeaderOf(this.cluster)?.node;
    if (leader === undefined) return this.cluster.world.disruption('recovery', members);
    return this.inGroup(attempt, leader, members) ?? this.pointAmong(POINTS_OF_PD, attempt.sentUs);
  }

  private atRegion(attempt: UnservedRequest, cached: RegionInfo): Cause {
    const replicas = replicasOf(this.cluster, cached.id);
    const region = replicas?.[0].storage.region ?? cached;
    const stores = region.peers.map(({ store }) => store);
    const leader = replicas && leaderOf(replicas)?.store.process.node;
    if (leader === undefined) return this.cluster.world.disruption('recovery', stores);
    return (
      this.inGroup(attempt, leader, stores) ??
      this.pointAmong(POINTS_OF_STORES, attempt.sentUs) ??
      this.atHealthyLeader(attempt, leader, region)
    );
  }

  /** What a leader that can be reached, and that can replicate, may still have to wait for. */
  private atHealthyLeader(attempt: UnservedRequest, leader: number, region: RegionInfo): Cause {
    const { cluster } = this;
    const { error, server } = attempt;
    if (error.kind === 'MaxTimestampNotSynced')
      return this.atPd({ ...attempt, client: leader, server: pdLeaderOf(cluster)?.node });
    // A new leader refuses a read at once, for as long as the entry of its term is not committed.
    const lostAppend =
      error.kind === 'ReadIndexNotReady' &&
      this.pointAmong(['raft.append.drop'], attempt.sentUs - APPEND_RETRY_US);
    if (lostAppend) return lostAppend;
    if (error.kind === 'ProposalInMergingMode')
      return cluster.world.disruption('recovery', [...cluster.stores.keys()]);
    const hasTimedOut = isRpcError(error) && error.reason === 'DeadlineExceeded';
    if (hasTimedOut && server === leader && cluster.world.cpuOf(leader).isBusy) return 'limit';
    // The store has held the request for Raft. What blocked that may have ended before the timeout.
    if (hasTimedOut && server !== undefined)
      return cluster.world.disruption('recovery', [
        server,
        ...region.peers.map(({ store }) => store),
      ]);
    const route = pdLeaderOf(cluster)?.coordinator.cluster.region(region.id)?.region;
    return route === undefined || isOlder(route.epoch, region.epoch)
      ? this.staleRoutes()
      : undefined;
  }

  /** A fault that keeps the leader of a Raft group from serving the request. */
  private inGroup(
    { client, server, error, sentUs }: UnservedRequest,
    leader: number,
    members: readonly number[],
  ): Disruption | undefined {
    const onTheWay = this.between(client, leader, sentUs);
    if (onTheWay !== undefined || server === undefined) return onTheWay;
    // A follower that does not hear from the leader cannot name it.
    if (server !== leader)
      return isRpcError(error) ? undefined : this.between(leader, server, sentUs);
    const ofCall = isRpcError(error) ? error.disruption : undefined;
    return ofCall ?? members.map((member) => this.between(leader, member, sentUs)).find(Boolean);
  }

  private between(from: number, to: number, sinceUs: number): Disruption | undefined {
    const { world } = this.cluster;
    const hasFaultyDisk = (this.disks.get(to)?.activeFaults.length ?? 0) > 0;
    return (
      world.stopOf(to, sinceUs) ??
      world.stopOf(from, sinceUs) ??
      world.network.faultBetween(from, to) ??
      (hasFaultyDisk ? world.disruption('disk', [to]) : undefined)
    );
  }

  /** PD lacks a report of a store. */
  private staleRoutes(): Disruption {
    const { world, members, stores } = this.cluster;
    return world.disruption('recovery', [...members.keys(), ...stores.keys()]);
  }

  private pointAmong(points: readonly string[], sinceUs: number): Disruption | undefined {
    const { world } = this.cluster;
    const point = points.find((name) => (world.points.actedUntilUs.get(name) ?? -1) >= sinceUs);
    return point === undefined ? undefined : disruptionBy(world, point);
  }
}
