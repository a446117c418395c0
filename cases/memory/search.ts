import { SECOND_US } from '../../base/time-units.ts';
import { EXECUTION, type ExecutionRecord, wroteToDisk } from '../../checker/contract/execution.ts';
import type { ContractProblem } from '../../checker/contract/finding.ts';
import { judge } from '../../checker/contract/judge.ts';
import type { Scenario, ServerSettings } from '../../checker/contract/scenario.ts';
import { EXHAUSTED, SKIPPED } from '../../checker/memory/search-log.ts';
import type { QueryResult } from '../../cluster/shared/session.ts';
import { CaseClient } from '../case-client.ts';
import { Choices } from '../choices.ts';
import type { Client } from '../client.ts';
import type { Deadline } from '../deadline.ts';
import { ignoreFailure } from '../responses.ts';
import { Damage } from './execute/damage.ts';
import {
  type ExplainedScenario,
  type ReferenceExecution,
  ScenarioRunner,
} from './execute/scenario-runner.ts';
import {
  generateScenario,
  generateServerSettings,
  VARIED_VARIABLES,
} from './generate/scenarios.ts';
import { DIGITS, type Tables } from './generate/tables.ts';
import { PressureSteps } from './pressure.ts';
import type { SearchProfile } from './search-profile.ts';
import type { ServerAccess } from './server-access.ts';
import { Steering } from './steering.ts';

/** No statement takes more of the run than this, and one that needs half of it once is skipped. */
const STATEMENT_LIMIT_US = 10 * SECOND_US;

const RETRY_US = SECOND_US / 2;

interface Round {
  readonly tables: Tables;
  readonly server: ServerSettings;
}

/** Generates statements, and executes each under many kinds of pressure. */
export class MemorySearch extends CaseClient {
  private readonly choices: Choices;
  private readonly runner: ScenarioRunner;
  private readonly steering: Steering;
  private damage = new Damage();
  private variables: ReadonlySet<string> | undefined = undefined;
  private round: Round | undefined = undefined;
  private statements = 0;

  /** @param pauseUs between two statements */
  constructor(
    client: Client,
    private readonly server: ServerAccess,
    private readonly profile: SearchProfile,
    private readonly pauseUs: number,
  ) {
    super('memory-search', client);
    this.choices = new Choices(this.ctx.rng('memory'));
    this.runner = new ScenarioRunner({ ...this.ctx, server });
    this.steering = new Steering(new Choices(this.ctx.rng('memory-steering')));
  }

  /** Creates the first tables before the faults begin. Without it, the first statement does. */
  async setup(): Promise<void> {
    this.round = await this.newRound();
    await this.runner.tables.prepare({ setup: this.round.tables.setup });
    this.variables = await this.knownVariables();
  }

  /** After the heal, the server must complete a statement without pressure. */
  attempt(): Promise<boolean> {
    return this.searchStatement(() => !this.ctx.isVirtual);
  }

  async cleanUp(): Promise<void> {
    await this.runner.tables.drop().catch(ignoreFailure);
  }

  protected async loop(deadline: Deadline): Promise<void> {
    const isOver = (): boolean => deadline.hasPassed || this.ctx.stopping();
    let pauseUs = this.profile.delayUs ?? 0;
    while (await this.pause(pauseUs, deadline)) {
      pauseUs = (await this.searchStatement(isOver))
        ? this.pauseUs
        : (this.profile.retryUs ?? RETRY_US);
      const { excess } = this.damage;
      if (excess !== undefined && this.server.configure === undefined) {
        this.record({
          f: EXHAUSTED,
          outcome: 'fail',
          value: null,
          invokedAtUs: this.ctx.nowUs(),
          error: excess,
        });
        return;
      }
      if (++this.statements % this.profile.statementsPerRound === 0 || excess !== undefined)
        this.round = undefined;
    }
  }

  private get roundNumber(): number {
    return Math.floor(this.statements / this.profile.statementsPerRound);
  }

  private query(sql: string): Promise<QueryResult> {
    return this.runner.tables.withSession((session) => session.execute(sql));
  }

  /** The varied variables that this version has, and that the user has not set. */
  private async knownVariables(): Promise<ReadonlySet<string>> {
    const { rows } = await this.query("SHOW SESSION VARIABLES LIKE 'tidb%'");
    return new Set(
      VARIED_VARIABLES.filter(
        (name) => !this.server.fixed?.has(name) && rows.some(([known]) => known === name),
      ),
    );
  }

  private async newRound(): Promise<Round> {
    const { choices } = this;
    const tables = await this.profile.tables(choices, (sql) => this.query(sql));
    if (this.server.configure === undefined) return { tables, server: {} };
    this.runner.tables.reset();
    this.damage = new Damage();

    return {
      tables,
      server: generateServerSettings(choices, this.roundNumber, tables.rows, this.server.fixed),
    };
  }

  /** Whether the statement had a reference result. */
  private async searchStatement(isOver: () => boolean): Promise<boolean> {
    const { ctx, runner, choices } = this;
    const invokedAtUs = ctx.nowUs();

    const candidates: ExplainedScenario[] = [];
    let scenario: Scenario | undefined;
    try {
      this.round ??= await this.newRound();
      this.variables ??= await this.knownVariables();
      const { tables, server } = this.round;
      const hasFullSql = ctx.simulatedSql === undefined;
      const generator = { choices, tables, hasFullSql, isSmall: this.profile.isSmall };
      while (candidates.length < this.profile.effortIn(this.roundNumber).candidates) {
        scenario = { ...generateScenario(generator, this.variables), server };
        candidates.push(await runner.explain(scenario));
      }
      const reference = await runner.reference(
        this.steering.chooseStatement(candidates),
        STATEMENT_LIMIT_US / 2,
      );
      this.report(reference.record, invokedAtUs);
      if (reference.observed.result === undefined) return false;
      await this.applyPressure(reference, isOver);
      return true;
    } catch (thrown) {
      // A statement may also kill the server while it is planned, or long after its end.
      const seen = { ...runner.interrupted(thrown, invokedAtUs), sql: scenario?.sql ?? '' };
      const aftermath = await this.server.aftermath('', seen);
      if (aftermath.crash !== undefined) runner.tables.reset();
      this.report({ ...seen, ...(scenario && { scenario }), ...aftermath }, invokedAtUs);
      return false;
    }
  }

  private async applyPressure(reference: ReferenceExecution, isOver: () => boolean): Promise<void> {
    const { ctx, choices, steering } = this;
    const steps = new PressureSteps(choices, reference);
    const untilUs = ctx.nowUs() + STATEMENT_LIMIT_US;
    // Only multiplied rows are enough to show in a profile of the heap.
    const { sql, past } = reference.scenario;
    const isProfiled = sql.includes(DIGITS) && past.length === 0;
    const effort = this.profile.effortIn(this.roundNumber);
    let allowed = effort.executions;
    let hasSpilled = false;
    for (let done = 0; done < allowed && ctx.nowUs() < untilUs && !isOver(); done++) {
      const hasEvent = done >= effort.withoutEvent && choices.oneIn(2);
      const pressure = steps.next(
        hasEvent ? steering.chooseEvent(reference, this.server.events) : undefined,
      );
      const invokedAtUs = ctx.nowUs();
      const executed = await this.runner.execute(reference, pressure, isProfiled && done === 0);
      const { record } = executed;
      steps.learn(executed);
      allowed += steering.learn(record, this.report(record, invokedAtUs));
      if (!hasSpilled && wroteToDisk(record)) {
        hasSpilled = true;
        allowed += effort.afterSpill;
      }
    }
  }

  /** Only a record with a problem keeps its plan and its steps, which are most of its size. */
  private report(record: ExecutionRecord, invokedAtUs: number): ContractProblem[] {
    const problems = judge(record);
    const { scenario, plan, panics, liveMemory, sent, ...brief } = record;
    const { error = '', ending, result } = record;
    this.damage.add(record);
    const isSkipped = ending === 'interrupted' || (result === 'reference' && error !== '');
    this.record({
      f: isSkipped && problems.length === 0 ? SKIPPED : EXECUTION,
      outcome: error === '' ? 'ok' : 'fail',
      value:
        problems.length > 0
          ? record
          : { ...brief, ...(liveMemory && { liveMemory: { ...liveMemory, stack: '' } }) },
      invokedAtUs,
      error,
    });
    return problems;
  }
}
