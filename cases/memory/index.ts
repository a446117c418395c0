/**
 * The case `memory`, also called the *memory search*, runs generated statements under memory
 * pressure. It compares each result with the result of the same statement under an ample quota. The
 * design follows SQLite's out-of-memory tests and Velox's fuzzers.
 *
 *     generate/ ─▶ scenario ─▶ execute/ ─▶ record ─▶ the judge (`checker/contract/`)
 *         ▲                       ▲           │
 *         └───── steering.ts ── pressure.ts ◀─┘
 *
 * `search.ts` chooses each statement, and `statement-pressure.ts` executes it repeatedly.
 *
 * Only one statement runs at a time, and each execution uses a new connection. So whatever appears
 * in the server's log, temporary storage or goroutines belongs to that execution. Transactions are
 * rolled back, so the tables never change. A *scenario* is the list of steps that repeats one
 * execution on an empty database.
 *
 * With `--jobs`, all this holds for each job, which has a server of its own (`search.ts`). The jobs
 * record into one history, and share their steering (`shared-search.ts`).
 *
 * Before all that, the jobs divide the run's SQL scripts among them (`scripts/script-run.ts`).
 * Scripts that the user has named are repeated instead, unless the user has asked for both.
 * If the server shows which changed lines a statement runs, `aim.ts` prefers those statements.
 *
 * Most executions get their quota from the session variable. The other ways to set a quota are used
 * as follows:
 *
 * - The global variable and the hint MEMORY_QUOTA are used for reads and writes, in whole MiB. A
 *   set operation gets that hint only if the server also applies SET_VAR.
 * - The hint SET_VAR is used for reads and writes that are sent as text, except REPLACE, if the
 *   server applies that hint.
 * - A SQL binding with SET_VAR is used for SELECT, UPDATE and DELETE that are sent as text, except
 *   point gets, if the server is real and applies such a binding.
 *
 * Each statement also runs under quotas of 128 bytes to 128 KiB, which stop it at one of its first
 * allocations.
 *
 * On a real server, some rounds of the search limit the temporary storage. In such a round, the
 * input of two statements in three is resized until the spill needs slightly more than that limit
 * (`storage-edge.ts`). A round with wide rows has 2,000 rows of 32 KB, and takes a heap profile for
 * each read, write, ANALYZE and long parameter. Other rounds take a heap profile only for the
 * queries that multiply their input rows.
 *
 * On a real server, `operator-turns.ts` selects among the random statements so that every operator
 * is exercised early. Those statements share the time with the statements of `rotation.ts`, which
 * runs each variant of the joins, aggregations and sorts in turn.
 *
 * On the simulation, a table has up to 12 regions, so that an operator gets its input in several
 * chunks. A statement that has spilled runs again with a temporary storage that is at least one
 * byte too small. The simulation can also force two events:
 *
 * - Forced spill: an operator spills all that it holds at a random allocation, or at the next
 *   allocation at which it can spill.
 * - Forced cancellation: at a random allocation, also after a spill, the quota drops to the size of
 *   that allocation. From v7.6 the statement stops at that allocation. In earlier versions it may
 *   still spill.
 */

import { SECOND_US } from '../../base/time-units.ts';
import type { HistoryChecker } from '../../checker/checker.ts';
import { MemoryChecker } from '../../checker/memory/memory-checker.ts';
import type { Case, CaseContext } from '../shared/case.ts';
import { Choices } from '../shared/choices.ts';
import { proveProgress } from '../shared/client/case-client.ts';
import { Client } from '../shared/client/client.ts';
import type { Deadline } from '../shared/client/deadline.ts';
import { executeWithRetry } from '../shared/statements/setup.ts';
import { MemorySearch } from './search.ts';
import type { SearchKind } from './search-profile.ts';
import { SEARCH_LIVENESS_US, withLongerRounds } from './search-profile.ts';
import { SharedSearch } from './shared-search.ts';

export interface MemoryOptions {
  /** Statements that are generated per second; undefined: one right after the other. */
  readonly transfersPerSecond: number | undefined;
  readonly search: SearchKind;
  /** Whether the user has asked for the search, which then follows the scripts that they have named. */
  readonly isSearchNamed?: boolean;
}

export class MemoryCase implements Case {
  readonly name = 'memory';
  readonly usesServer = true;
  readonly settings: readonly (readonly [string, string])[];
  private jobs: readonly MemorySearch[] = [];

  constructor(private readonly options: MemoryOptions) {
    this.settings = [['transfers-per-second', String(options.transfersPerSecond ?? 'unpaced')]];
  }

  async setup(ctx: CaseContext): Promise<void> {
    if (ctx.server === undefined) throw new Error('the case memory needs access to a TiDB node');
    const { transfersPerSecond: rate, search } = this.options;
    const servers = [ctx.server, ...(ctx.furtherServers ?? [])];
    const pauseUs = rate ? Math.ceil((servers.length * SECOND_US) / rate) : 0;
    const usual = ctx.searchProfile(search);
    const profile = servers.length > 1 ? withLongerRounds(usual) : usual;
    const shared = new SharedSearch(ctx, profile);
    if (ctx.scripts) {
      shared.scripts.add(ctx.scripts, new Choices(ctx.rng('memory-scripts')));
      shared.hasOnlyScripts = ctx.scripts.limitUs === undefined && !this.options.isSearchNamed;
    }
    this.jobs = servers.map((server, at) => {
      const options = { process: at, processes: servers.length, node: at, spread: false };
      return new MemorySearch(new Client(ctx, options), server, profile, pauseUs, shared);
    });
    await Promise.all(this.jobs.map((job) => setUpJob(job, servers.length > 1)));
  }

  async run(_ctx: CaseContext, deadline: Deadline): Promise<void> {
    const searching = Promise.all(this.jobs.map((job) => job.start(deadline)));
    await Promise.race([searching, deadline.reached()]);
  }

  async finish(ctx: CaseContext): Promise<void> {
    await Promise.all(this.jobs.map((job) => finishJob(ctx, job)));
  }

  checker(): HistoryChecker {
    return new MemoryChecker();
  }
}

async function setUpJob(job: MemorySearch, hasOthers: boolean): Promise<void> {
  // Waits until the cluster serves requests.
  await executeWithRetry(job.client, 'BEGIN');
  job.client.close();
  await job.setup(hasOthers);
}

async function finishJob(ctx: CaseContext, job: MemorySearch): Promise<void> {
  if (!(await proveProgress(job, SEARCH_LIVENESS_US * job.slowdown))) return;
  if (ctx.isVirtual) await job.continueUntilBreach();
  await job.cleanUp();
}
