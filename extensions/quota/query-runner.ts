import { ER } from '../../base/error-codes.ts';
import { isOrdered } from '../../base/sql-text/nondeterminism.ts';
import { writtenTablesOf } from '../../base/sql-text/tables.ts';
import { hasKeywords, isSymbol, withoutHints } from '../../base/sql-text/tokens.ts';
import { span } from '../../base/virtual-time.ts';
import { planOf } from '../../cases/memory/execute/scenario-runner.ts';
import type { SecretColumns } from '../../cases/memory/scripts/secret-columns.ts';
import { executeUnderPressure } from '../../cases/shared/pressure/executor.ts';
import type { ResultDigest } from '../../cases/shared/pressure/result-digest.ts';
import { NO_QUOTA, setQuota } from '../../cases/shared/pressure/session-quota.ts';
import { Supervisor } from '../../cases/shared/pressure/supervisor.ts';
import { ignoreFailure } from '../../cases/shared/responses.ts';
import {
  type Execution,
  type ExecutionRecord,
  endingByUsage,
  hasKillError,
} from '../../checker/contract/execution.ts';
import { redactError } from '../../checker/contract/redact.ts';
import { redactErrors } from '../../checker/contract/redact-errors.ts';
import type { AnalyzedPlan } from '../../checker/contract/row-counts.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import { shortened } from '../../reports/terminal/terminal.ts';
import type { RowSink } from '../../runner/mysql-client/mysql-session.ts';
import { rowsOrNone, variableOf } from '../servers/connect/server-queries.ts';
import { Connection, timeLimitsOf, withAdvice } from './connection.ts';
import { DigestSink } from './digest-sink.ts';
import type { SweepTarget } from './inspect-server.ts';
import type { QueryFile } from './query-file.ts';
import { runAll } from './setup.ts';
import { definitionsFor, secretsOf } from './sweep-scenario.ts';
import { type SweepSettings, timeLimitMs } from './sweep-settings.ts';

const ERROR_CHARACTERS = 300;
/** A view may take long to find its first row. It then counts as filled. */
const FIRST_ROW_LIMIT_MS = 5000;
const SPILL_SWITCHES = [
  'tidb_enable_tmp_storage_on_oom',
  'tidb_enable_parallel_hashagg_spill',
] as const;

/** A session variable with a value. */
export type Remedy = readonly [variable: string, value: string];

export type SweepRecord = ExecutionRecord & Execution;

/** `max_execution_time`, and the server's clock just before the query. */
interface ServerLimit {
  readonly ms: number;
  readonly fromMs: number;
}

/**
 * Executes the query on one connection and in one transaction, so that all results come from the
 * same snapshot. The transaction is optimistic and never committed: it could neither lock nor
 * change a row even if the guards had missed a way to do so.
 */
export class QueryRunner {
  private reference: { readonly digest: ResultDigest; readonly ms: number } | undefined;

  private constructor(
    private readonly target: SweepTarget,
    private readonly file: QueryFile,
    private readonly settings: SweepSettings,
    private readonly stop: AbortSignal,
    private readonly connection: Connection,
  ) {}

  static async open(
    target: SweepTarget,
    file: QueryFile,
    settings: SweepSettings,
    stop: AbortSignal,
  ) {
    const connection = await Connection.open(target);
    const { session } = connection;
    try {
      const limits = { ...settings, timeoutMs: timeLimitMs(settings), stop };
      await runAll(target, connection, file.assignments, limits);
      await session.execute('BEGIN OPTIMISTIC');
      return new QueryRunner(target, file, settings, stop, connection);
    } catch (error) {
      session.close();
      throw error;
    }
  }

  /** The parts of a bug report that only the server knows. */
  async describe(): Promise<{ plan: string; definitions: string[]; secrets: SecretColumns }> {
    const { connection, file } = this;
    const { session } = connection;
    // EXPLAIN would otherwise run a subquery without a time limit, and print its value.
    const variable = 'tidb_opt_enable_non_eval_scalar_subquery';
    const { tokens } = file.query;
    const hasSubquery = tokens.some(
      (token, at) => isSymbol(token, '(') && hasKeywords(tokens, at + 1, 'select'),
    );
    const isSafe = (await variableOf(session, variable)) !== '' || !hasSubquery;
    await rowsOrNone(session, `SET SESSION ${variable} = ON`);
    const definitions = await definitionsFor(session, file);
    const secrets = await secretsOf(session, file, definitions);
    const query = secrets.mask(file.query.sql);
    const plan = isSafe ? await planOf(session, query).catch(ignoreFailure) : '';
    return { plan: plan ?? '', definitions, secrets };
  }

  /** The tables of the query that have no row in the snapshot of the sweep. */
  async emptyTables(): Promise<string[]> {
    const empty: string[] = [];
    for (const table of writtenTablesOf(withoutHints(this.file.query.tokens))) {
      const sql = `SELECT /*+ MAX_EXECUTION_TIME(${FIRST_ROW_LIMIT_MS}) */ 1 FROM ${table} LIMIT 1`;
      const result = await this.connection.session.execute(sql).catch(ignoreFailure);
      if (result?.rows.length === 0) empty.push(table);
    }
    return empty;
  }

  /** The settings that keep operators from spilling in this session. */
  async spillSwitchesOff(): Promise<string[]> {
    const { session } = this.connection;
    const off: string[] = [];
    for (const name of SPILL_SWITCHES) {
      if (/^(?:0|off)$/i.test(await variableOf(session, name))) off.push(name);
    }
    // Before v6.3 it is in the configuration file only.
    const isConfigured = (await variableOf(session, SPILL_SWITCHES[0])) === '';
    const config = isConfigured ? await variableOf(session, 'tidb_config') : '';
    return /"oom-use-tmp-storage": ?false/.test(config) ? ['oom-use-tmp-storage'] : off;
  }

  /** Runs `work` with a remedy in effect, or else returns why the remedy cannot be tried. */
  async withRemedy(
    [variable, value]: Remedy,
    work: () => Promise<void>,
  ): Promise<string | undefined> {
    const { session } = this.connection;
    const [[before] = []] = await rowsOrNone(session, `SELECT @@SESSION.${variable}`);
    if (before === undefined) return 'the server has no such variable';
    if (String(before) === value) return 'it is already set';
    try {
      await session.execute(`SET SESSION ${variable} = ${value}`);
    } catch (error) {
      if (error instanceof SqlError) return `the server refused it: ${error.message}`;
      throw error;
    }
    await work();
    // The session may have been lost meanwhile.
    await session.execute(`SET SESSION ${variable} = ${Number(before)}`).catch(ignoreFailure);
    return undefined;
  }

  /** Rejects only if the server fails before the query is sent. */
  execute(quotaBytes: number, measuresHeap: boolean): Promise<SweepRecord> {
    const sink = new DigestSink();
    return this.run({ sql: this.file.query.sql, quotaBytes, measuresHeap }, sink, (tookMs) =>
      this.compare(sink.digest, tookMs),
    );
  }

  /** Executes the query under EXPLAIN ANALYZE. The plan is empty unless it has completed. */
  async analyze(quotaBytes: number): Promise<{ record: SweepRecord; plan: AnalyzedPlan }> {
    const sink = new PlanSink();
    const sql = `EXPLAIN ANALYZE ${this.file.query.sql}`;
    const record = await this.run({ sql, quotaBytes, measuresHeap: false }, sink, () => ({}));
    return { record, plan: sink.plan };
  }

  private async run(
    {
      sql,
      quotaBytes,
      measuresHeap,
    }: Pick<SweepRecord, 'sql' | 'quotaBytes'> & { measuresHeap: boolean },
    sink: RowSink,
    describeResult: (tookMs: number) => Partial<ExecutionRecord>,
  ): Promise<SweepRecord> {
    const { connection, settings, stop, target } = this;
    if (stop.aborted)
      return {
        sql,
        quotaBytes,
        seconds: 0,
        ending: 'interrupted',
        error: 'no statement was running',
      };
    const limits = { ...settings, timeoutMs: timeLimitMs(settings, this.reference?.ms), stop };
    await setQuota(connection.session, NO_QUOTA);
    const serverLimit = {
      ms: await connection.limitOnServer(limits),
      fromMs: await this.serverClockMs(),
    };
    const { record, result, tookUs } = await executeUnderPressure(connection.session, {
      sql,
      quotaBytes: quotaBytes || NO_QUOTA,
      measuresHeap,
      send: () => connection.send(sql, sink).then(() => sink),
      ...timeLimitsOf(limits),
    });
    // The report shows the state of a session only after an error.
    const { session, ...withoutSession } = record;
    const seen = {
      ...(result && session === 'usable' ? withoutSession : record),
      ...(result && describeResult(tookUs / 1000)),
      ...(await this.explainError(record, serverLimit, tookUs / 1000)),
    };
    const execution = {
      seconds: 0,
      ...seen,
      ...(await target.observer.evidenceOf(connection.id, seen)),
    };
    return { ...execution, ending: endingByUsage(execution) };
  }

  /** After a lost connection: kills the query if it still runs, and returns whether it did. */
  killLeftover(): Promise<boolean> {
    return new Supervisor(this.connection).kill('CONNECTION');
  }

  /** Ends the transaction without a commit. */
  close(): void {
    this.connection.session.close();
  }

  private compare(digest: ResultDigest, ms: number): Partial<ExecutionRecord> {
    this.reference ??= { digest, ms };
    const { digest: reference } = this.reference;
    const result = digest.comparedWith(reference, isOrdered(this.file.query.tokens));
    return { rows: digest.rows, referenceRows: reference.rows, result };
  }

  /** A wrong error keeps its signature where a script can repeat it. */
  private redacted(record: ExecutionRecord): string {
    const { setup, isDump } = this.file;
    const mayRepeat = setup.length > 0 && !isDump && this.reference !== undefined;
    return mayRepeat ? (redactErrors(record).error ?? '') : redactError(record.error ?? '');
  }

  /** Up to v7.1, `max_execution_time` ends a statement with an ordinary KILL. */
  private async explainError(
    record: ExecutionRecord,
    serverLimit: ServerLimit,
    tookMs: number,
  ): Promise<Partial<ExecutionRecord>> {
    if (record.error === undefined) return {};
    const error = withAdvice(shortened(this.redacted(record), ERROR_CHARACTERS));
    const isKilledOnTime = hasKillError(record) && (await this.hasReached(serverLimit, tookMs));
    if (!isKilledOnTime && !error.startsWith(`${ER.QUERY_TIMEOUT} `)) return { error };
    const limit = `the server's max_execution_time of ${span(serverLimit.ms * 1000)}`;
    return { ending: 'timed out', error: `${error}: raise ${limit}` };
  }

  /**
   * Old versions report their time limit with the error of KILL, so only the time tells them apart.
   * The limit counts on the server's clock, and that of a simulated server runs ahead of ours. Two
   * timestamps around the query need no margin. Our own clock covers a server whose time is
   * unreadable, or fixed by `SET timestamp`.
   */
  private async hasReached({ ms, fromMs }: ServerLimit, tookMs: number): Promise<boolean> {
    return tookMs >= ms || (await this.serverClockMs()) - fromMs >= ms;
  }

  /** NaN if the session cannot read it. */
  private async serverClockMs(): Promise<number> {
    const { session } = this.connection;
    const sql = "SELECT TIMESTAMPDIFF(MICROSECOND, '2000-01-01', UTC_TIMESTAMP(6))";
    const result = await session.execute(sql).catch(ignoreFailure);
    return Number(result?.rows[0]?.[0] ?? Number.NaN) / 1000;
  }
}

/** Collects the output of EXPLAIN ANALYZE. */
class PlanSink implements RowSink {
  private names: readonly string[] = [];
  private readonly lines: string[][] = [];

  get plan(): AnalyzedPlan {
    return { columns: this.names, rows: this.lines };
  }

  columns(fields: readonly { readonly name: string }[]): void {
    this.names = fields.map(({ name }) => name);
  }

  row(values: readonly (Buffer | null)[]): void {
    this.lines.push(values.map(String));
  }
}
