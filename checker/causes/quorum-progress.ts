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
  /** Periods with a quorum that were longer than the bound. */
  examined = 0;
  stall: Stall | undefined = undefined;
  private examinedSinceUs: number | undefined = undefined;
  /** Since when the workload has had operations, and none was served. */
  private waitingSinceUs: number | undefined = undefined;
  private latestError = 'no response';
  private failedAtUs = 0;
  /** The start of the current wait, and the time that all queues had lasted by then. */
  private wait = { fromUs: -1, queuedUs: 0 };

  /**
   * @param deadlineUs leaves out the time in which clients wait for each other
   * @param unqueuedUs the time without the stores' CPU queues, which only a simulation knows
   */
  constructor(
    private readonly periods: FaultPeriods,
    private readonly deadlineUs: (fromUs: number, boundUs: number) => number,
    private readonly boundUs: number,
    private readonly unqueuedUs?: () => number,
  ) {}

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
    if (isInFlight) this.waitingSinceUs ??= nowUs;
    else if (nowUs - this.failedAtUs > RETRY_US) this.waitingSinceUs = undefined;
    if (quorumSinceUs === undefined) return;
    const fromUs = Math.max(quorumSinceUs, this.waitingSinceUs ?? nowUs);
    const queuedUs = nowUs - (this.unqueuedUs?.() ?? nowUs);
    if (fromUs !== this.wait.fromUs) this.wait = { fromUs, queuedUs };
    const boundUs = this.boundUs + queuedUs - this.wait.queuedUs;
    if (nowUs <= quorumSinceUs + boundUs) return;
    if (this.examinedSinceUs !== quorumSinceUs) this.examined++;
    this.examinedSinceUs = quorumSinceUs;
    if (nowUs > this.deadlineUs(fromUs, boundUs))
      this.stall ??= {
        fromUs,
        untilUs: nowUs,
        faults: this.periods.activeFaults,
        error: this.latestError,
      };
  }
}

export const QUORUM_CHECK: Check<QuorumProgress> = defineCheck(
  'progress.with-quorum',
  (collector, { stall, examined }) => {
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
