import { setTimeout as sleep } from 'node:timers/promises';
import { ER } from '../../base/error-codes.ts';
import { span } from '../../base/virtual-time.ts';
import {
  currentTs,
  inspect,
  NO_QUOTA,
  setQuota,
  transactionState,
} from '../../cases/ledger/session-quota.ts';
import { planOf } from '../../cases/memory/execute/scenario-runner.ts';
import { failureText, ignoreFailure } from '../../cases/responses.ts';
import { quotaEnding } from '../../checker/contract/errors.ts';
import {
  type Execution,
  type ExecutionEnding,
  type ExecutionRecord,
  endingByUsage,
  hasKillError,
} from '../../checker/contract/execution.ts';
import { ConnectionLost, SqlError } from '../../cluster/shared/errors.ts';
import { shortened } from '../../reports/text/terminal.ts';
import { StatementUsage } from '../../runner/servers/evidence/statement-usage.ts';
import { rowsOrNone, variableOf } from '../../runner/servers/server-queries.ts';
import { Connection, type Limits } from './connection.ts';
import { isOrdered } from './guard/nondeterminism.ts';
import type { QueryFile } from './guard/query-file.ts';
import { ResultChecksum } from './observe/result-checksum.ts';
import { runAll } from './setup.ts';
import { definitionsFor } from './sweep-scenario.ts';
import { type SweepSettings, timeLimitMs } from './sweep-settings.ts';
import type { SweepTarget } from './target.ts';

const ERROR_CHARACTERS = 300;
/** Workers may still log or spill when the client already has their error. */
const WORKERS_MS = 100;
const SPILL_SWITCHES = [
  'tidb_enable_tmp_storage_on_oom',
  'tidb_enable_parallel_hashagg_spill',
] as const;

/** A session variable with a value. */
export type Remedy = readonly [variable: string, value: string];

export type SweepRecord = ExecutionRecord & Execution;

type Observed = Omit<ExecutionRecord, 'quotaBytes' | 'sql'>;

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
  private reference: { readonly checksum: ResultChecksum; readonly ms: number } | undefined;

  private constructor(
    private readonly target: SweepTarget,
    private readonly file: QueryFile,
    private readonly settings: SweepSettings,
    private readonly stop: AbortSignal,
    private readonly connection: Connection,
    private readonly usage: StatementUsage,
    private readonly startTs: string,
  ) {}

  static async open(
    target: SweepTarget,
    file: QueryFile,
    settings: SweepSettings,
    stop: AbortSignal,
  ) {
    const connection = await Connection.open(target.options);
    const { session } = connection;
    try {
      const limits = { ...settings, timeoutMs: timeLimitMs(settings), stop };
      await runAll(target, connection, file.assignments, limits);
      const usage = await StatementUsage.of(session, file.query.sql);
      await session.execute('BEGIN OPTIMISTIC');
      const startTs = await currentTs(session);

      return new QueryRunner(target, file, settings, stop, connection, usage, startTs);
    } catch (error) {
      session.close();
      throw error;
    }
  }

  /** The parts of a bug report that only the server knows. */
  async describe(): Promise<{ plan: string; definitions: string[] }> {
    const { connection, file } = this;
    const { session } = connection;
    // EXPLAIN would otherwise run a subquery without a time limit, and print its value.
    const variable = 'tidb_opt_enable_non_eval_scalar_subquery';
    const isSafe =
      (await variableOf(session, variable)) !== '' || !/\(\s*SELECT/i.test(file.query.sql);
    await rowsOrNone(session, `SET SESSION ${variable} = ON`);
    const plan = isSafe ? await planOf(session, file.query.sql).catch(ignoreFailure) : '';
    return { plan: plan ?? '', definitions: await definitionsFor(session, file) };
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
  async execute(quotaBytes: number, measuresHeap: boolean): Promise<SweepRecord> {
    const { connection, settings, stop, target } = this;
    const { session } = connection;
    const limits = {
      ...settings,
      timeoutMs: timeLimitMs(settings, this.reference?.ms),
      stop,
      monitor: target.monitor,
    };
    const serverLimitMs = await connection.limitOnServer(limits);
    await inspect(session, () => this.usage.before(session));
    const serverLimit = { ms: serverLimitMs, fromMs: await this.serverClockMs() };
    await setQuota(session, quotaBytes || NO_QUOTA);
    const endProfile = measuresHeap ? await target.monitor.profileHeap() : undefined;
    const startedMs = performance.now();
    const observed = await this.observe(limits, startedMs, serverLimit);
    const seconds = Math.round(performance.now() - startedMs) / 1000;
    const liveMemory = await endProfile?.();
    const usage = await inspect(session, () => this.usage.after(session));
    if (
      observed.error !== undefined &&
      (target.monitor.has('log') || target.monitor.has('tmpStorage'))
    )
      await sleep(WORKERS_MS);
    const { panics = [], ...logged } = target.monitor.logged(
      observed.ending === 'cancelled' ? connection.id : undefined,
    );
    const execution = {
      sql: this.file.query.sql,
      quotaBytes,
      seconds,
      ...observed,
      ...usage,
      ...(liveMemory && { liveMemory }),
      ...logged,
      // Workers log their panics without a connection.
      panics: panics.filter((panic) => (panic.connection ?? connection.id) === connection.id),
    };
    const ending = endingByUsage(execution);
    const hasError = ending === 'cancelled' || ending === 'panicked' || ending === 'failed';
    const state = hasError && { session: await this.sessionState() };
    return { ...execution, ending, ...state };
  }

  /** After a lost connection: kills the query if it still runs, and returns whether it did. */
  killLeftover(): Promise<boolean> {
    return this.connection.killConnection();
  }

  /** Ends the transaction without a commit. */
  close(): void {
    this.connection.session.close();
  }

  private async observe(
    limits: Limits,
    startedMs: number,
    serverLimit: ServerLimit,
  ): Promise<Observed> {
    const { sql, tokens } = this.file.query;
    const checksum = new ResultChecksum();
    const outcome = await this.connection.run(sql, limits, checksum);
    if (outcome.kind !== 'response')
      return {
        ending: outcome.kind,
        error: outcome.detail,
        ...(outcome.blocked && { blocked: outcome.blocked }),
      };
    if (outcome.error === undefined) {
      this.reference ??= { checksum, ms: performance.now() - startedMs };
      const result = checksum.comparedWith(this.reference.checksum, isOrdered(tokens));
      return {
        ending: 'completed',
        rows: checksum.rows,
        referenceRows: this.reference.checksum.rows,
        result,
      };
    }
    const error = shortened(failureText(outcome.error), ERROR_CHARACTERS);
    // Up to v7.1, `max_execution_time` ends a statement with an ordinary KILL.
    const isKilledOnTime =
      hasKillError({ error }) && (await this.hasReached(serverLimit, startedMs));
    if (isKilledOnTime || error.startsWith(`${ER.QUERY_TIMEOUT} `)) {
      const limit = `the server's max_execution_time of ${span(serverLimit.ms * 1000)}`;
      return { ending: 'timed out', error: `${error}: raise ${limit}` };
    }
    return { ending: endingOf(outcome.error), error };
  }

  /**
   * The limit counts on the server's clock, and that of a simulated server runs ahead of ours. Two
   * timestamps around the query need no margin. Our own clock covers a server whose time is
   * unreadable, or fixed by `SET timestamp`.
   */
  private async hasReached({ ms, fromMs }: ServerLimit, startedMs: number): Promise<boolean> {
    return performance.now() - startedMs >= ms || (await this.serverClockMs()) - fromMs >= ms;
  }

  /** NaN if the session cannot read it. */
  private async serverClockMs(): Promise<number> {
    const { session } = this.connection;
    const sql = "SELECT TIMESTAMPDIFF(MICROSECOND, '2000-01-01', UTC_TIMESTAMP(6))";
    const result = await inspect(session, () => session.execute(sql));
    return Number(result?.rows[0]?.[0] ?? Number.NaN) / 1000;
  }

  private async sessionState(): Promise<NonNullable<Execution['session']>> {
    const state = await transactionState(this.connection.session, this.startTs);
    if (state === undefined)
      return this.connection.session.ping().then(
        () => 'unusable' as const,
        () => 'closed' as const,
      );
    return state === 'open' ? 'usable' : 'transaction ended';
  }
}

function endingOf(error: SqlError | ConnectionLost): ExecutionEnding {
  if (error instanceof ConnectionLost) return 'disconnected';
  return quotaEnding(failureText(error), true) ?? 'failed';
}
