/**
 * This folder makes sure that a run on real servers tests distributed transactions. It splits the
 * workload's small tables into several regions, follows those regions through PD, and records
 * whether each fault has affected any of them.
 */
import { SECOND_US } from '../../../../base/time-units.ts';
import { failureText, ignoreFailure } from '../../../../cases/shared/responses.ts';
import { ADDED_PREFIX } from '../../../../cases/shared/schema-changes/changes.ts';
import type { Session } from '../../../../cluster/shared/session.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import type { ArmedFault } from '../../../../nemesis/inject/index.ts';
import type { ClusterSample, ServersSummary } from '../../../../reports/model/real-cluster.ts';
import { partitionRanges, tablesOfCase } from '../../connect/case-tables.ts';
import { type HexRange, isOwnZone, type PdRegion } from '../../connect/pd-api.ts';
import { inSession } from '../../connect/server-queries.ts';
import type { RealWorld } from '../real-world.ts';
import { RegionJournal } from '../timestamps/region-journal.ts';
import { BlockedPrewrites } from './blocked-prewrites.ts';
import { CommitMetrics } from './commit-metrics.ts';
import { EvenSample } from './even-sample.ts';
import { effectOnRegions } from './fault-effects.ts';
import { TableSplitter } from './table-splitter.ts';
import { WorkloadRegions } from './workload-regions.ts';

const REGIONS_US = SECOND_US;
const SAMPLE_US = 10 * SECOND_US;
const SPLIT_US = 10 * SECOND_US;

/** Each key has a region for every store, within these bounds. */
const PARTS = { least: 4, most: 8 };

/** Keeps the tables of a case distributed over TiKV, and observes their regions and commits. */
export class ClusterWatch {
  readonly samples = new EvenSample<ClusterSample>();
  readonly journal = new RegionJournal();
  readonly blockedPrewrites = new BlockedPrewrites(SAMPLE_US);
  /** The stores that are a zone of their own. */
  readonly zones = new Set<string>();
  /** The latest fault of each kind and target. */
  readonly faults = new Map<string, { planned: PlannedFault; armed: ArmedFault }>();
  /** Why the tables are not split, until they have been once. */
  splitFailure: string | undefined = undefined;
  private readonly regions = new WorkloadRegions();
  private readonly commits = new CommitMetrics();
  private readonly stores = new Map<string, number>();
  private readonly versions = new Set<string>();
  private splitters: readonly TableSplitter[] | undefined = undefined;
  private ranges: readonly HexRange[] = [];
  private sampledViews = 0;
  private node = 0;
  private isFrozen = false;

  /** @param splits false for a case that creates and splits tables as it goes */
  constructor(
    private readonly world: RealWorld,
    private readonly splits: boolean,
  ) {}

  /** Called once the tables are loaded. */
  async start(): Promise<void> {
    const { world } = this;
    await this.readStores().catch(() => {});
    this.splitFailure = await this.tendTables().then(() => undefined, failureText);
    await this.readRegions();
    await this.sample();
    world.every(REGIONS_US, () => this.readRegions());
    world.every(SAMPLE_US, () => this.sample());
    world.every(SPLIT_US, async () => {
      if (!this.isFrozen) await this.tendTables().catch(ignoreFailure);
    });
  }

  /** The bytes that each region of the workload has lately served; undefined without a view. */
  async readFlow(): Promise<string | undefined> {
    return (await this.view())?.map((region) => region.read_bytes).join();
  }

  /** The final audit moves leaders itself, which is no effect of the run. */
  freeze(): void {
    this.isFrozen = true;
  }

  /** Adds its effect on the workload's regions to a fault. */
  observe(planned: PlannedFault, armed: ArmedFault): void {
    this.faults.set(`${planned.fault} ${planned.target}`, { planned, armed });
    Object.assign(armed, effectOnRegions(planned, armed.hit, this.regions, this.stores));
  }

  summary(): Omit<ServersSummary, 'shortfalls'> {
    const { regions, commits } = this;
    const { points } = this.world.servers;
    return {
      versions: [this.world.version.name, ...this.versions],
      ...(points && { interruptedCommits: points.interruptions.counts }),
      ...(regions.views > 0 && { regionChanges: regions.changes }),
      ...(commits.total && { commits: commits.total }),
    };
  }

  private async readStores(): Promise<void> {
    const { servers } = this.world;
    if (servers.pd === undefined) return;
    for (const store of await servers.pd.stores()) {
      const { id, address, status_address: status = '', version } = store;
      const name = servers.nodeAt?.(address) ?? servers.nodeAt?.(status) ?? address;
      this.stores.set(name, id);
      if (isOwnZone(store, name)) this.zones.add(name);
      if (version) this.versions.add(`TiKV v${version.replace(/^v/, '')}`);
    }
    this.versions.add(`PD ${await servers.pd.version()}`);
  }

  /** A PD without a leader has no view, and the previous one stays. */
  private async readRegions(): Promise<void> {
    const view = await this.view();
    if (view === undefined || this.isFrozen) return;
    this.regions.update(view);
    this.journal.update(view, this.stores, this.world.nowUs());
  }

  private async view(): Promise<PdRegion[] | undefined> {
    const { pd } = this.world.servers;
    const views =
      pd && (await Promise.all(this.ranges.map((range) => pd.regionsIn(range))).catch(() => []));
    return views?.length ? views.flat() : undefined;
  }

  private async sample(): Promise<void> {
    const { world, regions, commits } = this;
    for (const [node, port] of (world.contract?.statusPorts ?? []).entries()) {
      const metrics = (await port.metrics()) ?? '';
      commits.add(node, metrics);
      this.blockedPrewrites.add(node, metrics, world.nowUs());
    }
    const shares = [...this.stores].map(([name, id]) => [name, regions.shareOf(id)] as const);
    this.samples.add({
      atUs: world.nowUs(),
      ...(regions.views > this.sampledViews && { stores: Object.fromEntries(shares) }),
      ...(commits.total && { commits: commits.total }),
    });
    this.sampledViews = regions.views;
  }

  /** The nodes take turns, because one may be down for minutes. */
  async tendTables(): Promise<void> {
    await inSession(this.world.source.connect(this.node++), async (session) => {
      await this.findTables(session);
      await session.execute(`SET tidb_wait_split_region_timeout = ${(2 * SPLIT_US) / SECOND_US}`);
      for (const splitter of this.splitters ?? []) await splitter.ensureSplit(session);
      this.splitFailure = undefined;
    });
  }

  private async findTables(session: Session): Promise<void> {
    // Scratch tables come and go, and are no part of the workload.
    const tables = (await tablesOfCase(session)).filter(
      ({ name }) => !name.startsWith(ADDED_PREFIX),
    );
    // A change of partitions gives a table other ids.
    this.ranges = [...tables.map(({ range }) => range), ...(await partitionRanges(session))];
    const parts = Math.min(PARTS.most, Math.max(PARTS.least, this.stores.size));
    if (this.splits) this.splitters ??= tables.map(({ name }) => new TableSplitter(name, parts));
  }
}
