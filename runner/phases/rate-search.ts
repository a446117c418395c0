import { formatFlags } from '../../base/format-command.ts';
import { SECOND_US } from '../../base/time-units.ts';
import {
  type LoadSample,
  latencyUsOf,
  NO_LOAD,
  rateOf,
} from '../../checker/recovery/load-sample.ts';
import type { RateStep } from '../../reports/model/real-cluster.ts';

/** It includes the first long rest of `mix`. */
const SEARCH_US = 20 * 60 * SECOND_US;
/** Both fit into a short rest of `mix`. */
const OBSERVATION_US = 2 * SECOND_US;
const TRIAL_US = 6 * SECOND_US;
/** A queue doubles its latency at half of its capacity. The other half is for the faults. */
const LATENCY_FACTOR = 2;
const KEPT_UP_SHARE = 0.75;

/**
 * Raises a rate that a single measurement has chosen, perhaps while the machine was busy. Each of
 * the first rests tries higher rates until one fails. A rate is never lowered, because that would
 * hide a cluster that has become slow.
 */
export class RateSearch {
  readonly steps: RateStep[] = [];
  /** The caller counts the load in here. */
  window: LoadSample = { ...NO_LOAD };
  private trial: number | undefined = undefined;
  private hasFailedInRest = false;
  private leastLatencyUs = Number.POSITIVE_INFINITY;
  private untilUs: number | undefined = undefined;

  /** The rates are per second. */
  constructor(
    public settled: number,
    private readonly most: number,
    private readonly say: (text: string) => void,
  ) {}

  get perSecond(): number {
    return this.trial ?? this.settled;
  }

  get isTrying(): boolean {
    return this.trial !== undefined;
  }

  /** A fault is active, or the workload has ended. */
  interrupt(): void {
    this.trial = undefined;
    this.hasFailedInRest = false;
    this.window = { ...NO_LOAD };
  }

  /**
   * Called at each step of a rest. Returns the load of a trial that has just succeeded.
   *
   * @param baseline the undisturbed load at the settled rate
   */
  rest(nowUs: number, baseline: LoadSample): LoadSample | undefined {
    const { window, trial } = this;
    this.untilUs ??= nowUs + SEARCH_US;
    if (window.lengthUs < (trial === undefined ? OBSERVATION_US : TRIAL_US)) return undefined;
    this.window = { ...NO_LOAD };
    this.leastLatencyUs = Math.min(this.leastLatencyUs, latencyUsOf(baseline));
    const latencyUs = latencyUsOf(window);
    const isFast = window.succeeded > 0 && latencyUs <= LATENCY_FACTOR * this.leastLatencyUs;
    const hasPassed = trial !== undefined && isFast && rateOf(window) >= KEPT_UP_SHARE * trial;
    if (hasPassed) this.settle(trial, nowUs);
    else if (trial !== undefined) this.hasFailedInRest = true;
    const mayTry = isFast && !this.hasFailedInRest && nowUs < this.untilUs;
    this.trial = mayTry ? this.nextRate(latencyUs) : undefined;
    return hasPassed ? window : undefined;
  }

  private nextRate(latencyUs: number): number | undefined {
    const ofOneClient = Math.floor(SECOND_US / latencyUs);
    const rate = Math.min(this.most, Math.max(2 * this.settled, ofOneClient));
    return rate > this.settled ? rate : undefined;
  }

  private settle(to: number, nowUs: number): void {
    this.steps.push({ at: Math.round(nowUs / SECOND_US), from: this.settled, to });
    this.settled = to;
    this.say(`the cluster keeps up: using ${formatFlags({ 'transfers-per-second': to })}`);
  }
}
