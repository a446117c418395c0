/**
 * The case `generated-sql` generates random schemas, writes and queries, and checks their results
 * with the methods of SQLancer.
 *
 *     generate/ ──▶ steps ──▶ judge.ts ──▶ the server
 *                                │  └────▶ model/: tables as arrays, queries as nested loops
 *                                ▼
 *                            mismatch ──▶ reduce-script.ts ──▶ a short SQL script
 *
 * Each client that runs generated SQL has its own tables, so that the model knows their contents.
 * The same number of other clients compete for the unique keys of one shared table (`contention/`).
 * The first mismatch between the server and the model ends the safety phase. *Probes*
 * (`generate/probes/`) are statements that target the edge cases of one operator, and `probe.ts`
 * measures which edge cases each operator has met. On a real TiDB, `generate/paths/` adds a table
 * that is read through every access path, and written by pipelined DML.
 *
 * Unlike other cases, this case checks each response at once, because the next statement depends on
 * the model's state. The history records those comparisons. The model shares no code with the
 * simulated executor.
 *
 * Large self-joins are compared only with equivalent queries, and trailing zeros of numbers are not
 * compared. The generator leaves out several windows in one query, DISTINCT with OFFSET, NULL in a
 * TIMESTAMP that is NOT NULL, and an assignment that reads a column which another assignment sets.
 */

import { cached } from '../../base/cached.ts';
import { SECOND_US } from '../../base/time-units.ts';
import type { HistoryChecker } from '../../checker/checker.ts';
import { GeneratedSqlChecker, identityOfMismatch } from '../../checker/generated-sql/checks.ts';
import type { SqlCheck } from '../../checker/generated-sql/records.ts';
import { OVERCOUNT, SCRIPT, type ScriptValue } from '../../checker/generated-sql/records.ts';
import type { Case, CaseContext } from '../shared/case.ts';
import { Choices } from '../shared/choices.ts';
import { proveProgress } from '../shared/client/case-client.ts';
import { Client } from '../shared/client/client.ts';
import type { Deadline } from '../shared/client/deadline.ts';
import { ArrivalSchedule, periodOf } from '../shared/client/pacing.ts';
import { ignoreFailure } from '../shared/responses.ts';
import { executeWithRetry } from '../shared/statements/setup.ts';
import type { TransactionOptions } from '../shared/transactions/workload.ts';
import { modeOf } from '../shared/txn-mode.ts';
import { Contender, sharedTableSql } from './contention/contender.ts';
import { SharedRows } from './contention/shared-rows.ts';
import { overcountScript } from './overcount.ts';
import { ScriptReducer } from './reduce-script.ts';
import { featuresOf, type ServerTraits, sessionSettings } from './server.ts';
import { type FailedScript, SqlClient } from './sql-client.ts';

export interface GeneratedSqlOptions
  extends Omit<
    TransactionOptions,
    'txnStyles' | 'primaryKey' | 'tableFeatures' | 'isolation' | 'readLock' | 'followerRead'
  > {
  /** Maximum number of reads and writes in a transaction. A savepoint's writes count as one. */
  readonly maxTxnLength: number;
}

export const GENERATED_SQL_DEFAULTS: GeneratedSqlOptions = {
  concurrency: 3,
  txnMode: 'pessimistic',
  transfersPerSecond: undefined,
  thinkUs: 0,
  maxTxnLength: 4,
  quotaProbe: 'on',
};

/** The limit of each client's recovery, and of the reduction of a failure. */
const BOUND_US = 120 * SECOND_US;

/** Under faults, a seed of a soak completes too few operations to cover every operator soon. */
const OPENING_PROBES = 8;

const NOT_CHECKED_ON_MYSQL =
  'not checked: SQL with known wrong results in MariaDB or MySQL; see docs/3-reference/generated-sql.md';

export class GeneratedSqlCase implements Case {
  readonly name = 'generated-sql';
  readonly settings: readonly (readonly [string, string])[];
  private clients: readonly SqlClient[] = [];
  private contenders: readonly Contender[] = [];
  private isOver = false;
  /** The first of each check, with the mode in which it failed and is therefore reduced. */
  private readonly failures = new Map<SqlCheck, readonly [FailedScript, ServerTraits]>();
  private isFinishing = false;

  constructor(private readonly options: GeneratedSqlOptions) {
    this.settings = Object.entries(options).map(([name, value = 'unpaced']) => [
      name,
      String(value),
    ]);
  }

  async setup(ctx: CaseContext): Promise<void> {
    const { txnMode, quotaProbe, concurrency } = this.options;
    const { dialect = 'tidb' } = ctx.source;
    if (dialect !== 'tidb') ctx.log(NOT_CHECKED_ON_MYSQL);
    const client = this.client(ctx, this.processes - 1);
    // Waits until the cluster serves requests.
    const shared = concurrency > 1 ? sharedTableSql(new Choices(ctx.rng('shared-table'))) : [];
    for (const sql of [...sessionSettings(dialect), 'DROP TABLE IF EXISTS reduced_t0', ...shared]) {
      await executeWithRetry(client, sql);
    }
    const session = await client.open(ctx.nowUs() + BOUND_US);
    if (session === undefined) return;
    const server = {
      ...(await featuresOf(session, dialect, ctx.simulatedSql)),
      canDefer: dialect === 'tidb' && !ctx.source.hasEmbeddedStore,
      supportsAll: ctx.isVirtual,
      countsFoundRows: !ctx.isVirtual,
      isOptimistic: dialect === 'tidb' && txnMode === 'optimistic',
      limitsMemory: dialect === 'mysql' || quotaProbe === 'on',
    };
    client.close();
    this.clients = Array.from({ length: concurrency }, (_, at) => this.sqlClient(ctx, server, at));
    this.contenders = concurrency > 1 ? this.makeContenders(ctx, server) : [];
    // The first operation creates the tables, so that the first faults already meet writes.
    await Promise.all(this.clients.map((each) => each.setUp(BOUND_US)));
    for (let left = OPENING_PROBES; left > 0 && this.failures.size === 0; left--) {
      await this.clients[0]?.probe(ctx.nowUs() + BOUND_US);
    }
  }

  async run(_ctx: CaseContext, deadline: Deadline): Promise<void> {
    const loops = [...this.clients, ...this.contenders].map((client) => client.start(deadline));
    await Promise.race([Promise.all(loops), deadline.reached()]);
  }

  async finish(ctx: CaseContext): Promise<void> {
    this.isFinishing = true;
    const recover = async (client: SqlClient): Promise<void> => {
      await proveProgress(client, BOUND_US);
      client.readAllNext();
      await proveProgress(client, BOUND_US);
      client.client.close();
    };
    const readShared = async (contender: Contender): Promise<void> => {
      contender.isReadOnly = true;
      await proveProgress(contender, BOUND_US);
      contender.client.close();
    };
    await Promise.all([...this.clients.map(recover), ...this.contenders.map(readShared)]);
    const hasOvercount = this.clients.some((each) => each.hasOvercount);
    if (hasOvercount) ctx.log(`warning: the run met ${OVERCOUNT}`);
    // A simulated run can be repeated, and `shrink` isolates its further violations.
    for (const [failure, server] of [...this.failures.values()].slice(
      0,
      ctx.isVirtual ? 1 : undefined,
    ))
      await this.recordScript(ctx, (...start) => reduced(failure, server, ...start));
    if (this.failures.size === 0 && hasOvercount) await this.recordScript(ctx, scriptOfOvercount);
  }

  checker(): HistoryChecker {
    return new GeneratedSqlChecker();
  }

  private async recordScript(
    ctx: CaseContext,
    make: (client: Client, untilUs: number) => Promise<ScriptValue | undefined>,
  ): Promise<void> {
    const client = this.client(ctx, this.processes - 1);
    const invokedAtUs = ctx.nowUs();
    const value = await make(client, invokedAtUs + BOUND_US);
    if (value !== undefined) client.record({ f: SCRIPT, outcome: 'ok', value, invokedAtUs });
    client.close();
  }

  private sqlClient(ctx: CaseContext, shared: ServerTraits, number: number): SqlClient {
    const server = this.inModeOf(number, shared);
    return new SqlClient(this.client(this.untilFailure(ctx), number), {
      number,
      server,
      maxTxnLength: this.options.maxTxnLength,
      choices: new Choices(ctx.rng(`${this.name}-client-${number}`)),
      schedule: this.schedule(ctx),
      found: (failure) => {
        // The client goes on with new tables, which the mismatch cannot have affected.
        if (ctx.tolerates?.(identityOfMismatch(failure.mismatch))) return;
        cached(this.failures, failure.mismatch.check, () => [failure, server] as const);
        // The search for findings of the quota contract goes on, on new tables.
        const isRealTidb = server.dialect === 'tidb' && !ctx.isVirtual;
        this.isOver ||= !isRealTidb || failure.mismatch.check !== 'quota';
      },
    });
  }

  /** They have the same schedule, so that their transactions overlap even at a low rate. */
  private makeContenders(ctx: CaseContext, server: ServerTraits): Contender[] {
    const { concurrency } = this.options;
    const rows = new SharedRows(ctx.nowUs, server.dialect === 'mysql' && ctx.source.nodeCount > 1);
    const found = (): void => {
      this.isOver = true;
    };
    return Array.from({ length: concurrency }, (_, number) => {
      const client = this.client(this.untilFailure(ctx), concurrency + number);
      const choices = new Choices(ctx.rng(`${this.name}-contender-${number}`));
      return new Contender(client, {
        number,
        server: this.inModeOf(number, server),
        choices,
        rows,
        schedule: this.schedule(ctx),
        found,
      });
    });
  }

  private inModeOf(client: number, server: ServerTraits): ServerTraits {
    const mode = modeOf(this.options.txnMode, client);
    return { ...server, isOptimistic: server.dialect === 'tidb' && mode === 'optimistic' };
  }

  private untilFailure(ctx: CaseContext): CaseContext {
    return { ...ctx, stopping: () => ctx.stopping() || (this.isOver && !this.isFinishing) };
  }

  private schedule(ctx: CaseContext): ArrivalSchedule | undefined {
    const { concurrency, transfersPerSecond: rate } = this.options;
    return rate ? new ArrivalSchedule(ctx.nowUs(), periodOf(concurrency, rate)) : undefined;
  }

  /** The clients, the contenders, and one for the setup and the script. */
  private get processes(): number {
    return 2 * this.options.concurrency + 1;
  }

  private client(ctx: CaseContext, process: number): Client {
    const { processes, options } = this;
    const { thinkUs } = options;
    return new Client(ctx, { process, processes, node: process, spread: true, thinkUs });
  }
}

async function reduced(
  failure: FailedScript,
  server: ServerTraits,
  client: Client,
  untilUs: number,
): Promise<ScriptValue> {
  client.ctx.log('reducing a mismatch to a short SQL script');
  const reducer = new ScriptReducer(client, server, failure, untilUs);
  await Promise.race([reducer.reduce(), client.ctx.sleepUs(BOUND_US)]);
  return reducer.script;
}

async function scriptOfOvercount(
  client: Client,
  untilUs: number,
): Promise<ScriptValue | undefined> {
  const session = await client.open(untilUs);
  return session && overcountScript(session).catch(ignoreFailure);
}
