/**
 * This folder executes the scenarios that the memory search generates, and turns each execution
 * into a record for the checker. After a wrong result, `attributor.ts` runs experiments to find the
 * operator that has caused it.
 */
import { beginsWith, isOnRows, verbOf } from '../../../base/sql-text/kind.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import {
  type Accounting,
  type ExecutionRecord,
  endingByUsage,
  withAccounting,
} from '../../../checker/contract/execution.ts';
import { CURSOR, operatorsIn } from '../../../checker/contract/operators.ts';
import { type Scenario, withOnlyQuota } from '../../../checker/contract/scenario.ts';
import { appliedQuotaBytes, usesCursor } from '../../../checker/contract/scenario-sql.ts';
import { symptomsOfError } from '../../../checker/errors/symptoms.ts';
import type { QueryResult, Session } from '../../../cluster/shared/session.ts';
import type { CaseContext } from '../../shared/case.ts';
import { areEqual } from '../../shared/pressure/result-digest.ts';
import { ASSUMED_NEED_BYTES } from '../../shared/pressure/session-quota.ts';
import { failureText } from '../../shared/responses.ts';
import type { PressureSession, ServerAccess } from '../server-access.ts';
import { AMPLE_QUOTA_BYTES } from './ample-quota.ts';
import { withPlanAudit } from './plan-audit.ts';
import { ScenarioTables } from './scenario-tables.ts';
import { type Observed, runTrial, type TrialLimits } from './trial.ts';

/**
 * A statement under pressure may take this many times as long as without, and at least this long.
 */
const SLOWDOWN = { factor: 10, leastUs: 5 * SECOND_US };

/** The operators of the statements that EXPLAIN does not take. */
const UNPLANNED = ['Show', 'Analyze'];

export interface RunnerContext extends Pick<CaseContext, 'nowUs' | 'excuseFor'> {
  readonly server: ServerAccess;
}

export interface ExplainedScenario {
  readonly scenario: Scenario;
  readonly plan: string;
  readonly operators: readonly string[];
}

export interface ExecutedScenario {
  readonly record: ExecutionRecord;
  readonly observed: Observed;
}

export interface SessionOutcome<T> {
  readonly connection: string;
  readonly observed: T;
  /** Of the whole session. */
  readonly accounting: Accounting | undefined;
}

/** An execution without pressure. It has failed if `observed` has no result. */
export interface ReferenceExecution extends ExplainedScenario, ExecutedScenario {
  readonly needBytes: number;
}

/** The pressure of one execution. */
export type Pressure = Pick<
  Scenario,
  'quotaBytes' | 'quotaSource' | 'executions' | 'event' | 'eventAt' | 'server'
>;

/** Executes the scenarios of the search. Rejects with database errors. */
export class ScenarioRunner {
  readonly tables: ScenarioTables;

  constructor(private readonly around: RunnerContext) {
    this.tables = new ScenarioTables(around.server);
  }

  async explain(scenario: Scenario): Promise<ExplainedScenario> {
    const { tables } = this;
    await tables.prepare(scenario);
    const unplanned = UNPLANNED.find((name) => scenario.sql.startsWith(`${name.toUpperCase()} `));
    if (unplanned !== undefined) return { scenario, plan: '', operators: [unplanned] };
    const plan = await tables.withSession(async (session) => {
      // Earlier writes add a UnionScan, and only a transaction locks.
      const writes = scenario.past
        .filter((sql) => beginsWith(sql, 'begin', 'insert', 'update'))
        .slice(0, 2);
      for (const sql of [...scenario.settings, ...writes]) await session.execute(tables.named(sql));
      const text = await planOf(session, tables.named(scenario.sql), (cell) =>
        tables.unnamed(cell),
      );
      if (writes.length > 0) await session.execute('ROLLBACK');
      return text;
    });
    const operators = [...operatorsIn(plan), ...(usesCursor(scenario.protocol) ? [CURSOR] : [])];
    return { scenario, plan, operators };
  }

  async reference(explained: ExplainedScenario, limitUs: number): Promise<ReferenceExecution> {
    const limits = { limitUs, measuresHeap: false };
    const { record, observed } = await this.trial(
      explained,
      { quotaBytes: AMPLE_QUOTA_BYTES },
      limits,
    );
    const needBytes = record.memoryBytes || ASSUMED_NEED_BYTES;
    return { ...explained, observed, needBytes, record: { ...record, result: 'reference' } };
  }

  /** Executes the statement under pressure, and compares what it did with its reference. */
  async execute(
    reference: ReferenceExecution,
    pressure: Pressure,
    measuresHeap = false,
  ): Promise<ExecutedScenario> {
    const { observed: right, needBytes, scenario } = reference;
    const limitUs = this.limitFor(right);
    const { record, observed } = await this.trial(reference, pressure, {
      limitUs,
      measuresHeap,
      needBytes,
      expected: right.result,
    });
    const { result: digest, contentsAfter } = observed;
    if (digest === undefined) {
      const contents = areEqual(contentsAfter, right.contentsBefore) ? 'unchanged' : 'changed';
      return { observed, record: { ...record, ...(contentsAfter && { contents }) } };
    }
    const agrees = (other: Observed): boolean =>
      areEqual(other.result, right.result, scenario.isOrdered) &&
      areEqual(other.contentsAfter, right.contentsAfter);
    if (right.result === undefined) return { record, observed };
    const result = agrees(observed) ? 'same' : 'different';
    // A result that also varies without pressure is not known to be wrong because of it.
    for (let again = 0; result === 'different' && again < 2; again++) {
      if (!agrees((await this.reference(reference, limitUs)).observed)) return { record, observed };
    }
    return { observed, record: { ...record, result, referenceRows: right.result.rows } };
  }

  /** Executes the statement under EXPLAIN ANALYZE, without pressure unless that is given. */
  async analyze(
    reference: ReferenceExecution,
    pressure?: Pressure,
  ): Promise<{ record: ExecutionRecord; plan: QueryResult | undefined }> {
    const { scenario, observed, needBytes } = reference;
    const sql = `EXPLAIN ANALYZE ${scenario.sql}`;
    let plan: QueryResult | undefined;
    const onRows = (result: QueryResult): void => {
      plan = result;
    };
    const { record } = await this.trial(
      { ...reference, scenario: { ...scenario, sql, protocol: 'text' } },
      pressure ?? { quotaBytes: AMPLE_QUOTA_BYTES },
      { limitUs: this.limitFor(observed), measuresHeap: false, needBytes, onRows },
    );
    const audited = withPlanAudit(record, plan);
    return { record: pressure ? audited : { ...audited, result: 'reference' }, plan };
  }

  /**
   * Executes a statement in a new session.
   *
   * @param orElse takes the record of an execution of which another statement has failed
   */
  async inSession<T>(
    send: (session: PressureSession) => Promise<T>,
    orElse: (record: ExecutionRecord) => T,
  ): Promise<SessionOutcome<T>> {
    const { server, nowUs } = this.around;
    const fromUs = nowUs();
    let connection = '';
    let accounting: Accounting | undefined;
    const audited = async (session: PressureSession): Promise<T> => {
      const endAudit = await server.auditSession?.(session);
      const outcome = await send(session).catch(async (error: unknown) => {
        // Its transaction may still be open, so nothing is compared.
        session.close();
        await endAudit?.();
        throw error;
      });
      accounting = await endAudit?.();
      return outcome;
    };
    const observed = await this.tables
      .withSession((session) => {
        connection = session.observed.id;
        return server.auditSession ? audited(session) : send(session);
      })
      .catch((error: unknown) => orElse(this.interrupted(error, fromUs)));
    return { connection, observed, accounting };
  }

  /** The record with the evidence from outside its session, which has been closed. */
  async withAftermath(
    seen: ExecutionRecord,
    { connection, accounting }: SessionOutcome<unknown>,
  ): Promise<ExecutionRecord> {
    const { server } = this.around;
    const aftermath = await server.aftermath(connection, seen);
    const record = withAccounting({ ...seen, ...aftermath }, accounting);
    return server.auditServer ? withAccounting(record, await server.auditServer(record)) : record;
  }

  /** Decides how an execution ended, and keeps what it has left from counting against the next. */
  conclude({ past, isScript, sql }: Scenario, record: ExecutionRecord): ExecutionRecord {
    // The write of a script may commit, and its hang would keep its database from being dropped.
    const isUndone =
      past.length > 0
        ? isOnRows(sql) && !beginsWith(sql, 'batch')
        : ['select', 'show'].includes(verbOf(sql));
    if (isScript && !isUndone) this.tables.forget();
    if (isScript && record.ending === 'hung') this.tables.reset();
    if (record.crash !== undefined) this.tables.reset();
    if (record.ending === 'hung') {
      if (past.length > 0) this.tables.abandon();
      else this.tables.keep();
    }
    return { ...record, ending: endingByUsage(record) };
  }

  /** The record of a statement whose preparation has failed. */
  interrupted(thrown: unknown, fromUs: number): ExecutionRecord {
    const error = failureText(thrown);
    const excuse = symptomsOfError(error, true)
      .map((symptom) => this.around.excuseFor?.(symptom, fromUs))
      .find(Boolean);
    return { sql: '', quotaBytes: 0, ending: 'interrupted', error, ...(excuse && { excuse }) };
  }

  /** The measured time already has the slowdown by which `trial` extends a limit. */
  private limitFor({ tookUs }: Observed): number {
    return limitUnderPressureUs(tookUs / (this.around.server.slowdown ?? 1));
  }

  private async trial(
    { scenario: given, plan, operators }: ExplainedScenario,
    pressure: Pressure,
    limits: TrialLimits,
  ): Promise<ExecutedScenario> {
    const { around, tables } = this;
    const asked = { ...withOnlyQuota(given), ...pressure };
    const scenario = { ...asked, quotaBytes: appliedQuotaBytes(asked) };
    await tables.prepare(scenario);
    const { slowdown = 1, leastLimitUs = 0 } = around.server;
    const limitUs = Math.max(limits.limitUs * slowdown, leastLimitUs);
    const outcome = await this.observe(scenario, { ...limits, limitUs });
    const { observed } = outcome;
    const { needBytes } = limits;
    const seen = { ...observed.record, sql: scenario.sql, quotaBytes: scenario.quotaBytes };
    const record: ExecutionRecord = {
      ...(await this.withAftermath(seen, outcome)),
      scenario,
      plan,
      operators,
      ...(needBytes && { needBytes }),
      ...(observed.result && { rows: observed.result.rows }),
    };
    return { observed, record: this.conclude(scenario, record) };
  }

  private observe(scenario: Scenario, limits: TrialLimits): Promise<SessionOutcome<Observed>> {
    const { around, tables } = this;
    const { sql, past, contents } = scenario;
    const named = {
      ...scenario,
      sql: tables.named(sql),
      past: past.map((each) => tables.named(each)),
      ...(contents && { contents: tables.named(contents) }),
    };
    return this.inSession(
      (session) => runTrial(around.server, session, named, limits),
      (record) => ({ record, tookUs: 0 }),
    );
  }
}

/** The record of an execution without pressure, compared with that of an equivalent query. */
export function comparePlans(own: ReferenceExecution, other: ReferenceExecution): ExecutionRecord {
  const { result } = own.observed;
  const { result: expected } = other.observed;
  if (result === undefined || expected === undefined) return own.record;
  return {
    ...own.record,
    scenario: { ...own.scenario, referenceSql: other.scenario.sql },
    result: areEqual(result, expected, own.scenario.isOrdered) ? 'same' : 'different',
    referenceRows: expected.rows,
  };
}

/** @param tookUs its time without pressure */
export function limitUnderPressureUs(tookUs: number): number {
  return Math.max(SLOWDOWN.leastUs, SLOWDOWN.factor * tookUs);
}

/** The output of EXPLAIN, in aligned columns. */
export async function planOf(
  session: Session,
  sql: string,
  edit: (cell: string) => string = String,
): Promise<string> {
  const rows = (await session.execute(`EXPLAIN ${sql}`)).rows.map((row) =>
    row.map((cell) => edit(String(cell))),
  );
  const widthOf = (column: number): number =>
    Math.max(...rows.map((row) => String(row[column]).length));
  const lines = rows.map((row) => row.map((cell, column) => cell.padEnd(widthOf(column))));
  return lines.map((cells) => cells.join('  ').trimEnd()).join('\n');
}
