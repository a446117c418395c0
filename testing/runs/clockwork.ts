import { setImmediate } from 'node:timers/promises';
import { SECOND_US } from '../../base/time-units.ts';
import type { Case, CaseContext } from '../../cases/shared/case.ts';
import type { Deadline } from '../../cases/shared/client/deadline.ts';
import { unjudgedSource } from '../../cases/shared/statements/recorded-session.ts';
import { MemoryRecord, type MemoryUsage } from '../../cluster/checks/memory/memory-record.ts';
import type { Truth } from '../../cluster/inspect/truth.ts';
import { NO_DURATIONS } from '../../cluster/shared/durations.ts';
import type { ClusterCounters, SimulatedCluster } from '../../cluster/surface.ts';
import { simulatedSite } from '../../nemesis/inject/index.ts';
import { Collector } from '../../rules/collector.ts';
import type { PhasesInput } from '../../runner/phases/input-and-result.ts';
import { SIMULATION } from '../../runner/settings/simulated-target.ts';
import { simulatedPhases } from '../../runner/simulation/simulated-phases.ts';
import { BareSurface } from '../faults/bare-surface.ts';
import { valid } from '../samples/check-results.ts';

/** The truth about a cluster in which nothing has happened. */
export const NOTHING_KNOWN: Truth = {
  fateOf: () => undefined,
  commitTsOf: () => undefined,
  undecided: () => new Set(),
  unanswered: () => new Set(),
  prewriteBlockedUntilUs: () => 0,
  commitsOrdered: () => 0,
  misorder: () => undefined,
  stranded: () => undefined,
  timestampUs: () => 0,
  tables: () => [],
  held: () => [],
  rowAt: () => [],
};

/** A cluster of one idle node, in which only time passes. */
export class EmptyWorld extends BareSurface implements SimulatedCluster {
  readonly database = 'tidb';
  readonly collector = new Collector();
  readonly source = { nodeCount: 1, connect: () => Promise.reject(new Error('no server')) };
  readonly checkpoints = [];
  events = 0;
  stopped = false;
  private now = 0;
  private queue: { timeUs: number; action: () => void }[] = [];

  constructor() {
    super(['tikv-0']);
  }

  /** Whether the one node is up. */
  get alive(): boolean {
    return this.isAlive(1);
  }

  nowUs(): number {
    return this.now;
  }
  at(timeUs: number, action: () => void): void {
    this.queue.push({ timeUs, action });
    this.queue.sort((a, b) => a.timeUs - b.timeUs);
  }
  sleep(us: number): Promise<void> {
    return new Promise((resolve) => this.at(this.now + us, resolve));
  }
  async advanceTo(untilUs: number): Promise<void> {
    await setImmediate();
    while ((this.queue[0]?.timeUs ?? Number.POSITIVE_INFINITY) <= untilUs) {
      const event = this.queue.shift();
      this.now = event?.timeUs ?? this.now;
      this.events++;
      event?.action();
      await setImmediate();
    }
    this.now = untilUs;
  }
  hash(): string {
    return this.events.toString(16).padStart(16, '0');
  }
  memory(): MemoryUsage {
    return Object.assign(new MemoryRecord(() => {}), { measured: 1 });
  }

  readonly truth = { ...NOTHING_KNOWN };

  tolerate(): void {}

  auditIfDue(): void {}

  finalAudit(): void {}

  leadership() {
    return { leaders: [], borders: [], moves: [], leases: [], issues: [] };
  }

  counters(): ClusterCounters {
    return {
      leaderTransfers: 0,
      elections: 0,
      splits: 0,
      merges: 0,
      peerMoves: 0,
      tsoOutages: 0,
      replicaReads: 0,
      withoutTso: NO_DURATIONS,
      leaderless: NO_DURATIONS,
    };
  }
  drainLogs(sink: (node: string, line: string, atUs: number) => void): void {
    sink('tikv-0', `${this.events} events`, this.nowUs());
  }
  drainRecords(): void {}
  stop(): void {
    this.stopped = true;
  }
}

/** The parts of a run's input that its cluster decides. */
export function simulated(
  cluster: EmptyWorld,
): Pick<PhasesInput, 'cluster' | 'target' | 'faults' | 'source' | 'context'> {
  return {
    cluster,
    target: simulatedPhases(cluster, true),
    faults: simulatedSite(cluster),
    source: unjudgedSource(cluster.source, cluster),
    context: SIMULATION.context,
  };
}

/** A case that records when its phases start, and completes one operation per second. */
export class Clockwork implements Case {
  readonly name = 'clockwork';
  readonly summary = '';
  readonly settings = [];
  readonly seen: string[] = [];
  private readonly world: EmptyWorld;

  constructor(world: EmptyWorld) {
    this.world = world;
  }

  async setup(ctx: CaseContext): Promise<void> {
    this.note('setup', ctx);
    await ctx.sleepUs(2 * SECOND_US);
  }

  async run(ctx: CaseContext, deadline: Deadline): Promise<void> {
    this.note('run', ctx);
    while (!deadline.hasPassed && !ctx.stopping()) {
      const invokedAtUs = ctx.nowUs();
      await ctx.sleepUs(SECOND_US);
      const outcome = this.world.alive ? 'ok' : 'fail';
      const completedAtUs = ctx.nowUs();
      const op = {
        process: 0,
        f: 'tick',
        outcome,
        value: null,
        invokedAtUs,
        completedAtUs,
      } as const;
      ctx.history.record(op);
    }
  }

  async finish(ctx: CaseContext): Promise<void> {
    this.note('finish', ctx);
    await ctx.sleepUs(SECOND_US);
  }

  checker() {
    return { observe: () => {}, conclude: () => [valid('clockwork.ticks')] };
  }

  private note(phase: string, ctx: CaseContext): void {
    this.seen.push(
      `${phase} at ${ctx.nowUs() / SECOND_US}s, node ${this.world.alive ? 'up' : 'down'}`,
    );
  }
}
