import { SECOND_US } from '../../base/time-units.ts';
import { span } from '../../base/virtual-time.ts';
import { say } from '../../rules/message.ts';
import { type Check, defineCheck } from '../check.ts';
import { symptom } from '../evidence-parts.ts';
import type { Op } from '../history.ts';
import type { FaultPeriods } from './fault-periods.ts';
import { symptomsOfError } from './symptoms.ts';

/** A client that sends nothing for this long after an error is paced, and not waiting. */
const RETRY_US = 5 * SECOND_US;

interface Stall {
  readonly fromUs: number;
  readonly untilUs: number;
  readonly faults: readonly string[];
  readonly error: string;
}

/**
 * Requires progress during faults that leave a quorum, as TigerBeetle's simulator does. Any
 * response is progress, except an error that only a fault could explain.
 *
 * The rule is about the takeover, not about capacity. The scans of a large table can fill the cores
 * of the remaining stores, so time in which requests queue for them does not count.
 */
export class QuorumProgress {
  stall: Stall | undefined = undefined;
  /** The starts of the periods with a quorum that were longer than the bound. */
  private readonly longPeriods = new Set<number>();
  /** Those among them in which only the queues have excused a wait. */
  private readonly overloadedPeriods = new Set<number>();
  /** Since when the workload has had operations, and none was served. */
  private waitingSinceUs: number | undefined = undefined;
  private latestError = 'no response';
  private failedAtUs = 0;
  /** The start of the current wait, and how much of it had a queue. */
  private wait = { fromUs: -1, queuedUs: 0 };
  private previousStep = { nowUs: 0, queuedUs: 0 };

  /**
   * @param deadlineUs leaves out the time in which clients wait for each other
   * @param queuedUs the sum of each store's time with a CPU queue, which only a simulation knows
   */
  constructor(
    private readonly periods: FaultPeriods,
    private readonly deadlineUs: (fromUs: number, boundUs: number) => number,
    private readonly boundUs: number,
    private readonly queuedUs: () => number = () => 0,
  ) {}

  get examined(): number {
    return this.longPeriods.size - this.skipped;
  }

  get skipped(): number {
    return this.overloadedPeriods.size;
  }

  /** Takes an operation of the workload. */
  observe({ error = '', completedAtUs }: Op): void {
    if (error === '' || symptomsOfError(error).length === 0) {
      this.waitingSinceUs = undefined;
      this.latestError = 'no response';
      return;
    }
    this.waitingSinceUs ??= completedAtUs;
    this.latestError = error;
    this.failedAtUs = completedAtUs;
  }

  /** Called at every step of the safety phase. */
  update(nowUs: number, isInFlight: boolean): void {
    const { quorumSinceUs } = this.periods;
    const queuedUs = this.queuedInStep(nowUs);
    if (isInFlight) this.waitingSinceUs ??= nowUs;
    else if (nowUs - this.failedAtUs > RETRY_US) this.waitingSinceUs = undefined;
    if (quorumSinceUs === undefined) return;
    const fromUs = Math.max(quorumSinceUs, this.waitingSinceUs ?? nowUs);
    if (fromUs === this.wait.fromUs) this.wait.queuedUs += queuedUs;
    else this.wait = { fromUs, queuedUs: 0 };
    if (nowUs <= quorumSinceUs + this.boundUs) return;
    this.longPeriods.add(quorumSinceUs);
    if (nowUs > this.deadlineUs(fromUs, this.boundUs + this.wait.queuedUs)) {
      this.overloadedPeriods.delete(quorumSinceUs);
      const faults = this.periods.activeFaults;
      this.stall ??= { fromUs, untilUs: nowUs, faults, error: this.latestError };
    } else if (nowUs > this.deadlineUs(fromUs, this.boundUs))
      this.overloadedPeriods.add(quorumSinceUs);
  }

  /** The queues of several stores can overlap, and excuse no more than the step itself. */
  private queuedInStep(nowUs: number): number {
    const previous = this.previousStep;
    const queuedUs = this.queuedUs();
    this.previousStep = { nowUs, queuedUs };
    return Math.min(queuedUs - previous.queuedUs, nowUs - previous.nowUs);
  }
}

export const QUORUM_CHECK: Check<QuorumProgress> = defineCheck(
  'progress.with-quorum',
  (collector, { stall, examined, skipped }) => {
    collector.skipped['progress.with-quorum'] += skipped;
    if (stall === undefined) return examined;
    const { fromUs, untilUs, faults, error } = stall;
    const stalled = `no operation was served for ${span(untilUs - fromUs)}`;
    collector.add(untilUs, () => ({
      message: say`${stalled}, although ${faults.join(' and ')} left a quorum: ${error}`,
      evidence: symptom('the remaining servers take over', `${stalled}: ${error}`),
    }));
    return examined;
  },
);
