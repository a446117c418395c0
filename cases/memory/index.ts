/**
 * The case `memory`: generated statements under memory pressure, each compared with itself under an
 * ample quota. The models are SQLite's out-of-memory tests and Velox's fuzzers.
 *
 *     generate/ ─▶ scenario ─▶ execute/ ─▶ record ─▶ the judge (`checker/contract/`)
 *         ▲                       ▲           │
 *         └───── steering.ts ── pressure.ts ◀─┘
 *
 * One statement runs at a time, each execution on a new connection. So whatever appears in the
 * server's log, temporary storage or goroutines belongs to it. Transactions are rolled back, so the
 * tables never change, and a scenario repeats its execution on an empty database.
 *
 * The session's variable sets the quota of most executions. The other sources are used for:
 *
 * - the global variable, and the hint MEMORY_QUOTA: reads and writes, in whole MiB;
 * - the hint SET_VAR: reads and writes as text, except REPLACE, on a server that applies it;
 * - a binding with that hint: SELECT, UPDATE and DELETE as text, except point gets, on a real
 *   server that applies it.
 *
 * Each statement is also stopped at its first allocations, under 128 bytes to 128 KiB.
 *
 * On a real server, in a round with a limited storage, the input of two statements in three is
 * resized until the spill needs just more (`storage-edge.ts`). A round with wide rows has 2,000 of
 * 32 KB, and profiles the heap for each read, write, ANALYZE and long parameter. Other rounds
 * profile only the queries that multiply their rows.
 *
 * On a real server, `operator-turns.ts` selects random statements so that each operator soon has
 * one. They share the time with `rotation.ts`, which takes each variant of the joins, aggregations
 * and sorts in turn.
 *
 * On the simulation, a table has up to 12 regions, so that an operator gets its input in several
 * chunks. A statement that has spilled runs again with a storage that is at least one byte too
 * small. There are two more events:
 *
 * - Forced spill: at a random allocation, or the next at which that is possible, an operator spills
 *   whatever it holds.
 * - Forced cancellation: at a random allocation, also after a spill, the quota drops to the size of
 *   that allocation. From v7.6 the statement stops there; before, it may still spill.
 */

import { SECOND_US } from '../../base/time-units.ts';
import type { HistoryChecker } from '../../checker/checker.ts';
import { MemoryChecker } from '../../checker/memory/memory-checker.ts';
import type { Case, CaseContext } from '../shared/case.ts';
import { proveProgress } from '../shared/client/case-client.ts';
import { Client } from '../shared/client/client.ts';
import type { Deadline } from '../shared/client/deadline.ts';
import { executeWithRetry } from '../shared/statements/setup.ts';
import { MemorySearch } from './search.ts';
import type { SearchKind } from './search-profile.ts';
import { SEARCH_LIVENESS_US } from './search-profile.ts';

export interface MemoryOptions {
  /** Statements that are generated per second; undefined: one right after the other. */
  readonly transfersPerSecond: number | undefined;
  readonly search: SearchKind;
}

export class MemoryCase implements Case {
  readonly name = 'memory';
  readonly usesServer = true;
  readonly settings: readonly (readonly [string, string])[];
  private search: MemorySearch | undefined = undefined;

  constructor(private readonly options: MemoryOptions) {
    this.settings = [['transfers-per-second', String(options.transfersPerSecond ?? 'unpaced')]];
  }

  async setup(ctx: CaseContext): Promise<void> {
    if (ctx.server === undefined) throw new Error('the case memory needs access to a TiDB node');
    const { transfersPerSecond: rate, search } = this.options;
    const client = new Client(ctx, { process: 0, processes: 1, node: 0, spread: false });
    // Waits until the cluster serves requests.
    await executeWithRetry(client, 'BEGIN');
    client.close();
    const pauseUs = rate ? Math.ceil(SECOND_US / rate) : 0;
    this.search = new MemorySearch(client, ctx.server, ctx.searchProfile(search), pauseUs);
    await this.search.setup();
  }

  async run(_ctx: CaseContext, deadline: Deadline): Promise<void> {
    await Promise.race([this.search?.start(deadline), deadline.reached()]);
  }

  async finish(ctx: CaseContext): Promise<void> {
    const { search } = this;
    if (search === undefined || !(await proveProgress(search, SEARCH_LIVENESS_US))) return;
    if (ctx.isVirtual) await search.continueUntilBreach();
    await search.cleanUp();
  }

  checker(): HistoryChecker {
    return new MemoryChecker();
  }
}
