/**
 * An *aimed read* reads the rows that a fault is affecting, and reads them again at the same
 * timestamp afterwards. `situations.ts` finds those rows, and this file runs the reads on servers
 * that Wavetank has started.
 *
 * TiDB does not report which replica has answered, so a read that is aimed at a lagging replica may
 * have missed it.
 */
import { hasFeature } from '../../../../base/releases.ts';
import { SECOND_US } from '../../../../base/time-units.ts';
import type { CaseContext } from '../../../../cases/shared/case.ts';
import { AimedReader, type ReadAim } from '../../../../cases/shared/reads/aimed-reader.ts';
import type { ReadTable } from '../../../../cases/shared/reads/index.ts';
import type { ServersSummary } from '../../../../reports/model/real-cluster.ts';
import { releaseOf } from '../../connect/server-info.ts';
import type { ClusterWatch } from '../cluster/cluster-watch.ts';
import type { RealWorld } from '../real-world.ts';
import type { MvccPort } from '../timestamps/mvcc-port.ts';
import { type AimedCluster, Situations } from './situations.ts';

const POLL_US = SECOND_US / 10;
/** Between two reads of a brief situation, and of one that may last for most of a run. */
const PAUSE_US = { brief: SECOND_US / 2, long: 1.5 * SECOND_US };
/** For each situation, so that a read which waits does not make the next one miss its moment. */
const READERS = 2;

const REPLICAS = ['leader', 'leader', 'follower', 'leader-and-follower'];
const LATER_REPLICAS = ['prefer-leader', 'closest-adaptive'];

export class AimedReads {
  /** PD then moves regions by itself, and the load must show that it has recovered. */
  isHealed = false;
  private isOver = false;
  private readonly reader: AimedReader;
  private readonly situations: Situations;

  constructor(
    private readonly world: RealWorld,
    ctx: CaseContext,
    table: ReadTable,
    cluster: ClusterWatch,
    mvcc: MvccPort,
  ) {
    const later = hasFeature(releaseOf(world.version), 'prefer-leader') ? LATER_REPLICAS : [];
    this.reader = new AimedReader(ctx, table, [...REPLICAS, ...later]);
    const situations = new Situations(aimedCluster(world, table, cluster, mvcc), table);
    this.situations = situations;
    const { points } = world.servers;
    if (points) points.onFired = (...firing) => situations.fired(...firing);
    this.follow(PAUSE_US.brief, async () => situations.heldCommit());
    this.follow(PAUSE_US.long, async () => situations.expiringLock());
    this.follow(PAUSE_US.brief, () => situations.laggingReplica());
    this.follow(PAUSE_US.long, async () => (this.isHealed ? undefined : situations.regionChange()));
    world.every(PAUSE_US.brief, async () => this.reader.countUntil());
    world.every(PAUSE_US.brief, async () => {
      if (!this.isOver) await this.reader.repeat(situations.nextNode());
    });
  }

  get summary(): Pick<ServersSummary, 'aimedReads'> {
    return { aimedReads: Object.fromEntries(this.reader.counts) };
  }

  async finish(): Promise<void> {
    this.isOver = true;
    this.reader.countUntil(Infinity);
    await this.situations.unpin();
  }

  private follow(pauseUs: number, nextAim: () => Promise<ReadAim | undefined>): void {
    const { world } = this;
    let dueUs = 0;
    const poll = async (): Promise<void> => {
      if (this.isOver || world.nowUs() < dueUs) return;
      dueUs = Infinity;
      const aim = await nextAim();
      dueUs = aim ? world.nowUs() + pauseUs : 0;
      if (aim?.rows.length) await this.reader.read(aim);
    };
    for (let i = 0; i < READERS; i++) world.every(POLL_US, poll);
  }
}

function aimedCluster(
  world: RealWorld,
  { definition: { name, key } }: ReadTable,
  { journal, zones }: ClusterWatch,
  mvcc: MvccPort,
): AimedCluster {
  return {
    periods: world.reports.periods,
    nodes: Array.from({ length: world.source.nodeCount }, (_, at) => world.sqlNode(at).name),
    nowUs: () => world.nowUs(),
    changedSince: (timeUs) => journal.changedSince(timeUs),
    async regionOf(row) {
      const primaryKey = Object.fromEntries(key.map((column) => [column, String(row[column])]));
      return (await mvcc.byPrimaryKey({ table: name, primaryKey }).catch(() => undefined))?.region;
    },
    async pin(node, store) {
      const isPossible = store === undefined || zones.has(store);
      return isPossible && (await world.contract?.statusPorts[node]?.setZone(store ?? '')) === true;
    },
  };
}
