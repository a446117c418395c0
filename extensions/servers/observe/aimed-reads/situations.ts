/** Finds the rows that the faults of a run have put in trouble. */
import { SECOND_US } from '../../../../base/time-units.ts';
import type { ReadAim } from '../../../../cases/shared/reads/aimed-reader.ts';
import type { ReadTable } from '../../../../cases/shared/reads/index.ts';
import type { FaultPeriod, FaultPeriods } from '../../../../checker/causes/fault-periods.ts';
import { stopsServer } from '../../../../checker/causes/fault-table.ts';
import { identityOf, type RowCells } from '../../../../checker/timestamps/selection.ts';
import type { FaultPointName } from '../../../../cluster/shared/fault-points.ts';
import { FAULT_KINDS } from '../../../../nemesis/faults/fault-kinds.ts';
import type { TargetKind } from '../../../../nemesis/faults/targets.ts';

/** What a point does to its transaction. Locks that are `left` outlast it. */
const EFFECTS: Readonly<Partial<Record<FaultPointName, 'held' | 'expiring' | 'left'>>> = {
  'txn.prewrite.delay': 'held',
  'txn.commit.delay': 'held',
  'txn.prewrite.lose-response': 'held',
  'txn.commit.lose-response': 'held',
  'txn.short-ttl': 'expiring',
  'txn.lock.delay': 'expiring',
  'txn.rollback.delay': 'expiring',
  'txn.skip-secondaries': 'left',
  'txn.skip-cleanup': 'left',
};

/** For so long after an event, locks stay unresolved, and cached routes stay out of date. */
const RECENT_US = 2 * SECOND_US;
/** A store that has returned needs about this long to catch up. */
const CATCH_UP_US = 5 * SECOND_US;
/** A firing is known up to this long after it has happened. */
const LOG_LAG_US = SECOND_US / 2;
const LATEST_ROWS = 8;
/** To tell the region of a row, a store reads all its versions. */
const LOCATED_ROWS = 3;

/** What the situations need of a cluster. */
export interface AimedCluster {
  readonly periods: FaultPeriods;
  /** The names of the TiDB nodes, by their index. */
  readonly nodes: readonly (string | undefined)[];
  nowUs(): number;
  /** The regions of the workload that PD has shown to change since then. */
  changedSince(timeUs: number): readonly number[];
  regionOf(row: RowCells): Promise<number | undefined>;
  /** Makes a store, or none, the closest of a TiDB node. Resolves to whether that has worked. */
  pin(node: number, store: string | undefined): Promise<boolean>;
}

interface Firing {
  readonly node: string | undefined;
  readonly startTs?: string | undefined;
  readonly atUs: number;
  readonly leavesLocks: boolean;
}

export class Situations {
  private held: Firing[] = [];
  private expiring: Firing[] = [];
  private readonly pinned = new Set<number>();
  private turn = 0;

  constructor(
    private readonly cluster: AimedCluster,
    private readonly table: ReadTable,
  ) {}

  fired(point: FaultPointName, node: string, startTs: string | undefined): void {
    const effect = EFFECTS[point];
    if (effect === undefined) return;
    const atUs = this.cluster.nowUs();
    const list = effect === 'held' ? 'held' : 'expiring';
    const others = this[list].filter(
      (old) => old.atUs > atUs - RECENT_US && (old.startTs !== startTs || old.node !== node),
    );
    this[list] = [{ node, startTs, atUs, leavesLocks: effect === 'left' }, ...others];
  }

  /** They take turns. One without a fault is preferred, and then one other than `avoided`. */
  nextNode(avoided?: string): number {
    const healthy = this.healthyNodes();
    const others = healthy.filter((index) => this.cluster.nodes[index] !== avoided);
    return others[this.turn++ % others.length] ?? healthy[0] ?? 0;
  }

  heldCommit(): ReadAim | undefined {
    return this.ofTransactions('held commit', this.held);
  }

  /** A TiDB node that is down or cut off sends no heartbeats for its locks. */
  expiringLock(): ReadAim | undefined {
    const ofNodes = this.outages('tidb', 0).map(({ name, period }) => ({
      node: name,
      atUs: period.fromUs,
      leavesLocks: true,
    }));
    const named = this.expiring.filter(({ startTs }) => startTs !== undefined);
    return this.ofTransactions('expiring lock', [...ofNodes, ...named, ...this.expiring]);
  }

  /** PD does not tell in advance which region a scheduler changes, so any recent row may do. */
  async regionChange(): Promise<ReadAim | undefined> {
    const { cluster } = this;
    const changed = cluster.changedSince(cluster.nowUs() - RECENT_US);
    const isDue = cluster.periods
      .since(cluster.nowUs())
      .some(({ fault }) => fault === 'scheduler' || fault === 'region_operation');
    if (changed.length === 0 && !isDue) return undefined;
    const { table } = this;
    const latest = new Map(
      table.latestRows(LATEST_ROWS).map((row) => [identityOf(table.layout, row), row]),
    );
    const rows = [...latest.values()].slice(-LOCATED_ROWS);
    const regions = await Promise.all(rows.map(async (row) => (await cluster.regionOf(row)) ?? 0));
    const region = regions.find((id) => changed.includes(id)) ?? regions.at(-1) ?? 0;
    return {
      situation: 'region change',
      rows: rows.filter((_, at) => regions[at] === region),
      node: this.nextNode(),
      lasts: () => false,
      wasMetAt: (sentAtUs) => cluster.changedSince(sentAtUs - RECENT_US).includes(region),
    };
  }

  /** The store lacks the latest writes. */
  async laggingReplica(): Promise<ReadAim | undefined> {
    const { cluster } = this;
    const outages = this.outages('tikv', CATCH_UP_US);
    const outage = outages[Math.floor(cluster.nowUs() / RECENT_US) % outages.length];
    if (outage === undefined) return void (await this.unpin());
    const { name, period } = outage;
    // The stale reads of all clients of that node go to the store too, so it is always the same.
    const node = this.healthyNodes().at(-1) ?? 0;
    const isPinned = await cluster.pin(node, name);
    if (isPinned) this.pinned.add(node);
    const fromUs = (): number => (FAULT_KINDS[period.fault].impact === 'down' ? period.untilUs : 0);
    const committed = this.table.writes.filter(
      (one) => one.transaction?.operation?.outcome === 'ok',
    );
    return {
      situation: 'lagging replica',
      rows: committed.slice(-LATEST_ROWS).map(({ row }) => row),
      node,
      isPinned,
      lasts: () => cluster.nowUs() < period.untilUs,
      wasMetAt: (atUs) => isPinned && atUs >= fromUs() && atUs < period.untilUs + CATCH_UP_US,
    };
  }

  async unpin(): Promise<void> {
    for (const node of this.healthyNodes())
      if (this.pinned.has(node) && (await this.cluster.pin(node, undefined)))
        this.pinned.delete(node);
  }

  /** Some firings name no transaction, and one under autocommit has no start_ts until it ends. */
  private ofTransactions(situation: string, firings: readonly Firing[]): ReadAim | undefined {
    const nowUs = this.cluster.nowUs();
    for (const { node, startTs, atUs, leavesLocks } of firings) {
      if (atUs < nowUs - RECENT_US) continue;
      const { transaction: aimed } =
        this.table.writes.findLast(({ transaction }) => {
          if (transaction === undefined || transaction.node !== node) return false;
          const { info, isAutocommit, endedAtUs = Infinity } = transaction;
          const isNamed = !startTs || (info ? info.startTs === startTs : isAutocommit);
          return isNamed && endedAtUs > (leavesLocks ? atUs - LOG_LAG_US : nowUs);
        }) ?? {};
      if (aimed === undefined) continue;
      return {
        situation,
        rows: this.table.writes.filter((one) => one.transaction === aimed).map(({ row }) => row),
        // A fault may be about to kill its own node.
        node: this.nextNode(node),
        lasts: () => aimed.endedAtUs === undefined,
        wasMetAt: (sentAtUs) =>
          sentAtUs < (aimed.endedAtUs ?? Infinity) ||
          (leavesLocks && (startTs !== undefined || aimed.operation?.outcome === 'info')),
      };
    }
    return undefined;
  }

  private healthyNodes(): number[] {
    const troubled = this.outages('tidb', 0).map(({ name }) => name);
    return this.cluster.nodes.flatMap((name, index) => (troubled.includes(name) ? [] : index));
  }

  /** Those that last, or have ended within that time. */
  private outages(
    kind: TargetKind,
    withinUs: number,
  ): { name: string | undefined; period: FaultPeriod }[] {
    return this.cluster.periods
      .since(this.cluster.nowUs() - withinUs)
      .filter(({ fault }) => stopsServer(fault))
      .flatMap((period) =>
        period.targets
          .filter((target) => target.kind === kind)
          .map(({ name }) => ({ name, period })),
      );
  }
}
