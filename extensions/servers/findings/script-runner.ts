/**
 * Executes the steps of a bug report (`reports/bug-report/repro-steps.ts`) as they are printed,
 * each time in a new session. Only the tables differ: they are marked as Wavetank's.
 */

import { beginsWith } from '../../../base/sql-text/kind.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { AMPLE_QUOTA_BYTES, quotaSql } from '../../../cases/memory/execute/ample-quota.ts';
import { busySessions } from '../../../cases/memory/execute/busy-sessions.ts';
import { withPlanAudit } from '../../../cases/memory/execute/plan-audit.ts';
import {
  limitUnderPressureUs,
  ScenarioRunner,
} from '../../../cases/memory/execute/scenario-runner.ts';
import type { ScenarioTables } from '../../../cases/memory/execute/scenario-tables.ts';
import {
  liftAnalyzeQuota,
  mayBeCancelled,
  mayFailWith,
  untilFlawed,
} from '../../../cases/memory/execute/trial.ts';
import { probeVictim } from '../../../cases/memory/probes/server-limit.ts';
import type { PressureSession, ServerAccess } from '../../../cases/memory/server-access.ts';
import {
  executeUnderPressure,
  type PressureOutcome,
} from '../../../cases/shared/pressure/executor.ts';
import {
  areEqual,
  digestOf,
  type ResultDigest,
} from '../../../cases/shared/pressure/result-digest.ts';
import {
  ASSUMED_NEED_BYTES,
  isCancellation,
} from '../../../cases/shared/pressure/session-quota.ts';
import { failureText, ignoreFailure } from '../../../cases/shared/responses.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { withOnlyQuota } from '../../../checker/contract/scenario.ts';
import { asReference, quotaSteps } from '../../../checker/contract/scenario-sql.ts';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';
import {
  isWrite,
  type Repro,
  type ReproStep,
  statementOf,
  stepsOf,
} from '../../../reports/bug-report/repro-steps.ts';
import { differingValues } from './differing-values.ts';

const REFERENCE_LIMIT_US = 120 * SECOND_US;

/** The limits of the executions that keep their rows, to show how a wrong result differs. */
const COMPARED = { attempts: 3, rows: 100_000 };

/** A script, and what its statement does without pressure. */
export interface Baseline extends Repro {
  readonly plan: string;
  readonly operators: readonly string[];
  readonly needBytes: number;
  readonly tookUs: number;
  /** Absent if it fails even then. */
  readonly result?: ResultDigest | undefined;
}

/** The responses to the steps of one session. */
interface Responses {
  reference?: ResultDigest;
  outcome?: PressureOutcome<ResultDigest>;
  /** Before the statement, after it with ample memory, and after it under pressure. */
  readonly contents: ResultDigest[];
}

interface Pass {
  readonly repro: Repro;
  readonly limitUs: number;
  readonly needBytes: number;
  /** Whether the session also creates the tables. Otherwise those of the last pass may stay. */
  readonly isWhole: boolean;
  /** Receives each result of the statement, of which otherwise only a digest is kept. */
  readonly results?: QueryResult[];
}

/** Rejects with the errors of the database while it prepares a script. */
export class ScriptRunner {
  readonly tables: ScenarioTables;
  private readonly scenarios: ScenarioRunner;

  constructor(
    private readonly server: ServerAccess,
    nowUs: () => number,
    private readonly stopping: () => boolean = () => false,
  ) {
    this.scenarios = new ScenarioRunner({ server, nowUs });
    this.tables = this.scenarios.tables;
  }

  async baselineOf(
    repro: Repro,
    limitUs = REFERENCE_LIMIT_US,
  ): Promise<{ baseline: Baseline; record: ExecutionRecord }> {
    const { kind, scenario, output } = repro;
    await this.tables.prepare(scenario);
    // The finding may be that the statement cannot even be planned.
    const { plan = '', operators = [] } =
      (await this.scenarios
        .explain({ ...scenario, sql: statementOf(repro) })
        .catch(ignoreFailure)) ?? {};
    const { record, outcome } = await this.withoutPressure(repro, limitUs);
    const { result, tookUs = 0 } = outcome ?? {};
    const needBytes = record.memoryBytes || ASSUMED_NEED_BYTES;
    const rows = isWrite(scenario) ? 0 : (result?.rows ?? 0);
    const script = { ...(kind && { kind }), scenario, output: { ...output, rows } };
    return {
      baseline: { ...script, plan, operators, needBytes, tookUs, result },
      record: { ...record, operators, result: 'reference' },
    };
  }

  /** The names of the columns that the statement returns. */
  async columnsOf({ scenario }: Repro): Promise<readonly string[]> {
    const { tables } = this;
    await tables.prepare(scenario);
    const sql = tables.named(`SELECT * FROM (${scenario.sql}\n) q LIMIT 0`);
    const { columns } = await tables.withSession((session) => session.execute(sql));
    return columns.map((name) => tables.unnamed(name));
  }

  probeVictim(): Promise<ExecutionRecord | undefined> {
    return probeVictim(this.scenarios, this.server);
  }

  /** @param isWhole whether the session also creates the tables, as that of a reader does */
  async execute(baseline: Baseline, isWhole: boolean): Promise<ExecutionRecord> {
    const { scenario, plan, operators, needBytes, tookUs } = baseline;
    const { record, ...responses } = await this.pass({
      repro: baseline,
      limitUs: limitUnderPressureUs(tookUs),
      needBytes,
      isWhole: isWhole && !scenario.isScript && !scenario.setup.some(createsOtherObject),
    });
    const comparison = await this.compare(baseline, responses);
    const isOwnError = scenario.isScript && !baseline.result && record.ending === 'failed';
    const own = isOwnError && ({ result: 'reference' } as const);
    return { ...record, scenario, plan, operators, needBytes, ...comparison, ...own };
  }

  /** Examples of the wrong rows of a query; undefined if a few more executions have none. */
  async differingValues(baseline: Baseline): Promise<string | undefined> {
    const { scenario, needBytes, tookUs, result } = baseline;
    if (isWrite(scenario) || (result?.rows ?? 0) > COMPARED.rows) return undefined;
    // The query for a checksum would hide the rows.
    const repro = { kind: 'wrong result', scenario, output: { rows: 0 } } as const;
    const limitUs = limitUnderPressureUs(tookUs);
    for (let attempt = 0; attempt < COMPARED.attempts; attempt++) {
      const results: QueryResult[] = [];
      const { record } = await this.pass({ repro, limitUs, needBytes, isWhole: false, results });
      if (record.ending === 'hung') return undefined;
      const [right, wrong] = [results[0], results.at(-1)];
      const values = right && wrong && differingValues(right, wrong, scenario.isOrdered === true);
      if (values !== undefined) return values;
    }
    return undefined;
  }

  private withoutPressure(
    { scenario, output }: Repro,
    limitUs = REFERENCE_LIMIT_US,
  ): ReturnType<ScriptRunner['pass']> {
    const ample = { ...withOnlyQuota(asReference(scenario)), quotaBytes: AMPLE_QUOTA_BYTES };
    const repro = { scenario: ample, ...(output && { output }) };
    return this.pass({ repro, limitUs, needBytes: 0, isWhole: false });
  }

  private async compare(
    baseline: Baseline,
    { reference, outcome, contents: [before, right, after] }: Responses,
  ): Promise<Partial<ExecutionRecord>> {
    const { result: expected, scenario } = baseline;
    const result = outcome?.result;
    if (result === undefined)
      return after ? { contents: areEqual(after, before) ? 'unchanged' : 'changed' } : {};
    // The times in a plan differ in every execution.
    if (expected === undefined || scenario.sql.startsWith('EXPLAIN ')) return {};
    const agrees = (other?: ResultDigest): boolean => areEqual(other, expected, scenario.isOrdered);
    const counts = { rows: result.rows, referenceRows: expected.rows };
    if (agrees(result) && areEqual(after, right)) return { ...counts, result: 'same' };
    // A result that also varies without pressure is not known to be wrong because of it.
    const again = reference ?? (await this.withoutPressure(baseline)).outcome?.result;
    return again !== undefined && agrees(again) ? { ...counts, result: 'different' } : {};
  }

  private async pass(pass: Pass): Promise<Responses & { readonly record: ExecutionRecord }> {
    const { tables, server } = this;
    const { scenario } = pass.repro;
    if (pass.isWhole) await tables.drop();
    await tables.prepare(pass.isWhole ? { ...scenario, setup: [] } : scenario);
    const responses: Responses = { contents: [] };
    const outcome = await this.scenarios.inSession(
      (session) => this.sendSteps(session, pass, responses),
      (interrupted) => interrupted,
    );
    await liftAnalyzeQuota(server, scenario);
    const named = { ...outcome.observed, sql: scenario.sql, quotaBytes: scenario.quotaBytes };
    const record = await this.scenarios.withAftermath(named, outcome);
    return { ...responses, record: this.scenarios.conclude(scenario, record) };
  }

  /** Rejects with the error of a step before the statement under pressure. */
  private async sendSteps(
    session: PressureSession,
    pass: Pass,
    responses: Responses,
  ): Promise<ExecutionRecord> {
    const { repro, isWhole } = pass;
    if (isWhole) this.tables.register(session, repro.scenario.setup);
    const steps = stepsOf(repro)
      .filter(({ role }) => isWhole || role !== 'setup')
      .map((step) => ({ ...step, sql: this.tables.named(step.sql) }));
    const at = steps.findIndex(({ role }) => role === 'pressure');
    const send = async ({ sql, role }: ReproStep): Promise<void> => {
      if (role === 'reference') responses.reference = await resultOf(session, pass, sql, 0);
      else if (role === 'contents') responses.contents.push(await session.digest(sql, 'text', 0));
      else await session.execute(sql);
    };
    // A script assumes TiDB's default, which this server may not have.
    await session.execute(quotaSql(AMPLE_QUOTA_BYTES));
    for (const step of steps.slice(0, at)) {
      await send(step).catch((error: unknown) => {
        const sql = this.tables.unnamed(step.sql);
        if (!isCancellation(error) || !mayBeCancelled(sql, repro.scenario)) throw error;
      });
    }
    responses.outcome = await untilFlawed(repro.scenario, responses.reference, () =>
      this.sendUnderPressure(session, pass, (steps[at] as ReproStep).sql),
    );
    const { record } = responses.outcome;
    if (record.session === undefined || record.session === 'closed') return record;
    const { after } = quotaSteps(repro.scenario);
    // The quota of a hint ends with its statement.
    let isLifted = after.length === 0;
    let sql = '';
    try {
      for (const step of steps.slice(at).filter(({ role }) => role !== 'pressure')) {
        sql = this.tables.unnamed(step.sql);
        isLifted ||= after.includes(sql);
        await send(step);
      }
      return record;
    } catch (error) {
      if (error instanceof ConnectionLost) return { ...record, session: 'closed' };
      ignoreFailure(error);
      // A kill that was aimed at the statement may arrive just after its end, and hit the next.
      const { event } = repro.scenario;
      const mayBeKilled = event === 'time limit' || event === 'server limit';
      // The step that counts a write's rows still runs under the quota, and so may ROLLBACK.
      const isLimited = isCancellation(error) && !isLifted;
      if (mayBeKilled || isLimited) return record;
      return { ...record, session: 'unusable', nextFailure: { sql, error: failureText(error) } };
    }
  }

  /** The steps have set the limits, so the executor is told of none. */
  private async sendUnderPressure(
    session: PressureSession,
    pass: Pass,
    sql: string,
  ): Promise<PressureOutcome<ResultDigest>> {
    const { repro, limitUs, needBytes } = pass;
    const { scenario, kind } = repro;
    const { event, eventAt = 1 } = scenario;
    let analyzed: QueryResult | undefined;
    const analyze = async (): Promise<ResultDigest> => {
      analyzed = await session.execute(sql);
      return digestOf(analyzed);
    };
    const outcome = await executeUnderPressure(session, {
      sql,
      ...(scenario.protocol && { protocol: scenario.protocol }),
      limitUs,
      stopping: this.stopping,
      mayFailWith,
      measuresHeap: kind === 'excess memory',
      send: sql.startsWith('EXPLAIN ANALYZE ')
        ? analyze
        : () => resultOf(session, pass, sql, event === 'slow reader' ? eventAt : 0),
      ...(event !== undefined && event !== 'time limit' && { event, eventAt }),
      ...(event === 'server limit' && {
        alongside: () => busySessions(this.server, { ...scenario, sql }, needBytes),
      }),
    });
    const isTimedOut = event === 'time limit' && outcome.tookUs >= eventAt * 1000;
    const record = withPlanAudit(outcome.record, analyzed);
    return { ...outcome, record: isTimedOut ? { event, ...record } : record };
  }
}

/** The digest of a checksum query has the number of rows that the query has counted. */
async function resultOf(
  session: PressureSession,
  { repro: { scenario, output }, results }: Pass,
  sql: string,
  stallMs: number,
): Promise<ResultDigest> {
  if (output?.checksumOf === undefined && results === undefined)
    return session.digest(sql, scenario.protocol ?? 'text', stallMs);
  const result = await session.execute(sql);
  results?.push(result);
  const digest = digestOf(result);
  if (results === undefined) digest.rows = Number(result.rows[0]?.[0] ?? 0);
  return digest;
}

/** Only tables get new names, so a setup with other objects can run only once. */
function createsOtherObject(sql: string): boolean {
  return (
    beginsWith(sql, 'create') &&
    !beginsWith(sql, 'create table', 'create index', 'create unique index')
  );
}
