import { SECOND_US } from '../../base/time-units.ts';
import { EXECUTION, type ExecutionRecord, isBreaching } from '../../checker/contract/execution.ts';
import type { ContractViolation } from '../../checker/contract/finding.ts';
import { judge } from '../../checker/contract/judge.ts';
import { linesOfAny } from '../../checker/contract/line-counts.ts';
import { redactErrors } from '../../checker/contract/redact-errors.ts';
import type { Scenario, ServerSettings } from '../../checker/contract/scenario.ts';
import { SCRIPT_COUNTS } from '../../checker/contract/script-counts.ts';
import { EXHAUSTED, SKIPPED } from '../../checker/contract/search-log.ts';
import type { QueryResult } from '../../cluster/shared/session.ts';
import type { Choices } from '../shared/choices.ts';
import { CaseClient } from '../shared/client/case-client.ts';
import type { Client } from '../shared/client/client.ts';
import type { Deadline } from '../shared/client/deadline.ts';
import { ignoreFailure } from '../shared/responses.ts';
import { Attributor } from './execute/attributor.ts';
import { Damage } from './execute/damage.ts';
import { comparePlans, type ExplainedScenario, ScenarioRunner } from './execute/scenario-runner.ts';
import { ARBITRATOR_MODE, generateScenario, generateServerSettings } from './generate/scenarios.ts';
import { sliceOf, type Tables, withLargeRows } from './generate/tables.ts';
import { runProbes } from './probes/probes.ts';
import type { ScriptJob } from './scripts/script-session.ts';
import { type SearchProfile, STATEMENT_LIMIT_US } from './search-profile.ts';
import type { ServerAccess } from './server-access.ts';
import { readOffers, type ServerOffers } from './server-offers.ts';
import { SharedSearch } from './shared-search.ts';
import { StatementPressure } from './statement-pressure.ts';
import { StorageEdge } from './storage-edge.ts';

const RETRY_US = SECOND_US / 2;

/** The most statements that a search adds at its end in order to exceed a quota. */
const EXTRA_STATEMENTS = 5;

interface Round {
  readonly tables: Tables;
  readonly server: ServerSettings;
}

/** One job of a search: it generates tables and statements, and records their executions. */
export class MemorySearch extends CaseClient {
  private readonly choices: Choices;
  private readonly runner: ScenarioRunner;
  /** See `ServerAccess`. */
  readonly slowdown: number;
  private readonly attributor: Attributor;
  private damage = new Damage();
  private offers: ServerOffers | undefined = undefined;
  private round: Round | undefined = undefined;
  private keptTables: Tables | undefined = undefined;
  private roundNumber: number;
  /** The random statements of this round. */
  private statements = 0;
  private hasBreached = false;
  private isProbeDue = false;
  /** Those that the executions of the present statement have run. */
  private changedLines: readonly string[] | undefined = undefined;

  /** @param pauseUs between two statements */
  constructor(
    client: Client,
    private readonly server: ServerAccess,
    private readonly profile: SearchProfile,
    private readonly pauseUs: number,
    private readonly shared: SharedSearch = new SharedSearch(client.ctx, profile),
  ) {
    super('memory-search', client);
    this.choices = shared.choices;
    this.roundNumber = shared.takeRound();
    this.slowdown = server.slowdown ?? 1;
    this.runner = new ScenarioRunner({ ...this.ctx, server });
    this.attributor = new Attributor(this.runner, STATEMENT_LIMIT_US / 2, (record) =>
      this.report(record, this.ctx.nowUs()),
    );
  }

  /**
   * Creates the first tables before the faults begin. Without it, the first statement does.
   *
   * @param hasOthers whether the run has further jobs, and so no faults
   */
  async setup(hasOthers = false): Promise<void> {
    const hasScripts = !this.shared.scripts.isEmpty;
    if (hasScripts && this.ctx.isVirtual) await this.awaitFirstLeader();
    if (this.shared.hasOnlyScripts) return;
    this.isProbeDue = this.roundNumber === 0;
    // The settings of later rounds depend on the variables that the server has.
    if (this.roundNumber > 0) this.offers = await this.readOffers();
    // Scripts need none of these tables, and the other jobs need not wait for the probes.
    if (hasOthers && (hasScripts || this.isProbeDue)) return;
    const { tables, server } = await this.newRound();
    this.round = { tables, server };
    if (this.isProbeDue) await this.probe();
    if (!hasScripts) await this.runner.tables.prepare({ setup: tables.setup, server });
    this.offers ??= await this.readOffers();
  }

  /** After the heal, the server must complete a statement. A real one gets no more pressure. */
  attempt(): Promise<boolean> {
    if (!this.shared.hasOnlyScripts) return this.searchStatement(() => !this.ctx.isVirtual);
    return this.removeScriptsAndQuery().then(
      () => true,
      (error: unknown) => ignoreFailure(error) ?? false,
    );
  }

  /** The few statements of a short run may all track no memory, like point gets and SHOW. */
  async continueUntilBreach(): Promise<void> {
    if (this.shared.hasOnlyScripts) return;
    for (let left = EXTRA_STATEMENTS; left > 0 && !this.hasBreached; left--)
      await this.searchStatement(() => false);
  }

  async cleanUp(): Promise<void> {
    await this.runner.tables.drop().catch(ignoreFailure);
  }

  protected async loop(deadline: Deadline): Promise<void> {
    const isOver = (): boolean => deadline.hasPassed || this.ctx.stopping();
    const fromUs = this.ctx.nowUs();
    if (this.ctx.scripts?.runInstead)
      return this.ctx.scripts.runInstead(this.jobOf(isOver, fromUs));
    if (this.isProbeDue) await this.probe().catch(ignoreFailure);
    const { scripts, hasOnlyScripts } = this.shared;
    if (!scripts.isEmpty) await scripts.runOn(this.jobOf(isOver, fromUs));
    while (hasOnlyScripts && (await this.pause(Math.max(this.pauseUs, RETRY_US), deadline))) {
      scripts.repeat();
      await scripts.runOn(this.jobOf(isOver, fromUs));
    }
    if (hasOnlyScripts) return;
    // A script may have dropped the database in which the simulation's sessions begin.
    if (this.ctx.scripts && this.ctx.isVirtual)
      await this.query('CREATE DATABASE IF NOT EXISTS test').catch(ignoreFailure);
    let pauseUs = this.profile.delayUs ?? 0;
    let roundFromUs = this.ctx.nowUs();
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
      const { statementsPerRound, roundUs = Number.POSITIVE_INFINITY } = this.profile;
      const isOverdue = this.ctx.nowUs() - roundFromUs > roundUs * this.slowdown;
      if (this.statements >= statementsPerRound || isOverdue) {
        this.endRound();
        roundFromUs = this.ctx.nowUs();
      } else if (excess !== undefined) this.round = undefined;
    }
  }

  private jobOf(isOver: () => boolean, fromUs: number): ScriptJob {
    const { ctx, server, choices, runner } = this;
    const { limitUs = Number.POSITIVE_INFINITY, redacts = false } = ctx.scripts ?? {};
    return {
      server,
      choices,
      tables: runner.tables,
      isOver: () => isOver() || ctx.nowUs() >= fromUs + limitUs,
      redacts,
      report: (record) => void this.report(redacts ? redactErrors(record) : record, ctx.nowUs()),
      count: (value) =>
        this.record({ f: SCRIPT_COUNTS, outcome: 'ok', value, invokedAtUs: ctx.nowUs() }),
      recover: async (hasFailed) => {
        if (!hasFailed && this.damage.excess === undefined && !this.damage.slowsDumps) return;
        runner.tables.reset();
        this.damage = new Damage();
        await ctx.sleepUs(RETRY_US);
      },
    };
  }

  /**
   * A new simulated cluster needs up to 20 s for its first election, and CREATE TABLE waits for it.
   * Scripts create their tables during the load, so they would lose that much of their time.
   */
  private awaitFirstLeader(): Promise<void> {
    return this.runner.tables.prepare({ setup: ['CREATE TABLE ready (a INT)'] });
  }

  private async removeScriptsAndQuery(): Promise<void> {
    this.runner.tables.forget();
    await this.runner.tables.prepare({ setup: [], isScript: true });
    await this.query('SELECT 2 AS a UNION SELECT 1 ORDER BY a');
  }

  private async probe(): Promise<void> {
    const { ctx, runner, server, profile } = this;
    this.isProbeDue = false;
    if (ctx.isVirtual || profile.isSmall || profile.isBasic || !server.configure) return;
    const { variables } = this.offers ?? (await this.readOffers());
    ctx.log(
      await runProbes(runner, server, variables, (record) => this.report(record, ctx.nowUs())),
    );
  }

  private endRound(): void {
    const tables = this.round?.tables;
    this.roundNumber = this.shared.takeRound();
    this.keptTables =
      tables && this.profile.keepsTables?.(this.roundNumber, tables) ? tables : undefined;
    this.statements = 0;
    this.round = undefined;
  }

  private get statementLimitUs(): number {
    return this.profile.effortIn(this.roundNumber).statementLimitUs ?? STATEMENT_LIMIT_US;
  }

  private query(sql: string): Promise<QueryResult> {
    return this.runner.tables.withSession((session) => session.execute(sql));
  }

  private readOffers(): Promise<ServerOffers> {
    return readOffers(this.server, this.profile.isBasic, (sql) => this.query(sql));
  }

  private async newRound(): Promise<Round> {
    const { choices } = this;
    const tables =
      this.keptTables ??
      (await this.profile.tables(choices, (sql) => this.query(sql), this.roundNumber));
    if (this.server.configure === undefined) return { tables, server: {} };
    this.runner.tables.reset();
    this.damage = new Damage();
    const hasArbitrator = this.offers?.variables.has(ARBITRATOR_MODE);
    const { fixed } = this.server;
    return {
      tables,
      server: generateServerSettings(choices, this.roundNumber, tables.rows, fixed, hasArbitrator),
    };
  }

  /** Whether the statement had a reference result. */
  private async searchStatement(isOver: () => boolean): Promise<boolean> {
    const { ctx, runner, choices } = this;
    const { rotation, turns } = this.shared;
    const invokedAtUs = ctx.nowUs();

    let scenario: Scenario | undefined;
    this.changedLines = undefined;
    try {
      this.round ??= await this.newRound();
      this.offers ??= await this.readOffers();
      const { tables, server } = this.round;
      const hasFullSql = !ctx.isVirtual;
      const lacksSavepoints = ctx.simulatedSql?.savepoints === false;
      const { isSmall, isBasic } = this.profile;
      const { tmpStorageQuotaBytes } = server;
      const isSliced =
        tmpStorageQuotaBytes && !isBasic && !this.server.resizesStorage && !choices.oneIn(3);
      const input = isSliced ? { ...tables, large: sliceOf(tables) } : tables;
      const generator = { choices, tables: input, hasFullSql, lacksSavepoints, isSmall, isBasic };
      const pressure = this.pressureOn(tables, this.offers, isOver);
      if (!isBasic) scenario = rotation.next(generator, this.offers.variables, server);
      if (scenario !== undefined) return await this.searchVariant(scenario, pressure);
      const { variables } = this.offers;
      const chosen = await this.chooseStatement(
        () => generateScenario(generator, variables, server),
        (candidate) => {
          scenario = candidate;
          return runner.explain(candidate);
        },
      );
      const reference = await runner.reference(chosen, this.statementLimitUs / 2);
      this.report(reference.record, invokedAtUs);
      if (reference.observed.result === undefined) return false;
      const { sql } = reference.scenario;
      if (isSliced && withLargeRows(sql, 0) !== sql) {
        const edge = new StorageEdge(choices, tmpStorageQuotaBytes, tables.rows);
        await pressure.approachFullStorage(reference, edge);
      } else await pressure.apply(reference);
      await pressure.followAim(reference, this.changedLines);
      return true;
    } catch (thrown) {
      // A statement may also kill the server while it is planned, or long after its end.
      const seen = { ...runner.interrupted(thrown, invokedAtUs), sql: scenario?.sql ?? '' };
      const aftermath = await this.server.aftermath('', seen);
      if (aftermath.crash !== undefined) runner.tables.reset();
      this.report({ ...seen, ...(scenario && { scenario }), ...aftermath }, invokedAtUs);
      return false;
    } finally {
      const isVariant = scenario?.referenceSql !== undefined;
      const tookUs = Math.min(ctx.nowUs() - invokedAtUs, this.statementLimitUs * this.slowdown);
      rotation.spend(tookUs, isVariant, turns?.hasMetAll !== false);
      if (!isVariant) this.statements++;
    }
  }

  /**
   * Every third statement is aimed at the change. Once each operator has had a turn, every other
   * statement is chosen for its novelty again.
   */
  private async chooseStatement(
    generate: () => Scenario,
    explain: (scenario: Scenario) => Promise<ExplainedScenario>,
  ): Promise<ExplainedScenario> {
    const { turns, steering, aim } = this.shared;
    const subject = this.statements % 3 === 1 && aim.nextSubject();
    const aimed = subject && (await turns?.statementWith(subject, generate, explain));
    if (aimed) return aimed;
    const hasTurn = turns !== undefined && (!turns.hasMetAll || this.statements % 2 === 0);
    const inTurn = hasTurn && (await turns.next(generate, explain));
    if (inTurn) return inTurn;
    const candidates: ExplainedScenario[] = [];
    while (candidates.length < this.profile.effortIn(this.roundNumber).candidates)
      candidates.push(await explain(generate()));
    return steering.chooseStatement(candidates);
  }

  /** Compares a query with an equivalent one, and then with itself under falling quotas. */
  private async searchVariant(variant: Scenario, pressure: StatementPressure): Promise<boolean> {
    const { ctx } = this;
    const { referenceSql = variant.sql, ...scenario } = variant;
    let invokedAtUs = ctx.nowUs();
    const other = await pressure.referenceOf({ ...scenario, sql: referenceSql });
    this.report(other.record, invokedAtUs);
    invokedAtUs = ctx.nowUs();
    const reference = await pressure.referenceOf(scenario);
    this.report(comparePlans(reference, other), invokedAtUs);
    if (reference.observed.result === undefined) return false;
    if (await pressure.lowerQuota(reference))
      await pressure.followAim(reference, this.changedLines);
    return true;
  }

  private pressureOn(
    tables: Tables,
    offers: ServerOffers,
    isOver: () => boolean,
  ): StatementPressure {
    const { ctx, server, profile, shared, runner, attributor, roundNumber, statementLimitUs } =
      this;
    return new StatementPressure({
      ctx,
      server,
      profile,
      shared,
      runner,
      attributor,
      roundNumber,
      tables,
      offers,
      limitUs: statementLimitUs * this.slowdown,
      referenceLimitUs: statementLimitUs / 2,
      isOver,
      report: (record, invokedAtUs) => this.report(record, invokedAtUs),
    });
  }

  /** Only a record with a violation keeps its plan and its steps, which are most of its size. */
  private report(record: ExecutionRecord, invokedAtUs: number): ContractViolation[] {
    const violations = judge(record);
    this.ctx.onSearched?.(record, violations);
    const { scenario, plan, panics, liveMemory, sent, changedLines, ...brief } = record;
    if (changedLines)
      this.changedLines = linesOfAny([record, { changedLines: this.changedLines ?? [] }]);
    const { error = '', ending, result } = record;
    this.damage.add(record);
    this.hasBreached ||= isBreaching(record);
    const isSkipped = ending === 'interrupted' || (result === 'reference' && error !== '');
    this.record({
      f: isSkipped && violations.length === 0 ? SKIPPED : EXECUTION,
      outcome: error === '' ? 'ok' : 'fail',
      value:
        violations.length > 0
          ? record
          : { ...brief, ...(liveMemory && { liveMemory: { ...liveMemory, stack: '' } }) },
      invokedAtUs,
      error,
    });
    return violations;
  }
}
