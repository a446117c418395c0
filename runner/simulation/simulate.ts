import type { CaseContext } from '../../cases/case.ts';
import type { CheckResult } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import { messageOf } from '../../checker/mistake.ts';
import { isSessionPanic } from '../../checker/quota/quota.ts';
import { Injector } from '../../nemesis/inject/inject.ts';
import type { Phase, PhaseName, Scene } from '../../reports/model/run-report.ts';
import { clockMs } from '../../reports/virtual-time.ts';
import { SECOND_US } from '../settings/duration.ts';
import { composeScene, regionOf } from './compose-scene.ts';
import { explainOutages, Waits } from './outages.ts';
import { RunChecker } from './run-checker.ts';
import { bucketLengthUs, SeriesCollector, Tally } from './series.ts';
import type { RunState, SimulationInput, SimulationResult } from './simulation.ts';
import { type Violation, violationIn } from './violation.ts';

/** Virtual time between two looks at the progress; a look changes nothing. */
const STEP_US = SECOND_US / 10;
/** Delay after which a case that has not ended its phase never will; virtual µs. */
const PATIENCE_US = 7200 * SECOND_US;
/** Longer than any time-out of a call. */
const WIND_DOWN_US = 120 * SECOND_US;

/**
 * The heart of a run, without files, clocks or a terminal, so that it runs in a browser too:
 *
 *     setup ─▶ safety: case and plan together ─▶ heal all ─▶ liveness, final reads ─▶ checks
 *
 * Output that should outlive the run goes through the observer meanwhile. Rejects when the observer
 * throws, and with `Halted` at the moment that the input says; a case or a database that fails is a
 * result.
 */
export async function simulate(input: SimulationInput): Promise<SimulationResult> {
  // A worker begins inside a callback of Node's, where ticks come before promises: no drain would
  // let user code run to its end.
  await Promise.resolve();
  return new Simulation(input).run();
}

/** The world stands still, as it was asked to: at a moment, or where an assertion was violated. */
export class Halted extends Error {
  constructor(readonly violation: Violation | undefined) {
    super('the world stands still');
    this.name = 'Halted';
  }
}

interface Ending {
  /** Why the run cannot go on; empty if it can. */
  readonly why: string;
  readonly crashed: boolean;
}

const CUT_SHORT = 'the workload ended at the first session panic (--on-panic=finish)';
const FINISHED: Ending = { why: '', crashed: false };

class Simulation {
  private readonly context: CaseContext;
  private readonly checker: RunChecker;
  private readonly tally: Tally;
  private readonly series: SeriesCollector;
  private readonly waits = new Waits();
  private readonly phases: Phase[] = [];
  private injector: Injector | undefined = undefined;
  private operations = 0;
  private stopped = false;
  /** Panics that were looked at, and whether one of them ends the safety phase. */
  private panics = 0;
  private cutShort = false;
  private violation: Violation | undefined = undefined;
  private trouble: { readonly error: unknown } | undefined = undefined;

  constructor(private readonly input: SimulationInput) {
    this.checker = new RunChecker(input);
    this.tally = new Tally(input.case.name);
    this.series = new SeriesCollector(bucketLengthUs(input.runTimeUs));
    this.context = this.makeContext();
  }

  async run(): Promise<SimulationResult> {
    const { cluster, evidence } = this.input;
    const ending = await this.allPhases();
    this.injector?.healAll();
    this.drainLogs();
    const faults = this.injector?.records() ?? [];
    const seen = cluster.outagesSeen?.();
    const simulatedUs = cluster.nowUs();
    const outcome = {
      phases: this.phases,
      nodes: cluster.nodes().map(({ name, kind }) => ({ name, kind })),
      faults,
      ...(seen === undefined ? {} : { outages: explainOutages(seen, faults, this.waits) }),
      planStartUs: this.safety()?.fromUs ?? simulatedUs,
      series: this.series.finish(simulatedUs),
      tally: this.tally,
      ...(evidence === undefined
        ? {}
        : {
            counters: evidence.counters(),
            memory: evidence.memory(),
            truth: evidence.truth,
          }),
      events: evidence?.events ?? 0,
      // Taken before the world is torn down: the events of a stop are not part of the run.
      hash: evidence?.hash() ?? '',
      simulatedUs,
      crashed: ending.crashed,
    };
    const compared = this.checker.compareWithCluster(ending.why === '');
    const scene = this.scene(compared);
    await cluster.stop();
    // To heal what is left, real servers may have had something to say.
    if (evidence === undefined) this.drainLogs();
    const { checks, breaches } = this.checker.conclude({
      phases: this.phases.length,
      abortReason: ending.why,
      note: this.cutShort ? CUT_SHORT : undefined,
      violation: this.violation,
      faults,
      events: outcome.events,
    });
    return { ...outcome, scene, breaches, checks: [...checks, ...compared] };
  }

  /** The leaders, if an assertion was violated or a replica of a region has other rows. */
  private scene(compared: readonly CheckResult[]): Scene | undefined {
    const violations = compared.flatMap((result): Violation[] => {
      const { name: rule, cause: message, atUs = 0 } = result;
      const violation = { rule, message, atUs };
      return regionOf(violation) === 0 ? [] : [violation];
    });
    const violation = this.violation ?? violations[0];
    const leadership = violation && this.input.evidence?.leadership(regionOf(violation));
    return leadership && composeScene(violation, leadership);
  }

  private async allPhases(): Promise<Ending> {
    const { cluster, faults, plan, runTimeUs, case: workload } = this.input;
    const set = await this.phase('setup', 0, () => workload.setup(this.context));
    // A database that cannot be prepared is not the harness's fault.
    if (set.why !== '') return { why: set.why, crashed: false };
    const startUs = cluster.nowUs();
    this.injector = new Injector(faults, plan, startUs);
    this.input.safetyBegins?.(startUs);
    const untilUs = startUs + runTimeUs;
    const ran = await this.phase('safety', runTimeUs, () => workload.run(this.context, untilUs));
    if (ran.why !== '') return ran;
    this.injector.healAll();
    return this.phase('liveness', 0, async () => {
      await this.untilHealed();
      await workload.finish(this.context);
      // A worker of a statement that was cancelled may still be in a call or a back-off.
      if (this.input.evidence?.truth.stranded() !== undefined) await cluster.sleep(WIND_DOWN_US);
    });
  }

  /**
   * The bound of liveness counts from when nothing is wrong any more: some heals take their time.
   */
  private async untilHealed(): Promise<void> {
    while ((this.injector?.running ?? 0) > 0) await this.input.cluster.sleep(SECOND_US);
  }

  /**
   * Lets the world run until the case says that the phase is over, or there is reason to give up.
   */
  private async phase(name: PhaseName, dueUs: number, work: () => Promise<void>): Promise<Ending> {
    const { cluster, observer } = this.input;
    const fromUs = cluster.nowUs();
    const patientUntilUs = fromUs + dueUs + PATIENCE_US;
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
      if (this.violation !== undefined) box.ending = this.gaveUp('ended by an assertion', name);
      this.drainLogs();
      if (this.trouble !== undefined) throw this.trouble.error;
      const stray = this.input.stray?.();
      if (stray !== undefined) {
        const why = `${name} failed: a promise without await failed: ${messageOf(stray.error)}`;
        box.ending = { why, crashed: true };
      }
      if (name === 'safety' && this.input.finishesOnPanic) this.lookForPanic();
      observer.step(this.state(name));
      const obstacle = this.obstacle();
      if (observer.stopping() || obstacle !== undefined) {
        this.stopped = true;
        box.ending ??= this.gaveUp(obstacle ?? 'interrupted', name);
      }
      if (cluster.nowUs() > patientUntilUs) box.ending ??= this.gaveUp('never ended', name);
    }
    phase.untilUs = cluster.nowUs();
    return box.ending;
  }

  /**
   * Lets a little time pass. A violated assertion is a result; the world is not to be trusted then.
   */
  private async advance(): Promise<void> {
    const { cluster, haltUs } = this.input;
    try {
      const nextUs = cluster.nowUs() + STEP_US;
      await cluster.advanceTo(haltUs === undefined ? nextUs : Math.min(nextUs, haltUs));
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
    const { cluster, evidence } = this.input;
    if (evidence !== undefined) return undefined;
    const isGone = cluster.isGone?.() ?? false;
    const failure = cluster.lostControl?.() ?? this.injector?.healFailure;
    return failure ?? (isGone ? 'no server was left' : undefined);
  }

  private lookForPanic(): void {
    const panics = this.input.evidence?.memory().panics ?? [];
    this.cutShort ||= panics.slice(this.panics).some(isSessionPanic);
    this.panics = panics.length;
  }

  private gaveUp(reason: string, phase: PhaseName): Ending {
    const at = clockMs(this.input.cluster.nowUs());
    return { why: `${reason} in the ${phase} phase, at ${at}`, crashed: false };
  }

  private makeContext(): CaseContext {
    const { cluster, evidence, observer, random, source = cluster.source } = this.input;
    return {
      source,
      history: { record: (op) => this.record({ index: this.operations++, ...op }) },
      sleepUs: (us) => cluster.sleep(us),
      nowUs: () => cluster.nowUs(),
      isVirtual: evidence !== undefined,
      rng: random,
      // Not the observer's answer: that may change in the middle of a step, and no replay could
      // know.
      stopping: () => this.stopped || (this.cutShort && this.phases.at(-1) === this.safety()),
      log: (text) => observer.say(text),
    };
  }

  /** Called by the case, which must not meet our own troubles: they wait for the next step. */
  private record(op: Op): void {
    try {
      this.input.observer.operation(op);
    } catch (error) {
      this.trouble ??= { error };
    }
    this.checker.observe(op);
    this.series.add(op);
    if (this.input.cluster.outagesSeen !== undefined) this.waits.add(op);
    this.tally.add(op);
  }

  private drainLogs(): void {
    const { cluster, observer } = this.input;
    const nowUs = cluster.nowUs();
    cluster.drainLogs((node, line, atUs = nowUs) => {
      const entry = { atUs, node, line };
      this.checker.observeLog(entry);
      observer.log(entry);
    });
  }

  private safety(): Phase | undefined {
    return this.phases.find(({ name }) => name === 'safety');
  }

  private state(phase: PhaseName): RunState {
    const { cluster, evidence, plan } = this.input;
    const { begun = 0, running = 0 } = this.injector ?? {};
    return {
      phase,
      nowUs: cluster.nowUs(),
      safety: this.safety(),
      tally: this.tally,
      faults: { begun, running, planned: plan.faults.length },
      events: evidence?.events ?? 0,
    };
  }
}
