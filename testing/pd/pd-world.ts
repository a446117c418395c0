import { Coordinator, type CoordinatorOptions } from '../../cluster/pd/coordinator.ts';
import type { RegionHeartbeatResponse } from '../../cluster/pd/heartbeat.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { OperatorCounters } from './operator-counters.ts';
import { type ModelRegion, PdModel } from './pd-model.ts';

const STORE_HEARTBEAT_US = 10_000_000;
/** Interval at which the model is polled for its own changes. */
const MODEL_STEP_US = 50_000;
/** Ids of regions and peers that PD gives out begin here, above those a script gives. */
const FIRST_ID = 1000;

/** Observes PD's commands, and those that the model refuses. */
export interface PdCommandObserver {
  onResponse(store: number, response: RegionHeartbeatResponse): void;
  refused(region: ModelRegion): void;
}

/**
 * A coordinator and a model of its cluster, on one clock and with instant messages. Stores send
 * their heartbeats every ten seconds. Regions are reported by the test or, if {@link PdWorld.obeys}
 * is set, whenever they change.
 */
export class PdWorld {
  readonly pd: Coordinator;
  readonly model: PdModel;
  readonly counters = new OperatorCounters();
  nowUs = 0;
  /** Whether leaders execute PD's commands at once, and report it. */
  obeys = false;
  /** PD's last command to each region's leader. */
  readonly lastResponses = new Map<number, RegionHeartbeatResponse>();
  private readonly observer: PdCommandObserver;
  private nextId = FIRST_ID;
  private nextStoreHeartbeatUs = STORE_HEARTBEAT_US;

  constructor(
    options: Omit<CoordinatorOptions, 'nowUs' | 'stream' | 'allocId'> & { readonly seed: string },
    observer: PdCommandObserver,
  ) {
    this.observer = observer;
    this.pd = new Coordinator({
      ...options,
      nowUs: 0,
      stream: (label) => new Rng(options.seed, label),
      allocId: () => this.nextId++,
      observe: (operator, reason) => {
        this.counters.count(operator);
        options.observe?.(operator, reason);
      },
    });
    this.model = new PdModel(
      (info) => this.pd.askBatchSplit(info, 1, this.nowUs)[0] ?? { region: 0, peers: [] },
    );
  }

  /** Starts a store, which sends a heartbeat. */
  addStore(id: number): void {
    this.model.stores.set(id, { id, downUs: undefined });
    this.storeHeartbeat(id);
  }

  /** Sends a store's heartbeat. */
  storeHeartbeat(id: number): void {
    const regions = [...this.model.regions.values()];
    const here = regions.filter(({ info }) => info.peers.some(({ store }) => store === id));
    const led = regions.filter((region) => this.model.leaderStore(region) === id);
    const counts = { regionCount: here.length, leaderCount: led.length };
    this.pd.cluster.storeHeartbeat({ store: id, ...counts }, this.nowUs);
  }

  /** Sends the heartbeat of a region's leader. */
  heartbeat(region: ModelRegion): void {
    const { id } = region.info;
    const known = this.pd.cluster.region(id);
    const heartbeat = this.model.heartbeat(region, this.nowUs);
    const response = this.pd.regionHeartbeat(heartbeat, this.nowUs);
    const accepted = this.pd.cluster.region(id);
    if (accepted === known || accepted === undefined) this.observer.refused(region);
    if (response !== undefined) this.deliver(this.model.leaderStore(region), response);
  }

  /** The leaders of these regions report, where they can. */
  report(regions: readonly ModelRegion[]): void {
    for (const region of regions) {
      if (this.model.isUp(this.model.leaderStore(region))) this.heartbeat(region);
    }
  }

  /** Advances time, from one due task to the next. */
  elapse(lengthUs: number): void {
    const untilUs = this.nowUs + lengthUs;
    for (;;) {
      const modelUs = this.obeys ? this.nowUs + MODEL_STEP_US : untilUs;
      const dueUs = Math.max(this.nowUs, this.pd.nextDueUs);
      this.nowUs = Math.min(dueUs, this.nextStoreHeartbeatUs, modelUs, untilUs);
      if (this.nextStoreHeartbeatUs <= this.nowUs) this.heartbeatAll();
      if (this.obeys) this.report(this.model.pass(this.nowUs));
      if (this.pd.nextDueUs <= this.nowUs) this.tick();
      else if (this.nowUs === untilUs) break;
    }
    if (!this.obeys) this.report(this.model.pass(untilUs));
  }

  private heartbeatAll(): void {
    this.nextStoreHeartbeatUs = this.nowUs + STORE_HEARTBEAT_US;
    for (const store of this.model.stores.values()) {
      if (store.downUs === undefined) this.storeHeartbeat(store.id);
    }
    if (this.obeys) this.report([...this.model.regions.values()]);
  }

  private tick(): void {
    for (const { store, response } of this.pd.tick(this.nowUs)) this.deliver(store, response);
  }

  private deliver(store: number, response: RegionHeartbeatResponse): void {
    this.observer.onResponse(store, response);
    this.lastResponses.set(response.region, response);
    if (this.obeys) this.report(this.model.obey(response, this.nowUs));
  }
}
