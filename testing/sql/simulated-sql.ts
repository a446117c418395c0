import { setImmediate } from 'node:timers/promises';
import type { MemoryUsage } from '../../cluster/checks/memory/memory-record.ts';
import { createCluster } from '../../cluster/cluster.ts';
import type { BackgroundWork } from '../../cluster/shared/background-work.ts';
import type { Datum } from '../../cluster/shared/datum.ts';
import type { Database, ProfileName } from '../../cluster/shared/profiles.ts';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import type { LoadableCluster } from '../../cluster/surface.ts';
import { datumText as wireText } from '../../cluster/wire/rows.ts';

/** Time step while waiting for a result; virtual µs. */
const STEP_US = 1000;
/** Time for PD to elect a leader and get a heartbeat from every store; virtual µs. */
const UP_US = 30_000_000;

/** A small simulated cluster for SQL tests. Virtual time advances only while a test waits. */
export class SimulatedSql {
  readonly cluster: LoadableCluster;

  /** @param scaleDenominator memory sizes are divided by this factor */
  constructor(
    profile: ProfileName = 'v8.5.0',
    scaleDenominator = 1,
    tidb = 1,
    bugs: string[] = [],
    background?: BackgroundWork,
    database?: Database,
  ) {
    this.cluster = createCluster({
      seed: '1',
      tidb,
      tikv: 3,
      pd: 1,
      scaleDenominator,
      profile,
      database,
      bugs,
      background,
      drain: async () => setImmediate(),
    });
  }

  /** SQL memory usage so far. */
  get memory(): MemoryUsage {
    return this.cluster.memory();
  }

  /** The log lines of TiDB since the last call. */
  logs(): string[] {
    const lines: string[] = [];
    this.cluster.drainLogs((node, line) => {
      if (node.startsWith('tidb')) lines.push(line);
    });
    return lines;
  }

  /** Virtual time, µs. */
  get nowUs(): number {
    return this.cluster.nowUs();
  }

  /** Kills PD permanently, so that no more timestamps are issued. */
  killPd(): void {
    for (const { id, kind } of this.cluster.nodes()) if (kind === 'pd') this.cluster.kill(id);
  }

  /** Waits for the cluster to come up, then connects. Throws if that fails. */
  async connect(node?: number): Promise<Session> {
    if (this.cluster.nowUs() < UP_US) await this.cluster.advanceTo(UP_US);
    const session = await this.settle(this.cluster.source.connect(node), 60_000_000);
    if (session === undefined) throw new Error('no connection');
    return session;
  }

  /** Executes SQL and waits for the result, for up to ten virtual minutes. */
  async execute(session: Session, sql: string): Promise<QueryResult> {
    const result = await this.settle(session.execute(sql), 600_000_000);
    if (result === undefined) throw new Error(`no result for ${sql}`);
    return result;
  }

  /**
   * Advances time until a promise settles; returns undefined if it takes longer than `timeoutUs`.
   *
   * @param drain delivers a client's bytes before each step
   */
  async settle<T>(
    promise: Promise<T>,
    timeoutUs: number,
    drain?: () => Promise<void>,
  ): Promise<T | undefined> {
    const state: { value?: T; error?: unknown; done: boolean } = { done: false };
    promise.then(
      (value) => Object.assign(state, { value, done: true }),
      (error: unknown) => Object.assign(state, { error, done: true }),
    );
    const until = this.cluster.nowUs() + timeoutUs;
    while (!state.done && this.cluster.nowUs() < until) {
      await drain?.();
      await this.cluster.advanceTo(this.cluster.nowUs() + STEP_US);
    }
    if (state.error !== undefined) throw state.error;
    return state.value;
  }
}

/** A value in the format of the text protocol, with NULL as `NULL`. */
export function datumText(value: Datum): string {
  return value === null ? 'NULL' : wireText(value);
}
