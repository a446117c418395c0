import { SECOND_US } from '../../base/time-units.ts';
import { EXECUTION, type ExecutionRecord, wroteToDisk } from '../../checker/contract/execution.ts';
import type { ContractProblem } from '../../checker/contract/finding.ts';
import { judge } from '../../checker/contract/judge.ts';
import type { Scenario, ServerSettings } from '../../checker/contract/scenario.ts';
import { EXHAUSTED, SKIPPED } from '../../checker/memory/memory-checker.ts';
import { CaseClient } from '../case-client.ts';
import { Choices } from '../choices.ts';
import type { Client } from '../client.ts';
import type { Deadline } from '../deadline.ts';
import { failureText, ignoreFailure } from '../responses.ts';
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
import { DIGITS, generateTables, type Tables } from './generate/tables.ts';
import { PressureSteps } from './pressure.ts';
import type { ServerAccess } from './server-access.ts';
import { Steering } from './steering.ts';

/** Rows of the large table. More found nothing more on a real server, and fewer no wrong result. */
const ROWS = [12_000, 12_000, 20_000];

/** Small tables make a simulated seed cheap. A few are larger than a chunk of 1,024 rows. */
const SIMULATED_ROWS = { usual: [60, 100, 100, 100, 300], large: 1200, largeOneIn: 50 };

/** A round has its own tables and server settings. */
const STATEMENTS_PER_ROUND = 30;

/** Statements whose plans are compared before one is chosen. */
const CANDIDATES = 2;

/**
 * Executions of one statement, the further ones if it spills, and the first that have no event. The
 * first round goes for breadth: a defect that needs no race shows in the first spill. So does the
 * simulation, which audits every step and need not wait for a symptom.
 */
const EXECUTIONS = {
  firstRound: { least: 2, afterSpill: 2, withoutEvent: 4 },
  later: { least: 5, afterSpill: 7, withoutEvent: 2 },
  simulated: { least: 4, afterSpill: 3, withoutEvent: 1 },
};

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
  private variables: ReadonlySet<string> = new Set();
  private round: Round;
  private statements = 0;

  /** @param pauseUs between two statements */
  constructor(
    client: Client,
    private readonly server: ServerAccess,
    private readonly pauseUs: number,
  ) {
    super('memory-search', client);
    this.choices = new Choices(this.ctx.rng('memory'));
    this.runner = new ScenarioRunner({ ...this.ctx, server });
    this.steering = new Steering(new Choices(this.ctx.rng('memory-steering')));
    this.round = this.newRound();
  }

  /** Creates the first tables, and finds the variables that this version has. */
  async setup(): Promise<void> {
    const { tables } = this.runner;
    await tables.prepare({ setup: this.round.tables.setup });
    const { rows } = await tables.withSession((session) =>
      session.execute("SHOW SESSION VARIABLES LIKE 'tidb%'"),
    );
    this.variables = new Set(
      VARIED_VARIABLES.filter(
        (name) => !this.server.fixed?.has(name) && rows.some(([known]) => known === name),
      ),
    );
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
    let pauseUs = 0;
    while (await this.pause(pauseUs, deadline)) {
      pauseUs = (await this.searchStatement(isOver)) ? this.pauseUs : RETRY_US;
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
      if (++this.statements % STATEMENTS_PER_ROUND === 0 || excess !== undefined)
        this.round = this.newRound();
    }
  }

  private get isFirstRound(): boolean {
    return !this.ctx.isVirtual && this.statements < STATEMENTS_PER_ROUND;
  }

  private newRound(): Round {
    const { choices } = this;
    const tables = generateTables(
      choices,
      this.ctx.isVirtual ? simulatedRows(choices) : choices.pick(ROWS),
      this.ctx.isVirtual,
    );
    if (this.server.configure === undefined) return { tables, server: {} };
    this.runner.tables.reset();
    this.damage = new Damage();
    const number = Math.floor(this.statements / STATEMENTS_PER_ROUND);
    return {
      tables,
      server: generateServerSettings(choices, number, tables.rows, this.server.fixed),
    };
  }

  /** Whether the statement had a reference result. */
  private async searchStatement(isOver: () => boolean): Promise<boolean> {
    const { ctx, runner, choices, round } = this;
    const invokedAtUs = ctx.nowUs();
    const generator = { choices, tables: round.tables, isSimulated: ctx.isVirtual };
    const candidates: ExplainedScenario[] = [];
    let scenario: Scenario | undefined;
    try {
      while (candidates.length < (this.isFirstRound ? 1 : CANDIDATES)) {
        scenario = { ...generateScenario(generator, this.variables), server: round.server };
        candidates.push(await runner.explain(scenario));
      }
      const reference = await runner.reference(
        this.steering.chooseStatement(candidates),
        STATEMENT_LIMIT_US / 2,
      );
      this.report(reference.record, invokedAtUs);
      if (reference.observed.digest === undefined) return false;
      await this.applyPressure(reference, isOver);
      return true;
    } catch (thrown) {
      // A statement may also kill the server while it is planned, or long after its end.
      const error = failureText(thrown);
      const record: ExecutionRecord = {
        sql: scenario?.sql ?? '',
        ...(scenario && { scenario }),
        quotaBytes: 0,
        ending: 'interrupted',
        error,
        ...(await this.server.aftermath('', 'interrupted')),
      };
      if (record.crash !== undefined) runner.tables.reset();
      this.report(
        { ...record, ...(ctx.hadFaultSince?.(invokedAtUs) && { isNearFault: true }) },
        invokedAtUs,
      );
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
    const onServer = this.isFirstRound ? EXECUTIONS.firstRound : EXECUTIONS.later;
    const executions = ctx.isVirtual ? EXECUTIONS.simulated : onServer;
    let allowed = executions.least;
    let hasSpilled = false;
    for (let done = 0; done < allowed && ctx.nowUs() < untilUs && !isOver(); done++) {
      const hasEvent = done >= executions.withoutEvent && choices.oneIn(2);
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
        allowed += executions.afterSpill;
      }
    }
  }

  /** Only a record with a problem keeps its plan and its steps, which are most of its size. */
  private report(record: ExecutionRecord, invokedAtUs: number): ContractProblem[] {
    const problems = judge(record);
    const { scenario, plan, panics, liveMemory, ...brief } = record;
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

function simulatedRows(choices: Choices): number {
  const { usual, large, largeOneIn } = SIMULATED_ROWS;
  return choices.oneIn(largeOneIn) ? large : choices.pick(usual);
}
