/**
 * Puts the statements of one script under pressure, and reports their executions.
 *
 * A statement takes about a millisecond, and a look at the server's log and goroutines many more.
 * So that look comes after the whole climb. Only if it shows something is the climb repeated, with
 * a look after each execution, to learn the quota. `frequent-defects.ts` limits those repetitions.
 */

import { beginsWith } from '../../../base/sql-text/kind.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import type { Aftermath, ExecutionRecord } from '../../../checker/contract/execution.ts';
import { endingByUsage, UNATTRIBUTED } from '../../../checker/contract/execution.ts';
import { judge } from '../../../checker/contract/judge.ts';
import { type LineCounts, linesOfAny } from '../../../checker/contract/line-counts.ts';
import { operatorsIn } from '../../../checker/contract/operators.ts';
import { type Scenario, withStatements } from '../../../checker/contract/scenario.ts';
import { ignoreFailure } from '../../shared/responses.ts';
import { AMPLE_QUOTA_BYTES } from '../execute/ample-quota.ts';
import { planOf } from '../execute/scenario-runner.ts';
import type { PressureSession } from '../server-access.ts';
import type { FrequentDefects } from './frequent-defects.ts';
import { type ClimbStep, QuotaClimb, risingQuotas, type ScriptStatement } from './quota-climb.ts';
import type { ScriptSession, ScriptSite } from './script-session.ts';
import { SecretColumns } from './secret-columns.ts';

/** A record without a violation keeps only so much of its statement. */
const BRIEF_CHARACTERS = 200;

/**
 * The growth of the quota in percent: if the changed lines are not known, and otherwise by the
 * rarity of those that the statement runs. Smaller steps stop it at more of its allocations.
 */
const GROWTH = {
  usual: [30, 90],
  byRarity: [
    [100, 300],
    [25, 55],
    [8, 22],
  ],
  whenSlow: [700, 1500],
} as const;

/** A statement of the checkout's scripts gets large steps once its climb has taken this long. */
const SLOW_CLIMB_US = 2 * SECOND_US;

/** So many statements of each changed line, or of a script that was changed, run on a base too. */
const SAMPLED_STATEMENTS = 12;

export interface PressureResult {
  readonly executions: number;
  readonly hasSucceeded: boolean;
  readonly last: ExecutionRecord;
}

/** What the scripts of a run have learnt so far, on all its servers. */
export interface ScriptKnowledge {
  /** How many statements have run each changed line. */
  readonly lineCounts: LineCounts;
  readonly defects: FrequentDefects;
}

export class ScriptPressure {
  /** Whether a statement hangs or the server has died, so that only a restart helps. */
  isBroken = false;
  /** Only of a user's script. */
  readonly secrets: SecretColumns | undefined;
  private statements = 0;

  /** @param isChanged whether the script differs from that of the base */
  constructor(
    private readonly session: ScriptSession,
    private readonly site: ScriptSite,
    private readonly known: ScriptKnowledge,
    private readonly isChanged: boolean,
  ) {
    const query = (sql: string) => this.inOtherSession((other) => other.execute(sql));
    this.secrets = site.redacts ? new SecretColumns(query) : undefined;
  }

  /** Whether a statement should run without pressure, because it would only repeat a defect. */
  spares(sql: string): Promise<boolean> {
    const plan = () => this.planOf({ ...this.session.history.stepsBefore(sql), sql });
    return this.known.defects.spares(async () => operatorsIn(await plan()));
  }

  /** Rejects if the server cannot be reached. */
  async apply(statement: ScriptStatement): Promise<PressureResult> {
    const { site } = this;
    const { lineCounts, defects } = this.known;
    const { observed } = await this.session.connect();
    const fromUs = observed.nowUs();
    const { climb, connection } = await this.climb(statement);
    const last = climb.steps.at(-1) as ClimbStep;
    const aftermath = await site.server.aftermath(connection, last);
    const whole = withAftermath(last, aftermath);
    const hasEvidence = judge({ ...UNATTRIBUTED, ...aftermath }).length > 0;
    const sample = await this.sampleOf(climb, statement);
    const records = await this.completed(
      [...climb.steps.slice(0, -1), { ...whole, ...sample }],
      statement,
    );
    const pressured = climb.steps.filter(({ result }) => result !== 'reference');
    const quotas = pressured.map(({ quotaBytes }) => quotaBytes);
    await this.proceed(climb, statement, whole);
    let final = records.slice(-1);
    if (hasEvidence && !climb.isSessionLost && aftermath.crash === undefined) {
      const record = final[0] as ExecutionRecord;
      if (defects.shouldLocate(record, lineCounts.rarest(linesOfAny(climb.steps)))) {
        const again = await this.locate(statement, quotas);
        if (again.some((one) => judge(one).length > 0)) final = again;
      } else if (judge(last).length === 0) {
        // Without its quota, the evidence would be a worse example than those that are known.
        final = [brief(last)];
      }
    }
    for (const record of [...records.slice(0, -1), ...final]) site.report(record);
    if (pressured.length > 0) this.statements++;
    defects.learn(records, observed.nowUs() - fromUs, this.isBroken);
    return { executions: pressured.length, hasSucceeded: climb.hasSucceeded, last };
  }

  /** Counts the changed lines of a statement, and gives it its steps if a base should run it too. */
  private async sampleOf(
    { steps, hasSucceeded }: QuotaClimb,
    { sql, isWrite }: ScriptStatement,
  ): Promise<Pick<ExecutionRecord, 'scenario' | 'changedLines'>> {
    const { lineCounts } = this.known;
    const changedLines = linesOfAny(steps);
    lineCounts.add(changedLines);
    const line = lineCounts.rarest(changedLines);
    const ofScript = this.isChanged ? this.statements : Infinity;
    const earlier = line === undefined ? ofScript : lineCounts.countOf(line);
    // BATCH commits, so it cannot be repeated on the same tables.
    if (!hasSucceeded || earlier > SAMPLED_STATEMENTS || beginsWith(sql, 'batch')) return {};
    await this.secrets?.readValues();
    const scenario = this.scenarioOf(sql, AMPLE_QUOTA_BYTES, isWrite);
    return { scenario, ...(changedLines && { changedLines }) };
  }

  /** @param isUndone whether it needs a transaction, which is rolled back */
  private scenarioOf(sql: string, quotaBytes: number, isUndone: boolean): Scenario {
    const before = this.session.history.stepsBefore(sql);
    const past = isUndone && before.past.length === 0 ? ['BEGIN'] : before.past;
    const scenario: Scenario = { ...before, past, sql, quotaBytes, isScript: true };
    return this.secrets ? withStatements(scenario, this.secrets.mask) : scenario;
  }

  /** Repeats a climb, to find the execution that has left a panic or a leak behind. */
  private async locate(
    statement: ScriptStatement,
    quotas: readonly number[],
  ): Promise<ExecutionRecord[]> {
    const { climb } = await this.climb(statement, [...quotas, AMPLE_QUOTA_BYTES]);
    const records = await this.completed(climb.steps, statement);
    await this.proceed(climb, statement, climb.steps.at(-1) as ClimbStep);
    return records;
  }

  /** @param again the quotas of a climb that is repeated, with a look after each execution */
  private async climb(
    statement: ScriptStatement,
    again?: readonly number[],
  ): Promise<{ climb: QuotaClimb; connection: string }> {
    const { server, choices } = this.site;
    const session = await this.session.connect();
    const connection = session.observed.id;
    const climb = new QuotaClimb(server, session, statement, async (record) =>
      // Only the log has the stack of a panic, and the climb goes on after it.
      again || record.ending === 'panicked'
        ? withAftermath(record, await server.aftermath(connection, record))
        : record,
    );
    const slowFromUs = session.observed.nowUs() + SLOW_CLIMB_US;
    const growthOf = (): readonly [number, number] => {
      if (this.known.defects.maySpare && session.observed.nowUs() > slowFromUs)
        return GROWTH.whenSlow;
      const lines = linesOfAny(climb.steps);
      return lines ? GROWTH.byRarity[this.known.lineCounts.rarityOf(lines)] : GROWTH.usual;
    };
    await climb.climb(again ?? risingQuotas(choices, growthOf));
    if (climb.isSessionLost) this.session.disconnect();
    return { climb, connection };
  }

  private async proceed(
    climb: QuotaClimb,
    { sql }: ScriptStatement,
    last: ExecutionRecord,
  ): Promise<void> {
    this.isBroken ||=
      last.ending === 'hung' || climb.steps.some(({ crash }) => crash) || last.crash !== undefined;
    if (!this.isBroken) await this.session.note(sql, climb.hasSucceeded);
  }

  /** Gives each record with a violation its plan and the steps that repeat it. */
  private async completed(
    steps: readonly ClimbStep[],
    { sql, isWrite }: ScriptStatement,
  ): Promise<ExecutionRecord[]> {
    const isFlawed = steps.map((step) => judge(step).length > 0);
    if (!isFlawed.includes(true)) return steps.map(brief);
    await this.secrets?.readValues();
    // A plan quotes the values of its statement.
    const plan = await this.planOf(this.scenarioOf(sql, 0, false));
    return steps.map(({ contentsSql: contents, ...step }, at) => {
      if (!isFlawed[at]) return brief(step);
      // Its script shows the right rows first, and has to undo them.
      const isUndone = isWrite && (step.result === 'different' || contents !== undefined);
      const scenario = {
        ...this.scenarioOf(sql, step.quotaBytes, isUndone),
        ...(contents && { contents }),
      };
      return { ...step, plan, operators: operatorsIn(plan), scenario };
    });
  }

  /** Empty if EXPLAIN fails. */
  private planOf({ sql, settings }: Pick<Scenario, 'sql' | 'settings'>): Promise<string> {
    return this.inOtherSession(async (session) => {
      for (const each of settings) await session.digest(each, 'text', 0);
      return planOf(session, sql);
    }).catch((error: unknown) => ignoreFailure(error) ?? '');
  }

  /** For statements of which the script must see no trace. */
  private inOtherSession<T>(work: (session: PressureSession) => Promise<T>): Promise<T> {
    return this.site.tables.withSession((session) => {
      session.expectErrors?.();
      return work(session);
    });
  }
}

function brief(step: ClimbStep): ExecutionRecord {
  return { ...step, sql: step.sql.slice(0, BRIEF_CHARACTERS) };
}

function withAftermath(step: ClimbStep, aftermath: Aftermath): ClimbStep {
  const record = { ...step, ...aftermath };
  return { ...record, ending: endingByUsage(record) };
}
