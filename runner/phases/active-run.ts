import { SECOND_US } from '../../base/time-units.ts';
import { clockMs } from '../../base/virtual-time.ts';
import type { CaseContext } from '../../cases/shared/case.ts';
import { Deadline } from '../../cases/shared/client/deadline.ts';
import { LivenessClock } from '../../cases/shared/client/liveness-clock.ts';
import { SharedSchedule } from '../../cases/shared/client/shared-schedule.ts';
import type { SchemaChanger } from '../../cases/shared/schema-changes/index.ts';
import { messageOf } from '../../checker/errors/error-message.ts';
import type { Invocation, Op, Origin } from '../../checker/history.ts';
import { Waits } from '../../checker/recovery/waits.ts';
import { InvariantsFailed, violationIn } from '../../cluster/checks/index.ts';
import { Injector } from '../../nemesis/inject/inject.ts';
import { inOrder, PlanTooLarge } from '../../nemesis/plan/plan.ts';
import type { Phase, PhaseName } from '../../reports/model/run-report.ts';
import type { EarlyEnd, EarlyEndReason } from '../../reports/model/run-summary.ts';
import { faultInWords } from '../../reports/wording/fault-words.ts';
import type { ObservedViolation } from '../../rules/violation.ts';
import { redactFields } from '../logs/redact-fields.ts';
import { redactLine } from '../logs/redact-line.ts';
import { matcherOf } from './expected-violations.ts';
import type { PhasesControl, PhasesInput, PhasesResult, RunState } from './input-and-result.ts';
import { LiveChecks } from './live-checks.ts';
import { ProgressProbe } from './progress-probe.ts';
import { RecoveryWatch } from './recovery-watch.ts';
import type { RunChecker } from './run-checker.ts';
import { changerOf, withSchemaFaults } from './schema-faults.ts';
import { bucketLengthUs, SeriesCollector, Tally } from './series.ts';
import { WorkloadEvents } from './workload-events.ts';

/** Virtual time between two progress polls. Polling does not affect the trace. */
const STEP_US = SECOND_US / 10;
/** A phase that overruns by this much is considered hung; virtual µs. */
const PHASE_TIMEOUT_US = 7200 * SECOND_US;
/** The final reads take longer as the data grows, so this share of the earlier phases is added. */
const PHASE_TIMEOUT_SHARE = 0.25;

/** The simulation was halted on request: at `haltUs`, or at an earlier invariant violation. */
export class Halted extends Error {
  constructor(readonly violation: ObservedViolation | undefined) {
    super('the simulation was halted');
    this.name = 'Halted';
  }
}

export interface PhaseEnding {
  /** Why the run cannot continue, if it cannot. */
  readonly why: string | undefined;
  readonly crashed: boolean;
  readonly interrupted?: boolean;
}

function stopOf(violation: ObservedViolation, { expectedFindings }: PhasesInput): string {
  return matcherOf(expectedFindings)(violation)
    ? `stopped by an expected violation of ${violation.rule}`
    : 'stopped by an invariant violation';
}

const FINISHED: PhaseEnding = { why: undefined, crashed: false };

/** A run in progress: it advances time step by step, and collects what happens meanwhile. */
export class ActiveRun {
  readonly context: CaseContext;
  readonly checker: RunChecker;
  /** Whether the observer must not see the values of a user's scripts. The checks still do. */
  private readonly redacts: boolean;
  private readonly live: LiveChecks;
  private readonly changer: SchemaChanger | undefined;
  readonly probe: ProgressProbe | undefined;
  readonly regionEvents: WorkloadEvents;
  private readonly tally: Tally;
  private readonly series: SeriesCollector;
  private readonly liveness = new LivenessClock();
  private readonly inFlight = new OperationsInFlight();
  private readonly waits = new Waits();
  private readonly phases: Phase[] = [];
  injector: Injector | undefined = undefined;
  private operations = 0;
  private stopped = false;
  private deadline: Deadline | undefined = undefined;
  earlyEnd: EarlyEnd | undefined = undefined;
  unusedUs = 0;
  violation: ObservedViolation | undefined = undefined;
  /** Why the invariants or the cluster cannot go on, if they cannot. */
  private failure: string | undefined = undefined;
  private observerError: { readonly error: unknown } | undefined = undefined;

  constructor(
    readonly input: PhasesInput,
    private readonly control: PhasesControl,
  ) {
    this.redacts = input.context.scripts?.redacts === true;
    this.context = this.makeContext();
    this.changer = changerOf(input, this.context, () => this.deadline?.hasPassed === true);
    this.checker = input.target.checker(input, this.changer?.log);
    this.probe = this.checker.quorum && new ProgressProbe(input.cluster, this.checker.quorum);
    this.live = new LiveChecks(this.checker);
    this.regionEvents = new WorkloadEvents(input.target);
    this.tally = new Tally(input.case.name);
    this.series = new SeriesCollector(bucketLengthUs(input.runTimeUs));
  }

  /** The result so far, without the checks. */
  outcome(): Omit<PhasesResult, 'checks' | 'pressure' | 'crashed'> {
    const { cluster, target, embedding, generator, plan } = this.input;
    const faults = this.injector?.records(cluster.nowUs()) ?? [];
    const ofTarget = target.outcome(faults, this.waits, this.injector?.pairs ?? []);
    const simulatedUs = cluster.nowUs();
    const generated = generator && this.injector?.plan.faults.toSorted(inOrder);
    return {
      phases: this.phases,
      nodes: cluster.nodes().map(({ name, kind }) => ({ name, kind })),
      plan: generated === undefined ? plan : { faults: generated },
      faults,
      endedEarly: this.earlyEnd,
      unusedUs: this.unusedUs,
      ...ofTarget,
      regionEvents: this.regionEvents.soFar(),
      waits: this.waits,
      recovery: this.checker.recovery?.periods.judged,
      planStartUs: this.safety()?.fromUs ?? simulatedUs,
      series: this.series.until(simulatedUs),
      tally: this.tally,
      catalogue: this.checker.catalogue,
      schemaChanges: this.changer?.counts,
      errors: this.input.reports?.errors.summary(),
      events: cluster.events,
      simulatedUs,
      embedding,
    };
  }

  private readonly resultSoFar = (): PhasesResult => {
    const outcome = this.outcome();
    const nowUs = outcome.simulatedUs;
    const last = this.phases.at(-1);
    const untilNow = (phase: Phase): Phase =>
      phase === last ? { ...phase, untilUs: nowUs } : phase;
    return {
      ...outcome,
      phases: this.phases.map(untilNow),
      pressure: this.checker.pressure(false),
      mechanisms: this.checker.mechanisms(),
      contract: this.checker.contractSummary(),
      checks: this.live.provisionalChecks(),
      crashed: false,
    };
  };

  /** Begins the plan, at the start of the safety phase. */
  startFaults(): { readonly injector: Injector; readonly deadline: Deadline } {
    const { cluster, plan, runTimeUs, reports, observer, case: workload } = this.input;
    const startUs = cluster.nowUs();
    this.regionEvents.start();
    this.changer?.start();
    const injector = new Injector(withSchemaFaults(this.input, this.changer), plan, startUs);
    this.injector = injector;
    this.injector.onInjected = reports && ((fault) => reports.periods.begin(fault));
    observer.safetyBegins?.(startUs);
    if (this.input.generator !== undefined) this.injector.watchEvents();
    const deadline = new Deadline(this.context, startUs + runTimeUs);
    this.deadline = deadline;
    this.checker.recovery =
      workload.steadyLoad && new RecoveryWatch(this.input, injector, workload.steadyLoad);
    this.planAhead(0);
    return { injector, deadline };
  }

  /** Advances time until the case finishes the phase, or the run must be aborted. */
  async phase(name: PhaseName, dueUs: number, work: () => Promise<void>): Promise<PhaseEnding> {
    const { cluster, target, observer } = this.input;
    const fromUs = cluster.nowUs();
    const phase = { name, fromUs, untilUs: fromUs + dueUs };
    this.phases.push(phase);
    const box: { ending: PhaseEnding | undefined } = { ending: undefined };
    work().then(
      () => {
        box.ending = FINISHED;
      },
      (error: unknown) => {
        box.ending = { why: `${name} failed: ${messageOf(error)}`, crashed: true };
      },
    );
    while (box.ending === undefined) {
      await this.advance();
      if (this.violation !== undefined)
        box.ending = this.aborted(stopOf(this.violation, this.input), name);
      if (this.failure !== undefined) box.ending = this.aborted(`${this.failure}; stopped`, name);
      this.drainLogs();
      if (this.observerError !== undefined) throw this.observerError.error;
      const stray = this.control.stray?.();
      if (stray !== undefined) {
        const why = `${name} failed: a promise was rejected but not awaited: ${messageOf(stray.error)}`;
        box.ending = { why, crashed: true };
      }
      if (name === 'safety') this.probe?.step();
      this.checker.recovery?.step();
      this.live.update(cluster.nowUs());
      const saving = observer.step(this.state(name));
      if (saving instanceof Promise) await saving;
      if (name === 'safety' && box.ending === undefined) this.continueOrEnd(phase);
      const obstacle = target.obstacle(this.injector);
      // Before the tables are loaded there is nothing to check.
      const isStopping =
        observer.stopping() || (name === 'setup' && observer.finishing?.() === 'interrupt');
      if (isStopping || obstacle !== undefined) {
        this.stopped = true;
        const interrupted = obstacle === undefined;
        const reason = obstacle ?? observer.stoppedBy?.() ?? 'interrupted';
        box.ending ??= { ...this.aborted(reason, name), interrupted };
      }
      const timeoutUs = PHASE_TIMEOUT_US + PHASE_TIMEOUT_SHARE * fromUs;
      const isOverdue = cluster.nowUs() > phase.untilUs + timeoutUs;
      if (isOverdue) box.ending ??= this.aborted('timed out', name);
    }
    phase.untilUs = cluster.nowUs();
    return box.ending;
  }

  /**
   * Advances time by one step. An invariant violation that the cluster throws ends the run.
   */
  private async advance(): Promise<void> {
    const { cluster, target } = this.input;
    const { haltUs } = this.control;
    try {
      const nextUs = cluster.nowUs() + STEP_US;
      await cluster.advanceTo(haltUs === undefined ? nextUs : Math.min(nextUs, haltUs));
      target.afterStep();
    } catch (error) {
      this.violation = violationIn(error, cluster.nowUs());
      if (error instanceof InvariantsFailed) this.failure = error.message;
      else if (this.violation === undefined) this.failure = this.failureOfCluster(error);
    }
    if (haltUs === undefined) return;
    if (cluster.nowUs() >= haltUs || this.violation !== undefined) {
      throw new Halted(this.violation);
    }
  }

  /** Nodes rely on the invariants, so after a violation an exception is no defect of Wavetank. */
  private failureOfCluster(error: unknown): string {
    if (!this.checker.hasTolerated) throw error;
    return `the cluster failed after an expected violation: ${messageOf(error)}`;
  }

  /** Plans the faults of the next step of the safety phase, or ends its workload early. */
  private continueOrEnd(safety: { readonly fromUs: number; untilUs: number }): void {
    const { cluster, observer } = this.input;
    if (this.deadline === undefined || this.deadline.hasPassed) return;
    const elapsedUs = cluster.nowUs() - safety.fromUs;
    const reason = this.reasonToEnd(elapsedUs) ?? this.planAhead(elapsedUs);
    if (reason === undefined) return;
    this.earlyEnd = { reason, atSeconds: elapsedUs / SECOND_US };
    this.deadline.expire();
    safety.untilUs = cluster.nowUs();
    observer.endedEarly?.(this.earlyEnd);
  }

  private reasonToEnd(elapsedUs: number): EarlyEndReason | undefined {
    const { observer, finishesOnPanic, stopAtUs = Number.POSITIVE_INFINITY } = this.input;
    if (finishesOnPanic && this.checker.hasNewPanic) return 'panic';
    return elapsedUs >= stopAtUs ? (this.control.stopReason ?? 'stop-at') : observer.finishing?.();
  }

  /** Generates the rounds that begin within the next step, unless the plan is full. */
  private planAhead(elapsedUs: number): 'faults' | undefined {
    const { generator } = this.input;
    try {
      if (generator !== undefined) this.injector?.extend(generator.until(elapsedUs + STEP_US + 1));
      return undefined;
    } catch (error) {
      if (error instanceof PlanTooLarge) return 'faults';
      throw error;
    }
  }

  private aborted(reason: string, phase: PhaseName): PhaseEnding {
    const at = clockMs(this.input.cluster.nowUs());
    return { why: `${reason} in the ${phase} phase, at ${at}`, crashed: false };
  }

  private makeContext(): CaseContext {
    const { cluster, observer, random, source, context, expectedFindings = [] } = this.input;
    return {
      ...context,
      source,
      history: {
        record: (op, origin) => this.record(this.numbered(op), origin),
        invoke: (invocation) => this.invoke(invocation),
        inFlight: (change, invokedAtUs) => {
          if (invokedAtUs !== undefined) this.inFlight.change(invokedAtUs, change);
          this.tally.unfinished += change;
        },
      },
      sleepUs: (us) => cluster.sleep(us),
      nowUs: () => cluster.nowUs(),
      liveness: this.liveness,
      server: this.input.server,
      furtherServers: this.input.furtherServers,
      excuseFor: (symptom, fromUs) => this.input.reports?.errors.excuseFor(symptom, fromUs),
      newIndexesOf:
        this.input.schemaChanges && ((table) => this.changer?.newIndexesOf(table) ?? []),
      schedule: this.input.rate && new SharedSchedule(this.input.rate, () => cluster.nowUs()),
      loadListener: () => this.checker.recovery,
      rng: random,
      tolerates: matcherOf(expectedFindings),
      // Does not call `observer.stopping()`: that can change in the middle of a step, which a
      // replay could not reproduce.
      stopping: () => this.stopped,
      log: (text) => observer.say(text),
    };
  }

  private numbered(op: Omit<Op, 'index'>): Op {
    const index = this.operations++;
    if (op.txn === undefined || this.input.case.keys === undefined) return { index, ...op };
    return { index, ...op, completeUntilUs: this.inFlight.oldestUs ?? op.completedAtUs };
  }

  private invoke(invocation: Invocation): void {
    if (!this.checker.needsInvocations) return;
    this.checker.invocations.invoke(invocation);
    try {
      this.input.observer.invocation?.(invocation);
    } catch (error) {
      this.observerError ??= { error };
    }
  }

  /**
   * Called by the case. Observer errors must not reach it, so they are rethrown at the next step.
   */
  private record(op: Op, origin: Origin | undefined): void {
    try {
      this.input.observer.operation(this.redacts ? redactFields(op) : op, origin);
    } catch (error) {
      this.observerError ??= { error };
    }
    this.checker.observe(op);
    this.series.add(op);
    if (this.tally.isLoad(op)) this.waits.add(op);
    this.tally.add(op);
  }

  drainLogs(): void {
    const { cluster, observer } = this.input;
    const nowUs = cluster.nowUs();
    cluster.drainLogs((node, line, atUs = nowUs) =>
      observer.log({ atUs, node, line: this.redacts ? redactLine(line) : line }),
    );
    for (const entry of this.input.embedding?.takeLogs() ?? []) observer.log(entry);
  }

  private safety(): Phase | undefined {
    return this.phases.find(({ name }) => name === 'safety');
  }

  private readonly activeFaults = (): string[] =>
    (this.injector?.activeRecords() ?? [])
      .filter(({ fault }) => fault !== 'point')
      .map(faultInWords);

  private state(phase: PhaseName): RunState {
    const { cluster, plan, stopAtUs = Number.POSITIVE_INFINITY } = this.input;
    const safety = this.safety();
    const { acted = 0, begun = 0, running = 0, planned = plan.faults.length } = this.injector ?? {};
    return {
      phase,
      nowUs: cluster.nowUs(),
      safety: safety && {
        fromUs: safety.fromUs,
        untilUs: Math.min(safety.untilUs, safety.fromUs + stopAtUs),
      },
      tally: this.tally,
      version: this.input.version,
      faults: { acted, begun, running, planned },
      activeFaults: this.activeFaults,
      events: cluster.events,
      breaches: this.live.breaches,
      findings: this.live.findings,
      violations: this.redacts ? redactFields(this.live.violations) : this.live.violations,
      expectedChecks: this.live.expectedChecks,
      resultSoFar: this.resultSoFar,
    };
  }
}

/** The invocation times of the operations that have not been recorded yet. */
class OperationsInFlight {
  /** In order of time, because a `Map` keeps the order of insertion. */
  private readonly counts = new Map<number, number>();

  change(invokedAtUs: number, change: 1 | -1): void {
    const count = (this.counts.get(invokedAtUs) ?? 0) + change;
    if (count > 0) this.counts.set(invokedAtUs, count);
    else this.counts.delete(invokedAtUs);
  }

  get oldestUs(): number | undefined {
    return this.counts.keys().next().value;
  }
}
