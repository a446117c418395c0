/**
 * # SQL scripts under pressure
 *
 * A generator cannot know the feature that a change adds, but the tests of that change do. As in
 * SQLite's out-of-memory tests, each read and write of a script is repeated under rising quotas
 * until it completes (`quota-climb.ts`). The execution that completes carries the script on, so a
 * script runs only once, and is compared with itself instead of its recorded output.
 *
 * A statement takes about a millisecond, and a look at the server's log and goroutines many more.
 * So that look comes after the whole climb. Only if it shows something is the climb repeated, with
 * a look after each execution, to learn the quota.
 */

import type { Aftermath, ExecutionRecord } from '../../../checker/contract/execution.ts';
import { endingByUsage, UNATTRIBUTED } from '../../../checker/contract/execution.ts';
import { judge } from '../../../checker/contract/judge.ts';
import { type LineCounts, linesOfAny } from '../../../checker/contract/line-counts.ts';
import { operatorsIn } from '../../../checker/contract/operators.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import type { ScriptCounts } from '../../../checker/contract/script-counts.ts';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';
import type { Choices } from '../../shared/choices.ts';
import { failureText, ignoreFailure } from '../../shared/responses.ts';
import { AMPLE_QUOTA_BYTES, quotaSql } from '../execute/ample-quota.ts';
import { planOf } from '../execute/scenario-runner.ts';
import type { ScenarioTables } from '../execute/scenario-tables.ts';
import type { PressureSession, ServerAccess } from '../server-access.ts';
import { parseScript, type SqlScript } from './parse-script.ts';
import { type ClimbStep, QuotaClimb, risingQuotas, type ScriptStatement } from './quota-climb.ts';
import { ScriptHistory } from './script-history.ts';
import {
  determinedPart,
  kindOf,
  type StatementKind,
  unfixesTime,
  withoutLeadingComments,
} from './statement-kind.ts';

/** This makes NOW() deterministic, also after a script has returned to the server's clock. */
const FIXED_TIME = 'SET timestamp = 1700000000';

/** With small chunks, small tables spill too. */
const SETTINGS = ['SET tidb_init_chunk_size = 1', 'SET tidb_max_chunk_size = 32', FIXED_TIME];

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
} as const;

/** So many statements of each changed line, or of a script that was changed, run on a base too. */
const SAMPLED_STATEMENTS = 12;

export interface ScriptSite {
  readonly server: ServerAccess;
  readonly tables: ScenarioTables;
  readonly choices: Choices;
  report(record: ExecutionRecord): void;
  isOver(): boolean;
}

/** Rejects if the server fails before the script's first statement. */
export class ScriptRun {
  private readonly history = new ScriptHistory();
  private readonly counts = {
    statements: 0,
    executions: 0,
    uncompared: 0,
    failing: 0,
    unsupported: 0,
  };
  private session: PressureSession | undefined = undefined;
  /** Whether a statement hangs or the server has died, so that only a restart helps. */
  private isBroken = false;

  constructor(
    private readonly script: SqlScript,
    private readonly site: ScriptSite,
    private readonly lineCounts: LineCounts,
  ) {}

  async run(): Promise<ScriptCounts> {
    const { script, site, counts } = this;
    const { statements, unsupported } = parseScript(script);
    counts.unsupported = unsupported;
    site.tables.forget();
    await site.tables.prepare({ setup: [], isScript: true });
    const database = `\`${script.database}\``;
    const due = [`CREATE DATABASE ${database}`, `USE ${database}`, ...SETTINGS];
    let done = 0;
    try {
      for (const sql of due) await this.send(sql, kindOf(sql));
      counts.failing = 0;
      for (; done < statements.length && !this.isBroken && !site.isOver(); done++)
        await this.execute(withoutLeadingComments(statements[done] as string));
    } catch (error) {
      ignoreFailure(error);
      this.isBroken = true;
      const seen = { ...UNATTRIBUTED, error: failureText(error) };
      site.report({ ...seen, ...(await site.server.aftermath('', seen)) });
    }
    this.session?.close();
    if (this.isBroken) site.tables.reset();
    return { ...counts, [done === statements.length ? 'whole' : 'inPart']: 1 };
  }

  private async execute(sql: string): Promise<void> {
    const kind = this.history.kindOf(sql);
    if (kind === 'read' || kind === 'write') await this.pressure(sql, kind);
    else if (kind === 'unsupported') this.counts.unsupported++;
    else if (kind !== 'diagnostic' && sql !== '') await this.send(sql, kind);
    if (unfixesTime(sql)) await this.send(FIXED_TIME, 'session');
  }

  /** A lost session takes its transaction and its temporary tables with it. */
  private async connect(): Promise<PressureSession> {
    if (this.session !== undefined) return this.session;
    const session = await this.site.server.connect();
    session.expectErrors?.();
    this.session = session;
    this.history.endTransaction(false);
    for (const sql of [quotaSql(AMPLE_QUOTA_BYTES), ...this.history.sessionState])
      await session.digest(sql, 'text', 0).catch(ignoreFailure);
    return session;
  }

  private disconnect(): void {
    this.session?.close();
    this.session = undefined;
  }

  private async send(sql: string, kind: StatementKind): Promise<void> {
    const session = await this.connect();
    const result = await session.digest(sql, 'text', 0).catch((error: unknown) => {
      if (error instanceof ConnectionLost) throw error;
      return ignoreFailure(error);
    });
    if (result === undefined) this.counts.failing++;
    await this.note(session, sql, kind, result !== undefined);
  }

  private async note(
    session: PressureSession,
    sql: string,
    kind: StatementKind,
    hasSucceeded: boolean,
  ): Promise<void> {
    const isInTransaction = (await session.observed.ping()) === true;
    if (hasSucceeded) this.history.add(sql, kind, isInTransaction);
    else if (!isInTransaction) this.history.endTransaction(kind === 'schema');
  }

  private async pressure(sql: string, kind: 'read' | 'write'): Promise<void> {
    const { counts, site } = this;
    await this.connect();
    const statement = this.describe(sql, kind === 'write');
    const { climb, connection } = await this.climb(statement);
    const last = climb.steps.at(-1) as ClimbStep;
    const aftermath = await site.server.aftermath(connection, last);
    const whole = withAftermath(last, aftermath);
    const hasEvidence = judge({ ...UNATTRIBUTED, ...aftermath }).length > 0;
    const sample = this.sampleOf(climb, statement);
    const records = await this.completed(
      [...climb.steps.slice(0, -1), { ...whole, ...sample }],
      statement,
    );
    const pressured = climb.steps.filter(({ result }) => result !== 'reference');
    const quotas = pressured.map(({ quotaBytes }) => quotaBytes);
    const mayRepeat = hasEvidence && !climb.isSessionLost && aftermath.crash === undefined;
    await this.proceed(climb, statement, whole);
    const again = mayRepeat ? await this.locate(statement, quotas) : [];
    const isLocated = again.some((record) => judge(record).length > 0);
    for (const record of [...records.slice(0, -1), ...(isLocated ? again : records.slice(-1))])
      site.report(record);
    counts.executions += pressured.length;
    if (pressured.length > 0) counts.statements++;
    if (last.result === 'reference' && last.error !== undefined) counts.failing++;
    else if (statement.determined === 'nothing') counts.uncompared++;
  }

  /** Counts the changed lines of a statement, and gives it its steps if a base should run it too. */
  private sampleOf(
    { steps, hasSucceeded }: QuotaClimb,
    { sql, isWrite }: ScriptStatement,
  ): Pick<ExecutionRecord, 'scenario' | 'changedLines'> {
    const { lineCounts } = this;
    const changedLines = linesOfAny(steps);
    lineCounts.add(changedLines);
    const line = lineCounts.rarest(changedLines);
    const ofScript = this.script.rank === 0 ? this.counts.statements : Infinity;
    const earlier = line === undefined ? ofScript : lineCounts.countOf(line);
    // BATCH commits, so it cannot be repeated on the same tables.
    if (!hasSucceeded || earlier > SAMPLED_STATEMENTS || /^batch\b/i.test(sql)) return {};
    const scenario = this.scenarioOf(sql, AMPLE_QUOTA_BYTES, isWrite);
    return { scenario, ...(changedLines && { changedLines }) };
  }

  /** @param isUndone whether it needs a transaction, which is rolled back */
  private scenarioOf(sql: string, quotaBytes: number, isUndone: boolean): Scenario {
    const before = this.history.stepsBefore(sql);
    const past = isUndone && before.past.length === 0 ? ['BEGIN'] : before.past;
    return { ...before, past, sql, quotaBytes, isScript: true };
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

  private describe(sql: string, isWrite: boolean): ScriptStatement {
    const { history } = this;
    // BATCH commits in parts, and so keeps those that precede a cancellation.
    const isAtomic = isWrite && !/^batch\b/i.test(sql);
    const definitions = history.definitionsOf(sql);
    const isSplit = /\btidb_(?:batch_|dml_type)/i.test(definitions);
    const readsRows = !/^(?:insert|replace)\b/i.test(sql) || /\bselect\b/i.test(sql);
    return {
      sql,
      isWrite,
      determined: determinedPart(sql, definitions),
      tables: isAtomic && !isSplit ? history.tablesOf(sql) : [],
      canRehearse: isAtomic && !isSplit && readsRows && !history.isInTransaction,
    };
  }

  /** @param again the quotas of a climb that is repeated, with a look after each execution */
  private async climb(
    statement: ScriptStatement,
    again?: readonly number[],
  ): Promise<{ climb: QuotaClimb; connection: string }> {
    const { server, choices } = this.site;
    const session = await this.connect();
    const connection = session.observed.id;
    const climb = new QuotaClimb(server, session, statement, async (record) =>
      // Only the log has the stack of a panic, and the climb goes on after it.
      again || record.ending === 'panicked'
        ? withAftermath(record, await server.aftermath(connection, record))
        : record,
    );
    const growthOf = (): readonly [number, number] => {
      const lines = linesOfAny(climb.steps);
      return lines ? GROWTH.byRarity[this.lineCounts.rarityOf(lines)] : GROWTH.usual;
    };
    await climb.climb(again ?? risingQuotas(choices, growthOf));
    if (climb.isSessionLost) this.disconnect();
    return { climb, connection };
  }

  private async proceed(
    climb: QuotaClimb,
    { sql, isWrite }: ScriptStatement,
    last: ExecutionRecord,
  ): Promise<void> {
    this.isBroken ||=
      last.ending === 'hung' || climb.steps.some(({ crash }) => crash) || last.crash !== undefined;
    if (this.session !== undefined && !this.isBroken)
      await this.note(this.session, sql, isWrite ? 'write' : 'read', climb.hasSucceeded);
  }

  /** Gives each record with a violation its plan and the steps that repeat it. */
  private async completed(
    steps: readonly ClimbStep[],
    { sql, isWrite }: ScriptStatement,
  ): Promise<ExecutionRecord[]> {
    const isFlawed = steps.map((step) => judge(step).length > 0);
    const brief = (step: ClimbStep): ExecutionRecord => ({
      ...step,
      sql: sql.slice(0, BRIEF_CHARACTERS),
    });
    if (!isFlawed.includes(true)) return steps.map(brief);
    const { settings } = this.history.stepsBefore(sql);
    const plan = await this.site.tables
      .withSession(async (session) => {
        session.expectErrors?.();
        for (const each of settings) await session.digest(each, 'text', 0);
        return planOf(session, sql);
      })
      .catch((error: unknown) => ignoreFailure(error) ?? '');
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
}

function withAftermath(step: ClimbStep, aftermath: Aftermath): ClimbStep {
  const record = { ...step, ...aftermath };
  return { ...record, ending: endingByUsage(record) };
}
