import { counted } from '../../base/counted.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { clock, span } from '../../base/virtual-time.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { Collector } from '../../rules/collector.ts';
import { say } from '../../rules/message.ts';
import { stopsServer } from '../causes/fault-table.ts';
import { symptom } from '../evidence-parts.ts';
import {
  collapsedLatencyUs,
  collapseOf,
  describeLoad,
  figuresOf,
  type LoadMeasure,
  type LoadSample,
  latencyUsOf,
  NO_LOAD,
  sumOf,
  THROUGHPUT_FACTOR,
} from './load-sample.ts';
import {
  busyNeighbour,
  chanceExplains,
  contentionExplains,
  DataGrowth,
  growthExplains,
  type MachineLoad,
} from './other-causes.ts';
import { STABLE_US, type Stretch, Stretches } from './stretches.ts';
import type { RecoveryPeriod } from './summary.ts';

/** PingCAP's chaos tests allow two to five minutes. The first applies if no recovery follows. */
export const LASTING_US = 120 * SECOND_US;
const LONGEST_COLLAPSE_US = 300 * SECOND_US;
/** The load is compared in windows of at least this size. */
const WINDOW = { lengthUs: 10 * SECOND_US, operations: 10 };
/** A window with fewer operations ends once clients have waited for so many usual latencies. */
const STUCK_LATENCIES = 100;
/** Generated plans leave 10 s before their first fault. */
const FIRST_BASELINE = { lengthUs: 9 * SECOND_US, operations: 5 };
/** Of a longer start only the end counts, when caches are warm. */
const BASELINE_WINDOWS = 6;
/** A single window may have mostly cheap operations, which growth does not slow down. */
const GROWTH_WINDOWS = 3;
/** The baseline is the median of so many undisturbed periods, so that it follows slow growth. */
const BASELINES_KEPT = 25;

/** Clients that pause for longer inside their transactions hide any slowdown. */
export const LONGEST_THINK_US = SECOND_US;

/** The average pauses of an operation of eight statements, as a share of the longest pause. */
const THINKING_SHARE = 1 / 4;

const SUBJECTS = { throughput: 'throughput', latency: 'latency', errors: 'the error rate' };

export type Condition = RecoveryPeriod['kind'] | 'start' | 'disturbed';

/** A load whose operations stay alike throughout a run. */
export interface SteadyLoad {
  readonly loadedRows: number;
  /** Pauses are rare, so the baseline may have had none. */
  readonly thinkUs: number;
}

export interface RecoverySite {
  faults(): readonly FaultRecord[];
  /** Absent in the simulation. Returns undefined if the servers' machines are not visible. */
  readonly machineLoad?: ((fromUs: number, untilUs: number) => MachineLoad | undefined) | undefined;
}

interface Baseline {
  readonly sample: LoadSample;
  readonly machine: MachineLoad | undefined;
}

/** A stretch of the load, and what it is held against. */
interface Comparison {
  readonly stretch: Stretch;
  readonly baseline: Baseline;
  /** The load that shows which rare slow operations are normal. */
  readonly healthy: LoadSample;
}

/** Judges the load of each period by its last stretch. It keeps nothing of single operations. */
export class RecoveryPeriods {
  readonly judged: RecoveryPeriod[] = [];
  /** Has the collapses, as violations. */
  readonly collector = new Collector();
  /** The caller counts the load in here. */
  window: LoadSample = { ...NO_LOAD };
  condition: Condition = 'start';
  private readonly stretches = new Stretches();
  /** The same windows, divided by their comparison with the first baseline. */
  private readonly againstFirst = new Stretches();
  private latestWindows: LoadSample[] = [];
  private undisturbed: Baseline[] = [];
  private baseline: Baseline | undefined = undefined;
  /** Unlike `baseline`, it does not follow a cluster that loses a little at each fault. */
  private first: Baseline | undefined = undefined;
  /** The latest rests, while each has collapsed against the first baseline without a cause. */
  private decline: Stretch | undefined = undefined;
  /** The load of the start, and of every period that has recovered. */
  private healthy: LoadSample = NO_LOAD;
  private isJudged = false;
  private readonly growth: DataGrowth;

  /** @param sinceUs when the condition began */
  constructor(
    private readonly load: SteadyLoad,
    private readonly site: RecoverySite,
    public sinceUs: number,
  ) {
    this.growth = new DataGrowth(load.loadedRows);
  }

  get hasBaseline(): boolean {
    return this.baseline !== undefined;
  }

  get baselineLoad(): LoadSample | undefined {
    return this.baseline?.sample;
  }

  /** After a change of the rate, earlier periods are no longer comparable. */
  replaceBaseline(sample: LoadSample, nowUs: number): void {
    this.undisturbed = [];
    this.healthy = sample;
    this.first = { sample, machine: this.site.machineLoad?.(nowUs - sample.lengthUs, nowUs) };
    this.decline = undefined;
    this.addBaseline(this.first);
  }

  /** Whether the period has gone on for long enough to be judged. */
  get isDecidable(): boolean {
    const { latest } = this.stretches;
    if (latest === undefined || this.condition === 'disturbed') return false;
    return latest.sample.lengthUs >= (latest.isCollapsed ? LASTING_US : STABLE_US);
  }

  /** Called for each operation that has ended. */
  countIfSlow(latencyUs: number): void {
    const { window, baseline } = this;
    if (baseline === undefined || latencyUs <= collapsedLatencyUs(this.usualUs(baseline))) return;
    window.slow++;
    window.slowUs += latencyUs;
  }

  /** Called whenever the window has been counted up to the present. */
  update(nowUs: number): void {
    const { window, baseline } = this;
    if (window.lengthUs < WINDOW.lengthUs) return;
    const isStuck =
      baseline !== undefined &&
      window.busyUs > WINDOW.lengthUs + STUCK_LATENCIES * this.usualUs(baseline);
    if (window.ended < WINDOW.operations && !isStuck) return;
    this.takeWindow();
    if (baseline !== undefined) this.compare(window, baseline, nowUs);
  }

  /** Ends the current period, and begins another. */
  change(condition: Condition, nowUs: number): void {
    this.takeWindow();
    if (this.condition === 'start') this.endStart(nowUs);
    else this.judge(nowUs);
    this.condition = condition;
    this.sinceUs = nowUs;
    this.stretches.clear();
    this.againstFirst.clear();
    this.isJudged = false;
  }

  private takeWindow(): void {
    const { window } = this;
    this.latestWindows = [...this.latestWindows, window].slice(-BASELINE_WINDOWS);
    this.growth.add(window.succeeded);
    this.window = { ...NO_LOAD };
  }

  private endStart(nowUs: number): void {
    const sample = this.latestWindows.reduce(sumOf);
    const { lengthUs, operations } = FIRST_BASELINE;
    if (sample.lengthUs < lengthUs || sample.succeeded < operations) return;
    if (this.load.thinkUs > LONGEST_THINK_US) return;
    this.replaceBaseline(sample, nowUs);
    this.measureGrowth(latencyUsOf(sample));
  }

  private measureGrowth(baselineUs: number): void {
    const latest = this.latestWindows.slice(-GROWTH_WINDOWS).reduce(sumOf);
    if (latest.succeeded > 0)
      this.growth.measured(latest.succeeded, Math.max(baselineUs, latencyUsOf(latest)));
  }

  private addBaseline(baseline: Baseline): void {
    this.undisturbed = [...this.undisturbed, baseline].slice(-BASELINES_KEPT);
    const sorted = this.undisturbed.toSorted((a, b) => this.usualUs(a) - this.usualUs(b));
    this.baseline = sorted[Math.floor(sorted.length / 2)];
  }

  private usualUs({ sample }: Baseline): number {
    return latencyUsOf(sample) + this.pausesUs;
  }

  private get pausesUs(): number {
    return THINKING_SHARE * this.load.thinkUs;
  }

  private compare(window: LoadSample, baseline: Baseline, nowUs: number): void {
    const usualUs = this.usualUs(baseline);
    const isCollapsed = collapseOf(window, baseline.sample, usualUs) !== undefined;
    const baselineUs = latencyUsOf(baseline.sample);
    this.measureGrowth(baselineUs);
    const grownUs = Math.max(baselineUs, this.growth.explainedLatencyUs);
    const stretch = this.stretches.add(window, isCollapsed, nowUs, grownUs);
    this.againstFirst.add(window, this.hasDeclined(window), nowUs, grownUs);
    if (isCollapsed && stretch.sample.lengthUs >= LONGEST_COLLAPSE_US) this.judge(nowUs);
  }

  private judge(nowUs: number): void {
    const { condition: kind, baseline, sinceUs } = this;
    const stretch = this.stretches.latest;
    if (kind === 'start' || kind === 'disturbed' || this.isJudged) return;
    if (!stretch || !baseline || nowUs - sinceUs < STABLE_US) return;
    this.isJudged = true;
    const { sample, fromUs, untilUs, isCollapsed } = stretch;
    const machine = this.site.machineLoad?.(fromUs, untilUs);
    const times = { kind, at: sinceUs / SECOND_US, until: nowUs / SECOND_US };
    const recent = { stretch, baseline, healthy: this.healthy };
    const hasRecovered = this.whyUndecided(recent, machine) === undefined && !isCollapsed;
    // A cluster with a server less may be slower than a whole one that has already lost a little.
    const decline =
      hasRecovered && kind !== 'minority outage' && this.followDecline(stretch, machine);
    this.record(times, decline || recent, machine);
    if (hasRecovered) this.healthy = sumOf(this.healthy, sample);
    if (kind === 'rest' && !isCollapsed && !this.stretches.interrupted)
      this.addBaseline({ sample, machine });
  }

  /**
   * The comparison with the first baseline, if the stretch has collapsed against that. That
   * baseline may be a few lucky seconds, so even the fastest window must have collapsed.
   */
  private followDecline(
    stretch: Stretch,
    machine: MachineLoad | undefined,
  ): Comparison | undefined {
    const { first, decline: earlier } = this;
    this.decline = undefined;
    const slow = this.againstFirst.latest;
    if (!first || !slow?.isCollapsed || !this.hasDeclined(stretch.fastest)) return undefined;
    const grownUs = Math.max(latencyUsOf(first.sample), this.growth.explainedLatencyUs);
    const latest = { ...slow, grownUs };
    const alone = { stretch: latest, baseline: first, healthy: first.sample };
    // A rest that something else explains must not help a later one to count as lasting.
    if (this.otherCause(alone, machine) !== undefined) return alone;
    const { fromUs, servedUntilUs } = earlier ?? latest;
    const sample = sumOf(earlier?.sample ?? NO_LOAD, latest.sample);
    this.decline = { ...latest, fromUs, servedUntilUs, sample };
    return { ...alone, stretch: this.decline };
  }

  private hasDeclined(window: LoadSample): boolean {
    const { first } = this;
    return first !== undefined && !!collapseOf(window, first.sample, this.usualUs(first));
  }

  private record(
    times: Pick<RecoveryPeriod, 'kind' | 'at' | 'until'>,
    comparison: Comparison,
    machine: MachineLoad | undefined,
  ): void {
    const { stretch, baseline } = comparison;
    const reason = this.whyUndecided(comparison, machine);
    const decided = stretch.isCollapsed ? 'collapsed' : 'recovered';
    const period: RecoveryPeriod = {
      ...times,
      load: figuresOf(stretch.sample),
      baseline: figuresOf(baseline.sample),
      ...(reason === undefined ? { result: decided } : { result: 'not checked', reason }),
    };
    this.judged.push(period);
    const measure = this.measureOf(comparison);
    if (period.result === 'collapsed' && measure) this.reportCollapse(period, measure, stretch);
  }

  private measureOf({ stretch, baseline }: Comparison): LoadMeasure | undefined {
    return collapseOf(stretch.sample, baseline.sample, this.usualUs(baseline));
  }

  private reportCollapse(period: RecoveryPeriod, measure: LoadMeasure, stretch: Stretch): void {
    const { fromUs, untilUs, servedUntilUs } = stretch;
    const after = faultBefore(this.site.faults(), servedUntilUs, fromUs);
    const [before, since] = [describeLoad(period.baseline), describeLoad(period.load)];
    const quorum = period.kind === 'minority outage' ? ', although a quorum was left' : '';
    const failure = `${SUBJECTS[measure]} did not recover for ${span(untilUs - fromUs)}`;
    const reference = stretch === this.decline ? 'at first' : 'undisturbed';
    this.collector.report('progress.recovery', fromUs, {
      variant: measure,
      message: say`${failure} after ${after}${quorum}: ${since}; ${reference}: ${before}`,
      evidence: symptom(before, since),
    });
  }

  private whyUndecided(
    comparison: Comparison,
    machine: MachineLoad | undefined,
  ): string | undefined {
    const { sample, isCollapsed } = comparison.stretch;
    if (this.site.machineLoad && !machine) return "the servers' machines are not visible";
    if (this.stretches.interrupted) return 'it ended too soon after a slowdown';
    if (!isCollapsed) return undefined;
    if (sample.lengthUs < LASTING_US) return 'it ended slow, but too soon to call that lasting';
    return this.otherCause(comparison, machine);
  }

  /** Why a collapse may be no defect. */
  private otherCause(comparison: Comparison, machine: MachineLoad | undefined): string | undefined {
    const { stretch, baseline, healthy } = comparison;
    const { sample } = stretch;
    const usualUs = this.usualUs(baseline);
    const measure = this.measureOf(comparison);
    if (measure === undefined) return 'it was at the limit of a collapse';
    // Overload causes errors only through timeouts.
    const failsFast = sample.busyUs < sample.ended * THROUGHPUT_FACTOR * usualUs;
    if (measure === 'errors' && failsFast) return undefined;
    if (contentionExplains(sample)) return 'conflicting commits could explain the slowdown';
    if (growthExplains(stretch, baseline.sample, this.pausesUs))
      return 'the growth of the data could explain the slowdown';
    if (chanceExplains(sample, healthy, usualUs))
      return 'the baseline was too short to have such rare slow operations';
    return machine && baseline.machine && busyNeighbour(machine, baseline.machine);
  }
}

/**
 * Names the fault after which a collapse began: the first since the clients were last served well,
 * or else the last before that.
 */
function faultBefore(
  faults: readonly FaultRecord[],
  servedUntilUs: number,
  collapseUs: number,
): string {
  const earlier = faults
    .filter(({ tookEffect, atUs }) => tookEffect && atUs <= collapseUs)
    .sort((a, b) => a.atUs - b.atUs);
  const recent = earlier.filter(({ untilUs }) => untilUs >= servedUntilUs);
  const ofServers = recent.filter(({ fault }) => stopsServer(fault));
  const [first = earlier.at(-1), ...later] = ofServers.length > 0 ? ofServers : recent;
  if (first === undefined) return 'faults that showed no effect';
  const more = later.length > 0 ? ` and ${counted(later.length, 'later fault')}` : '';
  return `${first.fault} ${first.hit} at ${clock(first.atUs)}${more}`;
}
