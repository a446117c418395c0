import { SECOND_US } from '../../base/time-units.ts';
import { clockMs } from '../../base/virtual-time.ts';
import type { CaseContext } from '../../cases/shared/case.ts';
import { Deadline } from '../../cases/shared/client/deadline.ts';
import { LivenessClock } from '../../cases/shared/client/liveness-clock.ts';
import type { SchemaChanger } from '../../cases/shared/schema-changes/index.ts';
import { SharedSchedule } from '../../cases/shared/client/shared-schedule.ts';
import { unjudgedSource } from '../../cases/shared/statements/recorded-session.ts';
import { messageOf } from '../../checker/error-message.ts';
import type { Op, Origin } from '../../checker/history.ts';
import { Waits } from '../../checker/recovery/waits.ts';
import { violationIn } from '../../cluster/checks/index.ts';
import { Injector } from '../../nemesis/inject/inject.ts';
import { inOrder, PlanTooLarge } from '../../nemesis/plan.ts';
import type { Phase, PhaseName } from '../../reports/model/run-report.ts';
import type { EarlyEnd, EarlyEndReason } from '../../reports/model/run-summary.ts';
import type { Violation } from '../../rules/violation.ts';
import { composeScene } from './compose-scene.ts';
import { noteOf } from './early-end.ts';
import { withFinalAudit, withShortfall } from './final-checks.ts';
import { OperationsInFlight } from './in-flight.ts';
import type { PhasesInput, PhasesResult, RunState } from './input-and-result.ts';
import { LiveChecks } from './live-checks.ts';
import {
  untilHangsAreDecided,
  untilHealed,
  untilTsoAdvances,
  WIND_DOWN_US,
} from './liveness-waits.ts';
import { explainOutages } from './outages.ts';
import { ProgressProbe } from './progress-probe.ts';
import { RecoveryWatch } from './recovery-watch.ts';
import { RunChecker } from './run-checker.ts';
import { avoidsIncompleteIndex, changerOf, withSchemaFaults } from './schema-faults.ts';
import { bucketLengthUs, SeriesCollector, Tally } from './series.ts';

/** Virtual time between two progress polls. Polling does not affect the trace. */
const STEP_US = SECOND_US / 10;
/** A phase that overruns by this much is considered hung; virtual µs. */
const PHASE_TIMEOUT_US = 7200 * SECOND_US;
/** The final reads take longer as the data grows, so this share of the earlier phases is added. */
const PHASE_TIMEOUT_SHARE = 0.25;

/**
 * The core of a run. It uses no files, clock or terminal, so it also runs in a browser:
 *
 *     setup ─▶ safety: case and plan ─▶ heal all ─▶ liveness, final reads ─▶ checks ─▶ audit
 *
 * Persistent output goes through the observer. Rejects if the observer throws, and with `Halted`
 * at `haltUs`. A failure of the case or of the database is a result, not a rejection.
 */
export async function runPhases(input: PhasesInput): Promise<PhasesResult> {
  // A worker starts inside a Node callback, where ticks run before promises. Without this await, a
  // drain would return before user code has finished.
  await Promise.resolve();
  try {
    return await new Phases(input).run();
  } finally {
    input.embedding?.release();
  }
}

/** The simulation was halted on request: at `haltUs`, or at an earlier invariant violation. */
export class Halted extends Error {
  constructor(readonly violation: Violation | undefined) {
    super('the simulation was halted');
    this.name = 'Halted';
  }
}

interface Ending {
  /** Why the run cannot continue, if it cannot. */
  readonly why: string | undefined;
  readonly crashed: boolean;
  readonly interrupted?: boolean;
}

const FINISHED: Ending = { why: undefined, crashed: false };

class Phases {
  private readonly context: CaseContext;
  private readonly checker: RunChecker;
  private readonly live: LiveChecks;
  private readonly changer: SchemaChanger | undefined;
  private readonly probe: ProgressProbe | undefined;
  private readonly tally: Tally;
  private readonly series: SeriesCollector;
  private readonly liveness = new LivenessClock();
  private readonly inFlight = new OperationsInFlight();
  private readonly waits = new Waits();
  private readonly phases: Phase[] = [];
  private injector: Injector | undefined = undefined;
  private operations = 0;
  private stopped = false;
  private deadline: Deadline | undefined = undefined;
  private earlyEnd: EarlyEnd | undefined = undefined;
  private violation: Violation | undefined = undefined;
  private observerError: { readonly error: unknown } | undefined = undefined;

  constructor(private readonly input: PhasesInput) {
    this.context = this.makeContext();
    this.changer = changerOf(input, this.context, () => this.deadline?.hasPassed === true);
    this.checker = new RunChecker(input, this.changer?.log);
    this.probe = this.checker.quorum && new ProgressProbe(input.cluster, this.checker.quorum);
    this.live = new LiveChecks(this.checker, input.inspection);
    this.tally = new Tally(input.case.name);
    this.series = new SeriesCollector(bucketLengthUs(input.runTimeUs));
  }

  async run(): Promise<PhasesResult> {
    const { cluster, inspection } = this.input;
    const ending = await this.allPhases();
    this.injector?.healAll();
    this.drainLogs();
    // Read before the cluster stops, because shutdown events are not part of the run.
    const outcome = { ...this.outcome(), crashed: ending.crashed };
    const compared = this.checker.compareWithCluster(ending.why === undefined);
    await cluster.stop();
    // Real servers may log more while the remaining faults are healed.
    this.drainLogs();
    const checks = this.checker.conclude({
      phases: this.phases.length,
      abortReason: ending.why,
      note: noteOf(this.earlyEnd),
      violation: this.violation,
      faults: outcome.faults,
      events: outcome.events,
    });
    const breaches = this.checker.breaches();

    const { interrupted = ending.why === undefined && this.earlyEnd?.reason === 'interrupt' } =
      ending;
    const contract = this.checker.contractSummary();
    const result = {
      ...outcome,
      breaches,
      interrupted,
      aborted: ending.interrupted === true,
      contract,
      checks: [...checks, ...compared],
    };

    const audited = withShortfall(withFinalAudit(result, this.input, this.checker), this.earlyEnd);
    const unexpected = this.checker.unexpectedIn(audited.checks);
    return {
      ...audited,
      unexpected,
      scene: inspection && composeScene(audited.checks, inspection),
      ...(cluster.uptime && { recheck: () => this.recheck(audited) }),
    };
  }

  private recheck(earlier: Pick<PhasesResult, 'checks' | 'faults'>): Partial<PhasesResult> {
    const { checker } = this;
    const failed = checker
      .recheckServers(earlier.faults)
      .filter(({ verdict }) => verdict === 'invalid');
    const checks = earlier.checks.map((old) => failed.find(({ name }) => name === old.name) ?? old);
    return {
      checks,
      contract: checker.contractSummary(),
      unexpected: checker.unexpectedIn(checks),
    };
  }

  /** The result so far, without the checks. */
  private outcome(): Omit<PhasesResult, 'checks' | 'breaches' | 'crashed'> {
    const { cluster, inspection, embedding, generator, plan } = this.input;
    const faults = this.injector?.records(cluster.nowUs()) ?? [];
    const seen = cluster.outagesSeen?.();
    const simulatedUs = cluster.nowUs();
    const generated = generator && this.injector?.plan.faults.toSorted(inOrder);
    return {
      phases: this.phases,
      nodes: cluster.nodes().map(({ name, kind }) => ({ name, kind })),
      plan: generated === undefined ? plan : { faults: generated },
      faults,
      endedEarly: this.earlyEnd,
      ...(seen === undefined ? {} : { outages: explainOutages(seen, faults, this.waits) }),
      waits: this.waits,
      recovery: this.checker.recovery?.periods.judged,
      ofServers: this.input.ofServers?.(faults),
      planStartUs: this.safety()?.fromUs ?? simulatedUs,
      series: this.series.until(simulatedUs),
      tally: this.tally,
      schemaChanges: this.changer?.counts,
      errors: this.input.reports?.errors.summary(),
      ...(inspection && {
        counters: { ...inspection.counters(), faultPairs: this.injector?.pairs ?? [] },
        memory: inspection.memory(),
        truth: inspection.truth,
      }),
      events: inspection?.events ?? 0,
      hash: inspection?.hash() ?? '',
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
      breaches: this.checker.breaches(),
      contract: this.checker.contractSummary(),
      checks: this.live.provisionalChecks(),
      crashed: false,
    };
  };

  private async allPhases(): Promise<Ending> {
    const { cluster, plan, runTimeUs, afterSetup, case: workload } = this.input;
    const set = await this.phase('setup', 0, async () => {
      await workload.setup(this.context);
      await this.probe?.prepare(plan);
      await afterSetup?.(this.context, workload);
    });
    // A setup failure is not a crash of the harness.
    if (set.why !== undefined) return { why: set.why, crashed: false };
    const startUs = cluster.nowUs();
    this.changer?.start();
    const injector = new Injector(withSchemaFaults(this.input, this.changer), plan, startUs);
    this.injector = injector;
    const { reports } = this.input;
    this.injector.onInjected = reports && ((fault) => reports.periods.begin(fault));
    this.input.safetyBegins?.(startUs);
    if (this.input.generator !== undefined) this.injector.watchEvents();
    const deadline = new Deadline(this.context, startUs + runTimeUs);
    this.deadline = deadline;
    this.checker.recovery =
      workload.steadyLoad && new RecoveryWatch(this.input, injector, workload.steadyLoad);
    this.planAhead(0);
    const ran = await this.phase('safety', runTimeUs, () => workload.run(this.context, deadline));
    this.checker.recovery?.endSafety(this.earlyEnd === undefined);
    if (ran.why !== undefined) return ran;
    this.injector.healAll();
    return this.phase('liveness', 0, async () => {
      await untilHealed(this.input, injector);
      await untilTsoAdvances(this.input);
      this.input.afterHeal?.();
      await workload.finish(this.context);
      await untilHangsAreDecided(this.input, this.probe);
      await this.input.afterFinalReads?.();
      // A worker of a cancelled statement may still be in an RPC or a backoff.
      if (this.input.inspection?.truth.stranded() !== undefined) await cluster.sleep(WIND_DOWN_US);
    });
  }

  /** Advances time until the case finishes the phase, or the run must be aborted. */
  private async phase(name: PhaseName, dueUs: number, work: () => Promise<void>): Promise<Ending> {
    const { cluster, observer } = this.input;
    const fromUs = cluster.nowUs();
    const phase = { name, fromUs, untilUs: fromUs + dueUs };
    this.phases.push(phase);
    const box: { ending: Ending | undefined } = { ending: undefined };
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
        box.ending = this.aborted('stopped by an invariant violation', name);
      this.drainLogs();
      if (this.observerError !== undefined) throw this.observerError.error;
      const stray = this.input.stray?.();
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
      const obstacle = this.obstacle();
      // Before the tables are loaded there is nothing to check.
      const isStopping =
        observer.stopping() || (name === 'setup' && observer.finishing?.() === 'interrupt');
      if (isStopping || obstacle !== undefined) {
        this.stopped = true;
        const interrupted = obstacle === undefined;
        box.ending ??= { ...this.aborted(obstacle ?? 'interrupted', name), interrupted };
      }
      const timeoutUs = PHASE_TIMEOUT_US + PHASE_TIMEOUT_SHARE * fromUs;
      const isOverdue = cluster.nowUs() > phase.untilUs + timeoutUs;
      if (isOverdue) box.ending ??= this.aborted('timed out', name);
    }
    phase.untilUs = cluster.nowUs();
    return box.ending;
  }

  /**
   * Advances time by one step. An invariant violation is recorded as the result and ends the run.
   */
  private async advance(): Promise<void> {
    const { cluster, haltUs } = this.input;
    try {
      const nextUs = cluster.nowUs() + STEP_US;
      await cluster.advanceTo(haltUs === undefined ? nextUs : Math.min(nextUs, haltUs));
      this.input.auditing?.auditIfDue();
    } catch (error) {
      this.violation = violationIn(error, cluster.nowUs());
      if (this.violation === undefined) throw error;
    }
    if (haltUs === undefined) return;
    if (cluster.nowUs() >= haltUs || this.violation !== undefined) {
      throw new Halted(this.violation);
    }
  }

  /** Why a run on real servers cannot go on. Clients that fail from then on prove nothing. */
  private obstacle(): string | undefined {
    const { cluster } = this.input;
    if (cluster.isVirtual) return undefined;
    const isGone = cluster.isGone?.() ?? false;
    const failure = cluster.lostControl?.() ?? this.injector?.healFailure;
    return failure ?? (isGone ? 'no server was left' : undefined);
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
    return elapsedUs >= stopAtUs ? (this.input.stopReason ?? 'stop-at') : observer.finishing?.();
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

  private aborted(reason: string, phase: PhaseName): Ending {
    const at = clockMs(this.input.cluster.nowUs());
    return { why: `${reason} in the ${phase} phase, at ${at}`, crashed: false };
  }

  private makeContext(): CaseContext {
    const {
      cluster,
      observer,
      random,
      source = unjudgedSource(cluster.source, cluster),
    } = this.input;
    return {
      source,
      history: {
        record: (op, origin) => this.record(this.numbered(op), origin),
        inFlight: (change, invokedAtUs) => {
          if (invokedAtUs !== undefined) this.inFlight.change(invokedAtUs, change);
          this.tally.unfinished += change;
        },
      },
      sleepUs: (us) => cluster.sleep(us),
      nowUs: () => cluster.nowUs(),
      liveness: this.liveness,
      isVirtual: cluster.isVirtual === true,
      simulatedSql: this.input.simulatedSql,
      server: this.input.server,
      excuseFor: (symptom, fromUs) => this.input.reports?.errors.excuseFor(symptom, fromUs),
      verificationQuotaBytes: this.input.verificationQuotaBytes,
      newIndexesOf:
        this.input.schemaChanges && ((table) => this.changer?.newIndexesOf(table) ?? []),
      schedule: this.input.rate && new SharedSchedule(this.input.rate, () => cluster.nowUs()),
      hurriesAfterBegin: avoidsIncompleteIndex(this.input),
      loadListener: () => this.checker.recovery,
      rng: random,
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

  /**
   * Called by the case. Observer errors must not reach it, so they are rethrown at the next step.
   */
  private record(op: Op, origin: Origin | undefined): void {
    try {
      this.input.observer.operation(op, origin);
    } catch (error) {
      this.observerError ??= { error };
    }
    this.checker.observe(op);
    this.series.add(op);
    if (this.tally.isLoad(op)) this.waits.add(op);
    this.tally.add(op);
  }

  private drainLogs(): void {
    const { cluster, observer } = this.input;
    const nowUs = cluster.nowUs();
    cluster.drainLogs((node, line, atUs = nowUs) => observer.log({ atUs, node, line }));
    for (const entry of this.input.embedding?.takeLogs() ?? []) observer.log(entry);
  }

  private safety(): Phase | undefined {
    return this.phases.find(({ name }) => name === 'safety');
  }

  private state(phase: PhaseName): RunState {
    const { cluster, inspection, plan, stopAtUs = Number.POSITIVE_INFINITY } = this.input;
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
      faults: { acted, begun, running, planned },
      events: inspection?.events ?? 0,
      breaches: this.live.breaches,
      findings: this.live.findings,
      violations: this.live.violations,
      expectedChecks: this.live.expectedChecks,
      resultSoFar: this.resultSoFar,
    };
  }
}
