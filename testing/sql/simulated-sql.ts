import { setImmediate } from 'node:timers/promises';
import { createCluster } from '../../cluster/cluster.ts';
import type { MemoryUsage } from '../../cluster/inspect/memory-record.ts';
import type { Datum } from '../../cluster/shared/datum.ts';
import type { ProfileName } from '../../cluster/shared/profiles.ts';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import type { SimulatedCluster } from '../../cluster/surface.ts';
import { datumText as wireText } from '../../cluster/wire/rows.ts';

/** Step of time while an answer is awaited; virtual µs. */
const STEP_US = 1000;
/** Time until PD has a leader and has heard of all stores; virtual µs. */
const UP_US = 30_000_000;

/** A small simulated cluster for tests that talk SQL; virtual time passes only while they wait. */
export class SimulatedSql {
  private readonly cluster: SimulatedCluster;

  /** @param scaleDenominator memory is smaller by this factor */
  constructor(profile: ProfileName = 'v8.5.0', scaleDenominator = 1) {
    this.cluster = createCluster({
      seed: '1',
      tidb: 1,
      tikv: 3,
      pd: 1,
      scaleDenominator,
      profile,
      bugs: [],
      drain: async () => setImmediate(),
    });
  }

  /** Use of memory by SQL so far. */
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

  /** Ends PD for good: nothing gets a timestamp any more. */
  killPd(): void {
    for (const { id, kind } of this.cluster.nodes()) if (kind === 'pd') this.cluster.kill(id);
  }

  /** A connection to a cluster that has come up. Throws if none can be had. */
  async connect(): Promise<Session> {
    if (this.cluster.nowUs() < UP_US) await this.cluster.advanceTo(UP_US);
    const session = await this.settle(this.cluster.source.connect(), 60_000_000);
    if (session === undefined) throw new Error('no connection');
    return session;
  }

  /** Runs a text to its end, however long that takes. */
  async execute(session: Session, sql: string): Promise<QueryResult> {
    const result = await this.settle(session.execute(sql), 600_000_000);
    if (result === undefined) throw new Error(`no answer to ${sql}`);
    return result;
  }

  /** Lets time pass until a promise is settled; undefined if it is not within `patienceUs`. */
  async settle<T>(promise: Promise<T>, patienceUs: number): Promise<T | undefined> {
    const state: { value?: T; error?: unknown; done: boolean } = { done: false };
    promise.then(
      (value) => Object.assign(state, { value, done: true }),
      (error: unknown) => Object.assign(state, { error, done: true }),
    );
    const until = this.cluster.nowUs() + patienceUs;
    while (!state.done && this.cluster.nowUs() < until) {
      await this.cluster.advanceTo(this.cluster.nowUs() + STEP_US);
    }
    if (state.error !== undefined) throw state.error;
    return state.value;
  }
}

/** A value as the text protocol spells it; NULL by that name. */
export function datumText(value: Datum): string {
  return value === null ? 'NULL' : wireText(value);
}
