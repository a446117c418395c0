import type { CaseContext, LoadListener } from '../../cases/shared/case.ts';
import { Deadline } from '../../cases/shared/client/deadline.ts';
import { notExercised, runCheck, withFailure } from '../../checker/check.ts';
import type { CheckResult } from '../../checker/checker.ts';
import { symptomsOfError } from '../../checker/errors/symptoms.ts';
import { RECOVERY_CHECK } from '../../checker/recovery/index.ts';
import { isUnserved, type LoadSample } from '../../checker/recovery/load-sample.ts';
import {
  type Condition,
  RecoveryPeriods,
  type SteadyLoad,
} from '../../checker/recovery/periods.ts';
import type { Injector } from '../../nemesis/inject/inject.ts';
import { CheckGuard } from '../../rules/guard.ts';
import { LONGEST_FINAL_LOAD_US } from '../settings/final-waits.ts';
import type { PhasesInput } from './input-and-result.ts';

const NO_BASELINE = 'it needs 10 s of load before the first fault, and no long --think-time';

/** Counts the clients' load for `progress.recovery`, and follows the faults for it. */
export class RecoveryWatch implements LoadListener {
  readonly periods: RecoveryPeriods;
  private readonly guard = new CheckGuard();
  private readonly counters: readonly { readonly window: LoadSample }[];
  private waitingClients = 0;
  private countedUs: number;
  private faultsBegun = 0;
  private stage: 'safety' | 'undecided' | 'final load' | 'over' = 'safety';
  private finalDeadline: Deadline | undefined = undefined;

  constructor(
    private readonly input: PhasesInput,
    private readonly injector: Injector,
    load: SteadyLoad,
  ) {
    const { cluster } = input;
    const site = {
      faults: () => injector.records(cluster.nowUs()),
      machineLoad: cluster.machineLoad?.bind(cluster),
    };
    this.countedUs = cluster.nowUs();
    this.periods = new RecoveryPeriods(load, site, this.countedUs);
    this.counters = input.rate ? [this.periods, input.rate] : [this.periods];
  }

  waiting(change: 1 | -1): void {
    this.guarded(() => {
      this.countTime();
      this.waitingClients += change;
    });
  }

  ended(error: string, idleSinceUs: number, invokedAtUs: number): void {
    this.guarded(() => {
      const { sinceUs } = this.periods;
      // A paced client may learn only minutes later that a fault has broken its connection.
      if (idleSinceUs < sinceUs && symptomsOfError(error).includes('lost connection')) return;
      for (const { window } of this.counters) {
        window.ended++;
        if (error === '') window.succeeded++;
        else if (isUnserved(error)) window.unserved++;
      }
      this.periods.countIfSlow(this.input.cluster.nowUs() - Math.max(sinceUs, invokedAtUs));
    });
  }

  /** Called at every step of the run. */
  step(): void {
    this.guarded(() => {
      const { periods, injector, stage } = this;
      if (stage !== 'safety' && stage !== 'final load') return;
      const nowUs = this.countTime();
      periods.update(nowUs);
      if (stage === 'safety') this.searchRate(nowUs);
      // A fault may begin and end within one step.
      const condition = injector.begun > this.faultsBegun ? 'disturbed' : this.condition(nowUs);
      this.faultsBegun = injector.begun;
      if (condition !== periods.condition) periods.change(condition, nowUs);
      if (stage === 'safety') return;
      const { target, observer } = this.input;
      if (periods.isDecidable || this.finalDeadline?.hasPassed || target.endsFinalLoad(observer)) {
        this.finalDeadline?.expire();
        this.endPeriod('over');
      }
    });
  }

  /** @param mayGoOn false if the workload has ended early, and so must not be started again */
  endSafety(mayGoOn: boolean): void {
    this.guarded(() => {
      this.input.rate?.interrupt();
      if (this.guard.failure !== undefined) return;
      const { condition, isDecidable, hasBaseline } = this.periods;
      const isOpen = hasBaseline && !(condition === 'rest' && isDecidable);
      this.endPeriod(mayGoOn && isOpen ? 'undecided' : 'over');
    });
  }

  finalLoad(clock: CaseContext): Deadline | undefined {
    return this.guarded(() => {
      if (this.stage !== 'undecided') return undefined;
      this.stage = 'final load';
      this.finalDeadline = new Deadline(clock, clock.nowUs() + LONGEST_FINAL_LOAD_US);
      const nowUs = this.countTime();
      this.periods.change(this.condition(nowUs), nowUs);
      return this.finalDeadline;
    });
  }

  /** A run without faults has nothing to recover from. */
  result(): CheckResult | undefined {
    const { failure } = this.guard;
    if (this.injector.begun === 0 && failure === undefined) return undefined;
    const result = this.periods.hasBaseline
      ? runCheck(RECOVERY_CHECK, this.periods)
      : notExercised(RECOVERY_CHECK, NO_BASELINE);
    return withFailure(result, failure);
  }

  /**
   * An exception makes the check unknown, and does not reach the client or the run that has called.
   * No further period is judged, because load that was not counted would look like a collapse.
   */
  private guarded<Result>(step: () => Result): Result | undefined {
    try {
      return step();
    } catch (error) {
      this.guard.caught(error);
      this.stage = 'over';
      this.finalDeadline?.expire();
      return undefined;
    }
  }

  private searchRate(nowUs: number): void {
    const { rate } = this.input;
    const { baselineLoad } = this.periods;
    if (rate === undefined) return;
    if (this.injector.running > 0 || baselineLoad === undefined) rate.interrupt();
    else {
      const raised = rate.rest(nowUs, baselineLoad);
      if (raised) this.periods.replaceBaseline(raised, nowUs);
    }
  }

  private endPeriod(next: 'undecided' | 'over'): void {
    this.stage = next;
    this.periods.change('disturbed', this.countTime());
  }

  private condition(nowUs: number): Condition {
    const { begun, running } = this.injector;
    const faults = this.input.reports?.periods;
    if (begun === 0) return 'start';
    if (!faults || !this.periods.hasBaseline || nowUs < faults.changedUs) return 'disturbed';
    if (this.input.target.tsoLeadUs() > 0 || this.input.rate?.isTrying) return 'disturbed';
    if (running === 0) return this.stage === 'safety' ? 'rest' : 'after the heal';
    // Even a mild fault beside the outage may cost throughput.
    const isAlone = faults.quorumSinceUs !== undefined && faults.activeFaults.length === running;
    return isAlone ? 'minority outage' : 'disturbed';
  }

  /** Returns the present time. */
  private countTime(): number {
    const nowUs = this.input.cluster.nowUs();
    const busyUs = this.waitingClients * (nowUs - this.countedUs);
    const isContended = this.input.target.wasPrewriteBlocked(this.countedUs);
    for (const { window } of this.counters) {
      window.lengthUs += nowUs - this.countedUs;
      window.busyUs += busyUs;
      if (isContended) window.contendedUs += busyUs;
    }
    this.countedUs = nowUs;
    return nowUs;
  }
}
