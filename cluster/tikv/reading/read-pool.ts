import { Cpu, type Process } from '../../sim/index.ts';

/** The running times at which a task leaves the first and the second level. */
const LEVEL_LIMITS_US = [5000, 100_000];
/** A scan gives up its thread after this time. */
const SLICE_US = 1000;

/**
 * TiKV's unified read pool: a queue of three levels, which prefers tasks that have run little. So
 * a short read waits for a slice of a scan, not for its end. Source: yatp `queue/multilevel.rs`;
 * TiKV `read_pool.rs`, and `MAX_TIME_SLICE` of `tidb_query_executors`.
 *
 * An event for each slice would be most of a run. Instead a request gets the level of its whole
 * work at once, and queues only with work of that level and of shorter ones. The time that it takes
 * from longer work delays the requests that come after it.
 */
export class ReadPool {
  /** The last level, in which all work counts. */
  private readonly cpu: Cpu;
  private readonly levels: readonly { readonly limitUs: number; readonly cpu: Cpu }[];
  /** Until one of the threads ends its slice. */
  private readonly turnUs: number;

  constructor(
    private readonly process: Process,
    threads: number,
  ) {
    this.cpu = process.useCpu(threads);
    this.levels = LEVEL_LIMITS_US.map((limitUs) => {
      const cpu = new Cpu(process.world, process.node);
      cpu.reset(threads);
      return { limitUs, cpu };
    });
    this.turnUs = Math.ceil(SLICE_US / threads);
  }

  /** Does `us` of work, then calls `done`. */
  after(us: number, done: () => void): void {
    let endUs = this.cpu.reserve(us);
    for (const { limitUs, cpu } of this.levels) {
      if (us < limitUs) endUs = Math.min(endUs, cpu.reserve(us) + this.turnUs);
    }
    this.process.after(endUs - this.process.world.nowUs, done);
  }
}
