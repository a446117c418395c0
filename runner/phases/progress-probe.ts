/**
 * Commits writes to a table of its own, for `progress.with-quorum`. That check requires nothing
 * while a node is slow or partly reachable, because such a node may remain the leader.
 */
import { NO_QUOTA, setQuota } from '../../cases/shared/pressure/session-quota.ts';
import { failureText, ignoreFailure } from '../../cases/shared/responses.ts';
import type { QuorumProgress } from '../../checker/causes/quorum-progress.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import type { World } from './world.ts';

export const PROBE_TABLE = 'wavetank_progress';
const CREATE_TABLE = `CREATE TABLE ${PROBE_TABLE} (id BIGINT PRIMARY KEY)`;

/** A probe writes a new row into each of these ranges, so it never waits for an earlier one. */
const RANGE_STARTS = [0, 1, 2, 3, 4, 5].map((range) => range * 1_000_000_000);

/** The client of `progress.with-quorum`, with its own table and a connection for each write. */
export class ProgressProbe {
  /** The probes that have not ended. */
  running = 0;
  private begun = 0;
  /** The name of the table, once it exists. */
  private table: string | undefined;

  constructor(
    private readonly cluster: Pick<World, 'source' | 'nowUs' | 'defineProbeTable'>,
    private readonly progress: QuorumProgress,
  ) {}

  /**
   * On real servers DDL can be slow under faults, so the table is created before them. A split also
   * scatters its leaders over the stores. The simulation defines it at the first probe, so that the
   * start of a trace does not depend on later faults, which `shrink` removes.
   */
  async prepare({ faults }: FaultPlan): Promise<void> {
    const hasLongFault = faults.some(({ atUs, untilUs }) => untilUs - atUs > this.progress.boundUs);
    if (this.cluster.defineProbeTable || !hasLongFault) return;
    const points = RANGE_STARTS.map((start) => `(${start})`).join(', ');
    await this.inSession(async (session) => {
      await session.execute(CREATE_TABLE);
      this.table = PROBE_TABLE;
      await session.execute(`SPLIT TABLE ${PROBE_TABLE} BY ${points}`).catch(ignoreFailure);
    });
  }

  /** Called at every step of the safety phase. */
  step(): void {
    const { cluster, progress } = this;
    const canProbe = (this.table ?? cluster.defineProbeTable) !== undefined;
    if (!canProbe || !progress.update(cluster.nowUs())) return;
    this.table ??= cluster.defineProbeTable?.(CREATE_TABLE);
    void this.probe();
  }

  private async probe(): Promise<void> {
    const id = ++this.begun;
    const rows = RANGE_STARTS.map((start) => `(${start + id})`).join(', ');
    this.running++;
    const error = await this.inSession(async (session) => {
      await setQuota(session, NO_QUOTA);
      await session.execute('BEGIN OPTIMISTIC');
      await session.execute(`INSERT INTO ${this.table} VALUES ${rows}`);
      await session.execute('COMMIT');
    }).then(() => undefined, failureText);
    this.running--;
    this.progress.probeEnded(this.cluster.nowUs(), error);
  }

  private async inSession(work: (session: Session) => Promise<void>): Promise<void> {
    const { source } = this.cluster;
    const session = await source.connect(this.begun % source.nodeCount);
    try {
      await work(session);
    } finally {
      session.close();
    }
  }
}
