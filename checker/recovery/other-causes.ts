/** What can slow a cluster down without being a defect. */
import { collapseOf, isWaiting, type LoadSample, latencyUsOf, rateOf } from './load-sample.ts';
import type { Stretch } from './stretches.ts';

/** The average use of the servers' machine in an interval, in cores. */
export interface MachineLoad {
  readonly cores: number;
  readonly servers: number;
  /** Other processes, Wavetank's own among them, and time that a hypervisor has taken. */
  readonly others: number;
  /** Idle while waiting for a disk. */
  readonly ioWait: number;
}

/** Shares of all cores. On a machine with idle cores, nobody waits for one. */
const SATURATED = 0.7;
const TAKEN = 0.15;
const IO_WAIT_CORES = 0.5;

/** Says how the machine has become busier, if that could have slowed the servers down. */
export function busyNeighbour(now: MachineLoad, before: MachineLoad): string | undefined {
  const { cores, servers, others, ioWait } = now;
  if (ioWait - before.ioWait >= IO_WAIT_CORES) return 'the machine was waiting for its disks';
  const hasTaken = servers + others >= SATURATED * cores && others - before.others >= TAKEN * cores;
  if (!hasTaken) return undefined;
  const [used, usual] = [others.toFixed(1), before.others.toFixed(1)];
  return `other processes used ${used} of ${cores} cores, up from ${usual}`;
}

/**
 * The deadlock detector does not see a prewrite's wait, so a cycle with one lasts until a lock's
 * TTL expires, and other clients queue behind it. A short baseline may have had no such cycle.
 */
export function contentionExplains({ contendedUs, busyUs }: LoadSample): boolean {
  return contendedUs > busyUs / 2;
}

/** Of independent events that are expected this often, none occurs in one sample of a thousand. */
const SURELY_SEEN = 7;

/**
 * Whether the slowdown is that of a few operations, which the healthy load may have lacked by
 * chance. For example, one transaction in 24 waits a second for the style `lock-timeout`.
 */
export function chanceExplains(sample: LoadSample, healthy: LoadSample, usualUs: number): boolean {
  const slowShare = sample.slow / Math.max(1, sample.ended);
  if (slowShare >= 1 / 2 || slowShare * healthy.ended >= SURELY_SEEN) return false;
  // The time of a client that hangs remains.
  const others = { ...sample, busyUs: sample.busyUs - sample.slowUs };
  return collapseOf(others, healthy, usualUs) === undefined;
}

/** A transfer writes two rows. */
const VERSIONS_PER_OPERATION = 2;

/**
 * Assumes that latency grows at most in proportion to the stored versions. Then every interval,
 * even one with faults, limits the latency that growth can explain later.
 */
export class DataGrowth {
  private leastUsPerVersion = Number.POSITIVE_INFINITY;

  /** @param versions the rows that the setup has loaded */
  constructor(private versions: number) {}

  get explainedLatencyUs(): number {
    return this.leastUsPerVersion * this.versions;
  }

  add(operations: number): void {
    this.versions += VERSIONS_PER_OPERATION * operations;
  }

  /** The latest operations have had this latency. */
  measured(operations: number, latencyUs: number): void {
    const averageVersions = this.versions - (VERSIONS_PER_OPERATION * operations) / 2;
    this.leastUsPerVersion = Math.min(this.leastUsPerVersion, latencyUs / averageVersions);
  }
}

/** The estimates below are rough. */
const GROWTH_MARGIN = 2;
/** A queue near its capacity loses more of the rate, or varies more in latency. */
const LEVEL = { rateShare: 0.9, latencyFactor: 1.25 };

/**
 * Whether a slowdown could follow from each operation costing `grownUs`.
 *
 * @param pausesUs the clients' think time in an operation, which does not grow
 */
export function growthExplains(
  { sample, fastest, grownUs }: Stretch,
  baseline: LoadSample,
  pausesUs: number,
): boolean {
  const growth = grownUs / latencyUsOf(baseline);
  const hasLostMore = GROWTH_MARGIN * growth * rateOf(fastest) < rateOf(baseline);
  if (hasLostMore && isWaiting(fastest)) return false;
  const isLevel =
    rateOf(sample) >= LEVEL.rateShare * rateOf(baseline) &&
    latencyUsOf(sample) <= LEVEL.latencyFactor * latencyUsOf(fastest);
  const slowdown = isLevel ? growth : withQueueing(baseline, growth);
  return latencyUsOf(fastest) <= GROWTH_MARGIN * slowdown * latencyUsOf(baseline) + pausesUs;
}

/** A paced load queues ever longer as it nears the capacity. The model is one queue (M/M/1). */
function withQueueing({ busyUs, lengthUs }: LoadSample, growth: number): number {
  const utilization = busyUs / (busyUs + lengthUs);
  return (growth * (1 - utilization)) / Math.max(0, 1 - growth * utilization);
}
