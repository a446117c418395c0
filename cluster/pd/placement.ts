import { fires } from '../shared/fault-points.ts';
import { reach } from '../shared/rare-paths.ts';
import { suspend } from '../shared/trigger-event.ts';
import { type Process, Rng } from '../sim/index.ts';
import type { RegionInfo } from '../tikv/request.ts';
import type { AdminRequest } from './admin.ts';
import { Coordinator } from './coordinator.ts';
import type { RegionHeartbeat, RegionHeartbeatResponse, StoreHeartbeat } from './heartbeat.ts';
import type { IdPool } from './id-pool.ts';
import { isOlder } from './inventory/region-view.ts';
import type { MemberContext } from './member.ts';
import type { PdObserver } from './observer.ts';
import type { SplitIds } from './request.ts';

/** Maximum number of ids that one round of the schedulers may use. */
const MIN_AVAILABLE_IDS = 100;
const IDS_POLL_US = 10_000;

/**
 * Runs the coordinator while a member leads: provides time, ids from etcd, and a way to push steps
 * to stores.
 */
export class Placement {
  readonly coordinator: Coordinator;
  private readonly process: Process;
  private readonly observer: PdObserver;
  private readonly bugs: MemberContext['bugs'];
  private ended = false;
  private armedUs = Number.POSITIVE_INFINITY;

  constructor(
    { process, config, bugs, observer, regions, tombstones }: MemberContext,
    schedulers: readonly string[],
    private readonly ids: IdPool,
  ) {
    this.process = process;
    this.observer = observer;
    this.bugs = bugs;
    const { seed, nowUs } = process.world;
    this.coordinator = new Coordinator({
      config,
      nowUs,
      stream: (label) => new Rng(seed, `pd/${label}/${process.node}/${nowUs}`),
      allocId: () => this.allocateId(),
      knownRegions: regions.all().length,
      schedulers,
      tombstones,
      bugs,
      observe: ({ status, region }) => {
        if (status === 'started') suspend(process.world, 'pd-operator', region);
        if (status === 'cancelled') reach(process.world, 'pd.operator-cancelled', region);
      },
    });
    this.arm();
  }

  storeHeartbeat(stats: StoreHeartbeat): void {
    this.coordinator.cluster.storeHeartbeat(stats, this.nowUs);
    this.arm();
  }

  /** Handles region heartbeats; returns the next steps for their leaders. */
  regionHeartbeats(heartbeats: readonly RegionHeartbeat[]): RegionHeartbeatResponse[] {
    for (const heartbeat of heartbeats) this.beforeHeartbeat(heartbeat);
    this.observer.reported(heartbeats, this.coordinator.cluster);
    const steps = heartbeats.map((one) => this.coordinator.regionHeartbeat(one, this.nowUs));
    this.show();
    this.arm();
    return steps.filter((step) => step !== undefined);
  }

  private allocateId(): number {
    const id = this.ids.take();
    this.observer.responses.pooledId(id);
    return id;
  }

  private beforeHeartbeat({ region: { id, epoch } }: RegionHeartbeat): void {
    const { cluster, operators } = this.coordinator;
    const { world } = this.process;
    const known = cluster.region(id)?.region.epoch;
    if (known !== undefined && isOlder(epoch, known)) reach(world, 'pd.stale-route', id);
    if (operators.operatorOf(id) !== undefined && fires(world, 'pd.cancel-operator')) {
      operators.cancel(id, 'it was removed by an administrator', this.nowUs);
    }
  }

  /** Ids for the new regions of a split; undefined if not enough are available. */
  askBatchSplit(region: RegionInfo, count: number): SplitIds[] | undefined {
    if (this.ids.size < count * (region.peers.length + 1)) return undefined;
    return this.coordinator.askBatchSplit(region, count, this.nowUs);
  }

  /** Starts an administrator's request. Returns the reason if it is refused. */
  addOperator(request: AdminRequest): string | undefined {
    if (this.ids.size < MIN_AVAILABLE_IDS) return 'PD has not allocated ids yet';
    const refusal = this.coordinator.addOperator(request, this.nowUs);
    this.arm();
    return refusal;
  }

  end(): void {
    if (this.bugs.has('pd.deposedLeaderSchedules')) return;
    this.ended = true;
  }

  /** Sets a timer for the next due work. Call it after every change to the coordinator. */
  arm(): void {
    this.armAt(Math.max(this.coordinator.nextDueUs, this.nowUs));
  }

  /** An earlier timer supersedes a later one, which then does nothing. */
  private armAt(dueUs: number): void {
    if (dueUs >= this.armedUs) return;
    this.armedUs = dueUs;
    this.process.after(dueUs - this.nowUs, () => this.tick(dueUs));
  }

  private tick(dueUs: number): void {
    if (this.ended || dueUs !== this.armedUs) return;
    this.armedUs = Number.POSITIVE_INFINITY;
    if (this.ids.size < MIN_AVAILABLE_IDS) {
      this.armAt(this.nowUs + IDS_POLL_US);
      return;
    }
    const { cluster } = this.coordinator;
    for (const { store, response } of this.coordinator.tick(this.nowUs)) {
      const known = cluster.region(response.region);
      this.observer.responses.pushed(response, known, cluster.config.maxReplicas);
      this.process.send(store, { kind: 'operator-step', step: response }, response.region);
    }
    this.show();
    this.arm();
  }

  private show(): void {
    const { operators, cluster } = this.coordinator;
    this.observer.scheduled(operators.operators(), cluster, this.process.node);
  }

  private get nowUs(): number {
    return this.process.world.nowUs;
  }
}
