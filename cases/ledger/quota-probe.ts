/**
 * The quota probe makes every ledger run exceed a memory quota, while the faults are active.
 *
 * Each round is one read-only transaction. The probe runs a query without a quota, and learns from
 * `information_schema.statements_summary` how much memory that took. It then repeats the query at
 * the same snapshot under a session quota below that amount, and halves the quota until the query
 * is cancelled. Every result is recorded beside the unrestricted one, for `ledger.same-answer`.
 *
 * The probe changes only session variables and needs no privilege, so it also runs on real servers.
 * Where the servers are disposable, a search runs beside it (`probe-tables.ts`).
 */

import { SECOND_US } from '../../base/time-units.ts';
import { LEDGER_F, type ProbeValue } from '../../checker/ledger/ledger-ops.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { CaseRandom } from '../shared/case-definition.ts';
import { CaseClient } from '../shared/client/case-client.ts';
import type { Client } from '../shared/client/client.ts';
import type { Deadline } from '../shared/client/deadline.ts';
import { queryUnderPressure, tryUnderPressure } from '../shared/pressure/case-query.ts';
import {
  ASSUMED_NEED_BYTES,
  isCancellation,
  NO_QUOTA,
  setQuota,
} from '../shared/pressure/session-quota.ts';
import { failureText, rollBack } from '../shared/responses.ts';
import { compareResults, type DigestedResult, digested } from './compare-results.ts';
import type { LedgerOptions } from './ledger-options.ts';
import { beginSnapshot } from './ledger-table-scan.ts';
import { firstRows, READ_QUERIES, type ReadKind, responsesOf } from './memory-mix.ts';

/** The queries whose operators can spill. Rounds use them in turn. */
const KINDS: readonly ReadKind[] = ['sort', 'join', 'aggregate'];

/**
 * Values of `tidb_executor_concurrency`. With one worker the aggregation uses another spill
 * algorithm. With the default of five, most rows are in flight at once and a spill comes too late.
 */
const CONCURRENCIES = ['1', '2', '2', '@@global.tidb_executor_concurrency'];

/** Rows that a query reads. The limit keeps the cost of a round constant as the table grows. */
const ROWS = 8192;

/** The first quota of a round, as a percentage of the query's peak memory. */
const FIRST_PERCENT = { least: 55, range: 40 };
/** Ends a round that no cancellation ends, as with `oom-action=log`. */
const MAX_STEPS = 6;

/** Pauses grow from the first to the longest, so that a short run has several rounds, too. */
const FIRST_PAUSE_US = 2 * SECOND_US;
const FREQUENT = { growth: 3, longestUs: 180 * SECOND_US, retryUs: FIRST_PAUSE_US };
const INFREQUENT = { growth: 6, longestUs: 900 * SECOND_US, retryUs: 15 * SECOND_US };

const TRANSACTION_OF: Readonly<Record<string, ProbeValue['transaction']>> = {
  usable: 'open',
  'transaction ended': 'ended',
};

/** The unrestricted query of a round. */
interface Baseline {
  readonly kind: ReadKind;
  readonly result: DigestedResult;
  readonly sql: string;
  readonly needBytes: number;
}

export class QuotaProbe extends CaseClient {
  private readonly random: CaseRandom;
  private rounds: number;

  constructor(
    client: Client,
    private readonly table: Pick<LedgerOptions, 'accounts' | 'primaryKey'>,
  ) {
    super('quota-probe', client);
    this.random = client.ctx.rng('ledger-quota-probe');
    this.rounds = this.random.nextInt(KINDS.length);
  }

  /** One round; whether it ran to its end. */
  async attempt(untilUs: number): Promise<boolean> {
    const session = await this.client.open(untilUs);
    if (session === undefined) return false;
    const kind = KINDS[this.rounds % KINDS.length] as ReadKind;
    const invokedAtUs = this.ctx.nowUs();
    let isComplete = false;
    try {
      isComplete = await this.round(session, kind);
    } catch (thrown) {
      const value: ProbeValue = { kind, quota: null };
      const error = failureText(thrown);
      this.record({ f: LEDGER_F.probe, outcome: 'fail', value, invokedAtUs, error });
      // Repeating the round at once would only hit the same server limit again.
      isComplete = isCancellation(thrown);
    }
    if (await rollBack(session)) this.client.succeeded();
    else this.client.drop();
    if (isComplete) this.rounds++;
    return isComplete;
  }

  protected async loop(deadline: Deadline): Promise<void> {
    // On a large table all rounds read much the same rows, and the search varies more. On a small
    // one a round is cheap, and reads new rows.
    const isRepetitive = this.ctx.server !== undefined && this.table.accounts >= ROWS;
    const { growth, longestUs, retryUs } = isRepetitive ? INFREQUENT : FREQUENT;
    let pauseUs = FIRST_PAUSE_US;
    let isComplete = await this.attempt(deadline.atUs);
    // A round that a fault interrupted is repeated soon, while that fault is still active.
    while (await this.pause(isComplete ? pauseUs : retryUs, deadline)) {
      if (isComplete) pauseUs = Math.min(growth * pauseUs, longestUs);
      isComplete = await this.attempt(deadline.atUs);
    }
  }

  private async round(session: Session, kind: ReadKind): Promise<boolean> {
    await setQuota(session, NO_QUOTA);
    const concurrency = CONCURRENCIES[this.random.nextInt(CONCURRENCIES.length)];
    await session.execute(`SET tidb_executor_concurrency = ${concurrency}`);
    await beginSnapshot(this.ctx, session);
    // unistore's reverse scan ignores the snapshot: `ReverseScan` sets its timestamp too late.
    const byRowId = this.table.primaryKey === 'nonclustered' && !this.ctx.source.hasEmbeddedStore;
    const sql = READ_QUERIES[kind](firstRows(ROWS, byRowId));
    const unlimited = await queryUnderPressure(session, sql, { possible: responsesOf(kind) });
    const needBytes = unlimited.memoryBytes || ASSUMED_NEED_BYTES;
    const baseline = { kind, sql, needBytes, result: digested(unlimited) };
    const percent = FIRST_PERCENT.least + this.random.nextInt(FIRST_PERCENT.range);
    let quota = Math.ceil((needBytes * percent) / 100);
    for (let step = 0; step < MAX_STEPS && !this.ctx.stopping(); step++) {
      const outcome = await this.step(session, baseline, quota);
      if (outcome !== 'succeeded') return outcome === 'cancelled';
      quota = Math.ceil(quota / 2);
    }
    return true;
  }

  /** Runs the query under a quota, and records how it ended. */
  private async step(
    session: Session,
    { kind, result: unlimited, sql, needBytes }: Baseline,
    quota: number,
  ): Promise<'succeeded' | 'cancelled' | 'failed'> {
    const operation = { f: LEDGER_F.probe, invokedAtUs: this.ctx.nowUs() };
    const pressure = { quotaBytes: quota, needBytes };
    const { record, result, thrown } = await tryUnderPressure(session, sql, pressure);
    if (result === undefined) {
      const isCancelled = isCancellation(thrown);
      const transaction = isCancelled && record?.session && TRANSACTION_OF[record.session];
      const value: ProbeValue = { kind, quota, ...(transaction && { transaction }) };
      this.record({ ...operation, outcome: 'fail', value, error: failureText(thrown) });
      return isCancelled ? 'cancelled' : 'failed';
    }
    const statement = { sql, connection: session.id, beganUs: operation.invokedAtUs };
    const value: ProbeValue = {
      kind,
      quota,
      ...compareResults(statement, digested(result), unlimited),
      ...(record?.diskBytes !== undefined && { diskBytes: record.diskBytes }),
    };
    this.record({ ...operation, outcome: 'ok', value });
    return 'succeeded';
  }
}
