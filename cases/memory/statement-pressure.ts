import { type ExecutionRecord, hasResult, wroteToDisk } from '../../checker/contract/execution.ts';
import type { ContractViolation } from '../../checker/contract/finding.ts';
import type { Scenario } from '../../checker/contract/scenario.ts';
import type { CaseContext } from '../shared/case.ts';
import type { Attributor } from './execute/attributor.ts';
import type {
  ExecutedScenario,
  Pressure,
  ReferenceExecution,
  ScenarioRunner,
} from './execute/scenario-runner.ts';
import { isMultiplied } from './generate/joins.ts';
import { type Tables, withLargeRows } from './generate/tables.ts';
import { subjectsOf } from './operator-turns.ts';
import { PressureSteps } from './pressure.ts';
import type { SearchProfile } from './search-profile.ts';
import type { ServerAccess } from './server-access.ts';
import type { ServerOffers } from './server-offers.ts';
import type { SharedSearch } from './shared-search.ts';
import type { StorageEdge } from './storage-edge.ts';

/** Executions of a statement that approaches a full storage. */
const STORAGE_STEPS = 7;

/** Few KILLs meet a phase such as a spill, and an execution that is killed costs little. */
const KILLS_OF_VARIANT = 4;

/** What a job of the search provides for one statement. */
interface StatementJob {
  readonly ctx: CaseContext;
  readonly server: ServerAccess;
  readonly profile: SearchProfile;
  readonly shared: SharedSearch;
  readonly runner: ScenarioRunner;
  readonly attributor: Attributor;
  readonly roundNumber: number;
  readonly tables: Tables;
  readonly offers: ServerOffers;
  /** The time of the statement, extended for a slow server. */
  readonly limitUs: number;
  /** The limit of its execution without pressure, which the runner extends. */
  readonly referenceLimitUs: number;
  readonly isOver: () => boolean;
  readonly report: (record: ExecutionRecord, invokedAtUs: number) => ContractViolation[];
}

/** Executes one statement under many kinds of pressure, which `PressureSteps` chooses. */
export class StatementPressure {
  constructor(private readonly job: StatementJob) {}

  async referenceOf(scenario: Scenario): Promise<ReferenceExecution> {
    const { runner, referenceLimitUs } = this.job;
    return runner.reference(await runner.explain(scenario), referenceLimitUs);
  }

  async apply(reference: ReferenceExecution): Promise<void> {
    const { ctx, server, profile, shared, tables, limitUs, isOver } = this.job;
    const { choices, steering } = shared;
    const steps = this.stepsFor(reference);
    const untilUs = ctx.nowUs() + limitUs;
    // Only wide or multiplied rows are enough to show in a profile of the heap.
    const isProfiled = tables.large.hasWideRows === true || isMultiplied(reference.scenario.sql);
    if (!profile.isBasic) {
      if (isProfiled && !profile.isSmall && !isOver())
        await this.execute(reference, steps.forProfile(), true);
      for (let left = choices.between(1, 2); left > 0 && !isOver(); left--)
        await this.execute(reference, steps.atFirstAllocations());
    }
    const effort = profile.effortIn(this.job.roundNumber);
    let allowed = effort.executions;
    let hasSpilled = false;
    for (let done = 0; done < allowed && ctx.nowUs() < untilUs && !isOver(); done++) {
      const hasEvent = done >= effort.withoutEvent && choices.oneIn(2);
      const pressure = steps.next(
        hasEvent ? steering.chooseEvent(reference, server.events) : undefined,
      );
      const executed = await this.execute(reference, pressure, isProfiled && done === 0);
      steps.learn(executed);
      allowed += executed.earned;
      if (!hasSpilled && wroteToDisk(executed.record)) {
        hasSpilled = true;
        allowed += effort.afterSpill;
      }
    }
    if (profile.isBasic || isOver()) return;
    const withoutStorage = server.resizesStorage ? steps.withoutEnoughStorage() : undefined;
    if (withoutStorage !== undefined) await this.execute(reference, withoutStorage);
    if (reference.plan === '') return;
    if (profile.analyzes && choices.oneIn(4)) await this.analyze(reference, steps.forSpill());
    // Only its plan shows an operator whose memory the quota does not see.
    else if (!ctx.isVirtual) await this.analyze(reference, reference.scenario);
  }

  /** Lowers the quota until it cancels, then tries KILLs. False after a hang or at the end. */
  async lowerQuota(reference: ReferenceExecution): Promise<boolean> {
    const steps = this.stepsFor(reference);
    for (const pressure of steps.falling()) {
      if (this.job.isOver()) return false;
      const executed = await this.execute(reference, pressure);
      if (executed.record.ending === 'hung') return false;
      if (!hasResult(executed.record)) break;
      steps.learn(executed);
    }
    for (let left = KILLS_OF_VARIANT; left > 0 && !this.job.isOver(); left--) {
      const { record } = await this.execute(reference, steps.forKill());
      if (record.ending === 'hung') return false;
    }
    return true;
  }

  /** Resizes the input of a statement until its spill needs just more than the storage. */
  async approachFullStorage(whole: ReferenceExecution, edge: StorageEdge): Promise<void> {
    const { ctx, limitUs, isOver, report } = this.job;
    const untilUs = ctx.nowUs() + limitUs;
    let reference = whole;
    for (let done = 0; done < STORAGE_STEPS && ctx.nowUs() < untilUs && !isOver(); done++) {
      if (edge.rows === undefined) return;
      const sql = withLargeRows(whole.scenario.sql, edge.rows);
      if (sql !== reference.scenario.sql) {
        const invokedAtUs = ctx.nowUs();
        reference = await this.referenceOf({ ...whole.scenario, sql });
        report(reference.record, invokedAtUs);
        if (reference.observed.result === undefined) return;
      }
      edge.learn((await this.execute(reference, this.stepsFor(reference).forSpill())).record);
    }
  }

  /** A statement that has run rare lines of the change gets more kinds of pressure. */
  async followAim(
    reference: ReferenceExecution,
    changedLines: readonly string[] | undefined,
  ): Promise<void> {
    const { ctx, server, shared, limitUs, isOver } = this.job;
    const { aim, steering } = shared;
    if (changedLines === undefined) return;
    aim.learn(subjectsOf(reference), changedLines);
    const steps = this.stepsFor(reference);
    const untilUs = ctx.nowUs() + limitUs / 2;
    for (let left = aim.executionsFor(changedLines); left > 0; left--) {
      if (ctx.nowUs() >= untilUs || isOver()) return;
      const event = left % 3 === 0 ? steering.chooseEvent(reference, server.events) : undefined;
      const pressure = left % 4 === 0 ? steps.atFirstAllocations() : steps.next(event);
      const executed = await this.execute(reference, pressure);
      steps.learn(executed);
      left += Math.min(0, executed.earned);
    }
  }

  private stepsFor(reference: ReferenceExecution): PressureSteps {
    const { shared, profile, offers } = this.job;
    return new PressureSteps(shared.choices, reference, profile.isBasic, offers.quotaSources);
  }

  /** EXPLAIN ANALYZE wraps every operator, and reads its trackers after it has been closed. */
  private async analyze(reference: ReferenceExecution, { quotaBytes }: Pressure): Promise<void> {
    const { ctx, runner, report } = this.job;
    const invokedAtUs = ctx.nowUs();
    const { record } = await runner.analyze(reference, { quotaBytes });
    report(record, invokedAtUs);
  }

  /** `earned`: the further executions that the statement has earned or lost by this one. */
  private async execute(
    reference: ReferenceExecution,
    pressure: Pressure,
    measuresHeap = false,
  ): Promise<ExecutedScenario & { readonly earned: number }> {
    const { ctx, runner, attributor, shared, report } = this.job;
    const invokedAtUs = ctx.nowUs();
    const executed = await runner.execute(reference, pressure, measuresHeap);
    const pressed = { ...pressure, quotaBytes: executed.record.quotaBytes };
    const record = await attributor.attributed(executed.record, {
      reference,
      pressure: pressed,
    });
    const violations = report(record, invokedAtUs);
    return { ...executed, earned: shared.steering.learn(record, violations, reference) };
  }
}
