import { span } from '../../base/virtual-time.ts';
import { Collector } from '../../rules/collector.ts';
import { say } from '../../rules/message.ts';
import { type Check, defineCheck } from '../check.ts';
import { symptom } from '../evidence-parts.ts';
import type { FaultPeriods } from './fault-periods.ts';

/** Each probe is a new chance, even if the earlier ones are still waiting for a dead server. */
const PROBES_PER_BOUND = 6;

/**
 * Requires progress during faults that leave a quorum, as TigerBeetle's simulator does. Progress
 * means that a probe commits a write. The workload's own operations prove nothing: its clients
 * pause, wait for each other's locks, and hold connections that an earlier fault has broken.
 */
export class QuorumProgress {
  readonly collector = new Collector();
  private readonly guard = this.collector.guard(['progress.with-quorum']);
  hasStalled = false;
  /** The starts of the periods with a quorum that were longer than the bound. */
  readonly longPeriods = new Set<number>();
  private probedUs = 0;
  private committedUs = 0;
  private latestError: string | undefined = undefined;

  constructor(
    private readonly periods: Pick<FaultPeriods, 'quorumSinceUs' | 'activeFaults'>,
    readonly boundUs: number,
  ) {}

  /** @param error undefined if the probe has committed */
  probeEnded(nowUs: number, error: string | undefined): void {
    if (error === undefined) this.committedUs = nowUs;
    this.latestError = error;
  }

  /** Called at every step of the safety phase. Returns whether a probe must begin. */
  update(nowUs: number): boolean {
    const { guard } = this;
    // A probe that has not begun would look like a stall.
    return guard.failure === undefined && guard.run(() => this.advance(nowUs)) === true;
  }

  private advance(nowUs: number): boolean {
    const { boundUs, periods } = this;
    const { quorumSinceUs } = periods;
    if (quorumSinceUs === undefined || this.hasStalled) return false;
    if (nowUs > quorumSinceUs + boundUs) this.longPeriods.add(quorumSinceUs);
    const fromUs = Math.max(quorumSinceUs, this.committedUs);
    if (nowUs > fromUs + boundUs) {
      const error = this.latestError ?? 'no response';
      const stalled = `no write on a new connection committed for ${span(nowUs - fromUs)}`;
      this.hasStalled = true;
      this.collector.report('progress.with-quorum', nowUs, {
        message: say`${stalled}, although ${periods.activeFaults.join(' and ')} left a quorum: ${error}`,
        evidence: symptom('the remaining servers take over', `${stalled}: ${error}`),
      });
      return false;
    }
    if (nowUs < Math.max(quorumSinceUs, this.probedUs) + boundUs / PROBES_PER_BOUND) return false;
    this.probedUs = nowUs;
    return true;
  }
}

export const QUORUM_CHECK: Check<QuorumProgress> = defineCheck(
  'progress.with-quorum',
  (collector, progress) => {
    collector.adopt(progress.collector);
    return progress.longPeriods.size;
  },
);
