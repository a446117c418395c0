/**
 * The case `generated-sql`: random schemas, writes and queries, judged as SQLancer judges them.
 *
 *     generate/ ──▶ steps ──▶ judge.ts ──▶ the server
 *                                │  └────▶ model/: tables as arrays, queries as nested loops
 *                                ▼
 *                            mismatch ──▶ reduce-script.ts ──▶ a short SQL script
 *
 * Every client has tables of its own, so the case tests SQL execution, atomicity and durability
 * under faults, but not isolation. The first mismatch ends the safety phase.
 */
import type { HistoryChecker } from '../../checker/checker.ts';
import { GeneratedSqlChecker } from '../../checker/generated-sql/checks.ts';
import { SCRIPT } from '../../checker/generated-sql/records.ts';
import { SECOND_US } from '../../cluster/shared/time-units.ts';
import type { Case, CaseContext } from '../case.ts';
import { proveProgress } from '../case-client.ts';
import { Client, executeWithRetry } from '../client.ts';
import { ArrivalSchedule, periodOf } from '../pacing.ts';
import type { TransactionOptions } from '../transactions/workload.ts';
import { Choices } from './generate/choices.ts';
import { ScriptReducer } from './reduce-script.ts';
import { featuresOf, SESSION_SETTINGS, type Server } from './server.ts';
import { type Failure, SqlClient } from './sql-client.ts';

export interface GeneratedSqlOptions extends Omit<TransactionOptions, 'isolation' | 'readLock'> {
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

export class GeneratedSqlCase implements Case {
  readonly name = 'generated-sql';
  readonly settings: readonly (readonly [string, string])[];
  private server: Server | undefined = undefined;
  private clients: readonly SqlClient[] = [];
  private failure: Failure | undefined = undefined;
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
    const client = this.client(ctx, concurrency);
    // Waits until the cluster serves requests.
    for (const sql of [...SESSION_SETTINGS, 'DROP TABLE IF EXISTS reduced_t0']) {
      await executeWithRetry(client, sql);
    }
    const session = await client.open(ctx.nowUs() + BOUND_US);
    if (session === undefined) return;
    const server = {
      ...(await featuresOf(session, dialect)),
      isOptimistic: dialect === 'tidb' && txnMode === 'optimistic',
      limitsMemory: dialect === 'mysql' || quotaProbe === 'on',
    };
    client.close();
    this.server = server;
    this.clients = Array.from({ length: concurrency }, (_, at) => this.sqlClient(ctx, server, at));
    // The first operation creates the tables, so that the first faults already meet writes.
    await Promise.all(this.clients.map((each) => each.attempt(ctx.nowUs() + BOUND_US)));
  }

  async run(ctx: CaseContext, untilUs: number): Promise<void> {
    const loops = this.clients.map((client) => client.start(untilUs));
    await Promise.race([Promise.all(loops), ctx.sleepUs(untilUs - ctx.nowUs())]);
  }

  async finish(ctx: CaseContext): Promise<void> {
    this.isFinishing = true;
    const recover = async (client: SqlClient): Promise<void> => {
      await proveProgress(client, BOUND_US);
      client.readAllNext();
      await proveProgress(client, BOUND_US);
      client.client.close();
    };
    await Promise.all(this.clients.map(recover));
    const { failure, server } = this;
    if (failure === undefined || server === undefined) return;
    ctx.log('reducing the first mismatch to a short SQL script');
    const client = this.client(ctx, this.options.concurrency);
    const invokedAtUs = ctx.nowUs();
    const reducer = new ScriptReducer(client, server, failure, invokedAtUs + BOUND_US);
    await Promise.race([reducer.reduce(), ctx.sleepUs(BOUND_US)]);
    client.record({ f: SCRIPT, outcome: 'ok', value: reducer.script, invokedAtUs });
    client.close();
  }

  checker(): HistoryChecker {
    return new GeneratedSqlChecker();
  }

  private sqlClient(ctx: CaseContext, server: Server, number: number): SqlClient {
    const { concurrency, transfersPerSecond: rate, maxTxnLength } = this.options;
    const hasFailed = (): boolean => this.failure !== undefined && !this.isFinishing;
    const untilFailure = { ...ctx, stopping: () => ctx.stopping() || hasFailed() };
    const periodUs = rate && periodOf(concurrency, rate);
    return new SqlClient(this.client(untilFailure, number), {
      number,
      server,
      maxTxnLength,
      choices: new Choices(ctx.rng(`${this.name}-client-${number}`)),
      schedule: periodUs ? new ArrivalSchedule(ctx.nowUs(), periodUs) : undefined,
      found: (failure) => {
        this.failure ??= failure;
      },
    });
  }

  private client(ctx: CaseContext, process: number): Client {
    const { concurrency, thinkUs } = this.options;
    const processes = concurrency + 1;
    return new Client(ctx, { process, processes, node: process, spread: true, thinkUs });
  }
}
