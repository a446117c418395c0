/**
 * # Online schema changes
 *
 * The client that carries out the fault `schema_change`, on any target:
 *
 *     ALTER TABLE ─▶ clients use it ─▶ the fault ends ─▶ ADMIN CHECK TABLE ─▶ ALTER TABLE back
 *
 * A job outlives the connection that has submitted it. So after a lost response the client waits
 * until the table has no job (`job-watch.ts`), and repeats its statement.
 */

import { counted } from '../../base/counted.ts';
import { ER } from '../../base/error-codes.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { symptomsOfError } from '../../checker/causes/symptoms.ts';
import { codeOf } from '../../checker/contract/errors.ts';
import { isIndexMismatch } from '../../checker/ledger/ledger-ops.ts';
import type { SchemaComparisons, SchemaLog } from '../../checker/schema-changes.ts';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import type { CaseContext } from '../case.ts';
import { failureText, ignoreFailure } from '../responses.ts';
import type { WorkloadTable } from '../workload-table.ts';
import { BackfillThrottle } from './backfill-throttle.ts';
import {
  ADDED_DEFAULT,
  ADDED_PREFIX,
  ALTERATIONS,
  type Alteration,
  type AlterationName,
} from './changes.ts';
import { type DdlJob, describeJob, isBackfilling } from './ddl-jobs.ts';
import { JobWatch } from './job-watch.ts';

const RETRY_US = SECOND_US;
/** Clients get this long with a change, even if its fault has ended before its job. */
const IN_USE_US = 3 * SECOND_US;
/** Several times the lease of a dead owner, 60 s, and the session of a dead node, 90 s. */
const STUCK_US = 300 * SECOND_US;
/** The injector asks once a second. */
const MAX_OWNER_WAITS = 10;
/** An earlier attempt has taken effect. */
const ALREADY_DONE: readonly number[] = [
  ER.DUP_KEYNAME,
  ER.DUP_FIELDNAME,
  ER.CANT_DROP_FIELD_OR_KEY,
];

/** Counted beside the changes themselves. */
export const TWO_JOBS = 'two-jobs';
export const BACKFILL_UNDER_FAULT = 'backfill-under-fault';

/** One change, from its first statement until it is reverted. */
export interface RunningChange {
  /** Its statement, once that has had its effect. */
  effect: string;
  /** Why it has had none. */
  whyIdle: string | undefined;
  isOver: boolean;
  /** Lets it be checked and reverted. */
  isEnding: boolean;
}

export interface ChangerOptions {
  /** Whether global variables may be set. */
  readonly isDisposable: boolean;
  /** Whether a server is down, paused or partitioned now. */
  hasOutage(): boolean;
  /** Whether the workload has ended, whose transactions can delay a job for any time. */
  isHealing(): boolean;
}

export class SchemaChanger {
  readonly log: SchemaLog = { statements: 0, indexes: { examined: 0, skipped: 0 } };
  /** How often each change, and each hard situation, has occurred. */
  readonly counts: Record<string, number> = {};
  readonly running = new Map<RunningChange, AlterationName>();
  /** When each kind of change was last in progress. */
  private readonly endedUs = new Map<AlterationName, number>();
  private readonly newIndexes = new Set<string>();
  /** A simulated node executes a change itself, so it has no jobs. */
  private readonly watch: JobWatch | undefined;
  private readonly throttle: BackfillThrottle | undefined;
  private readonly counted = new Set<string>();
  private readonly cancelling = new Set<RunningChange>();
  private begun = 0;
  private waits = 0;
  private node = 0;

  constructor(
    private readonly ctx: CaseContext,
    readonly table: WorkloadTable,
    private readonly options: ChangerOptions,
  ) {
    this.watch = ctx.isVirtual ? undefined : new JobWatch(ctx, table.name);
    this.throttle =
      this.watch && options.isDisposable ? new BackfillThrottle(table.name) : undefined;
  }

  /** Called when the table exists. */
  start(): void {
    const isNeeded = (): boolean => !this.options.isHealing() || this.running.size > 0;
    void this.adjustThrottle();
    void this.watch?.run(isNeeded, (session) => this.onJobs(session));
  }

  /** Index of the DDL owner. Undefined for a few calls while a job is on its way to a backfill. */
  ownerToHit(): number | undefined {
    const { watch } = this;
    if (watch === undefined) return this.node % this.ctx.source.nodeCount;
    const isEarly = watch.jobs.some(({ type }) => /add index|modify|partition/.test(type));
    const isWaiting = isEarly && !watch.jobs.some(isBackfilling) && this.waits++ < MAX_OWNER_WAITS;
    if (isWaiting) return undefined;
    this.waits = 0;
    return watch.owner;
  }

  /** Those that clients may read through. */
  newIndexesOf(table: string): readonly string[] {
    return table === this.table.name ? [...this.newIndexes] : [];
  }

  /** The kinds of change that have been in progress between that time and now. */
  changesSince(fromUs: number): AlterationName[] {
    const ended = [...this.endedUs].filter(([, us]) => us >= fromUs).map(([name]) => name);
    return [...new Set([...ended, ...this.running.values()])];
  }

  begin(name: AlterationName, change: RunningChange): void {
    const added = `${ADDED_PREFIX}${this.begun++}`;
    this.running.set(change, name);
    // A client runs only after an event, never inside one.
    void this.ctx.sleepUs(0).then(async () => {
      await this.carryOut(name, added, change);
      this.running.delete(change);
      this.endedUs.set(name, this.ctx.nowUs());
      change.isOver = true;
    });
  }

  private async carryOut(kind: AlterationName, name: string, change: RunningChange): Promise<void> {
    const { table, ctx } = this;
    const shown = await this.persist(`SHOW CREATE TABLE ${table.name}`);
    const isPartitioned = /PARTITION BY/.test(String(shown.result?.rows[0]?.[1]));
    const alteration: Alteration | string = ALTERATIONS[kind]({ table, name, isPartitioned });
    if (typeof alteration === 'string') {
      change.whyIdle = alteration;
      return;
    }
    const { apply, revert, index, column, isCancelled } = alteration;
    await this.adjustThrottle();
    if (isCancelled) this.cancelling.add(change);
    const error = await this.alter(apply);
    this.cancelling.delete(change);
    const wasCancelled = error !== undefined && codeOf(error) === ER.CANCELLED_DDL_JOB;
    if (error !== undefined && !wasCancelled) {
      change.whyIdle = error;
      return;
    }
    change.effect = `${wasCancelled ? 'cancelled ' : ''}${apply}`;
    this.count(wasCancelled ? 'cancel-job' : isCancelled ? 'add-unique-index' : kind);
    if (index !== undefined && !wasCancelled) this.newIndexes.add(index);
    do await ctx.sleepUs(this.options.isHealing() ? 0 : IN_USE_US);
    while (!(change.isEnding || this.options.isHealing() || ctx.stopping()));
    await this.compareIndexes(apply);
    if (column !== undefined) await this.compareColumn(apply, column);
    this.newIndexes.delete(name);
    // A mismatch is evidence. After the workload, a reversal would meet no writer.
    const mismatch = this.log.indexes.mismatch ?? this.log.columns?.mismatch;
    const stays = mismatch !== undefined || this.options.isHealing();
    if (!wasCancelled && !stays) await this.alter(revert);
  }

  private async adjustThrottle(): Promise<void> {
    const { throttle, ctx } = this;
    if (throttle === undefined) return;
    await this.inSession((session) => throttle.adjust(session, ctx.nowUs())).catch(ignoreFailure);
  }

  /** Resolves to the error with which TiDB has refused the change or rolled it back, if it has. */
  private async alter(clause: string): Promise<string | undefined> {
    const sql = `ALTER TABLE ${this.table.name} ${clause}`;
    this.log.statements++;
    const { error } = await this.persist(sql);
    if (error === undefined || ALREADY_DONE.includes(codeOf(error))) return undefined;
    // Every unique index includes the primary key, so it has no duplicates.
    if (codeOf(error) === ER.DUP_ENTRY || isIndexMismatch(error))
      this.noteMismatch(this.log.indexes, clause, error);
    return error;
  }

  private async compareIndexes(clause: string): Promise<void> {
    const { indexes } = this.log;
    const { error } = await this.persist(`ADMIN CHECK TABLE ${this.table.name}`);
    if (error === undefined) indexes.examined++;
    else if (isIndexMismatch(error)) this.noteMismatch(indexes, clause, error);
    else indexes.skipped++;
  }

  /** The client compares, because the optimizer may assume that the column holds no NULL. */
  private async compareColumn(clause: string, column: string): Promise<void> {
    this.log.columns ??= { examined: 0, skipped: 0 };
    const { columns } = this.log;
    const { result } = await this.persist(
      `SELECT ${column}, COUNT(*) FROM ${this.table.name} GROUP BY ${column}`,
    );
    const wrong = result?.rows.find(([value]) => String(value) !== ADDED_DEFAULT);
    if (result === undefined || result.rows.length === 0) columns.skipped++;
    else if (wrong === undefined) columns.examined++;
    else {
      const [value, rows] = wrong;
      this.noteMismatch(columns, clause, `${value ?? 'NULL'} in ${counted(Number(rows), 'row')}`);
    }
  }

  private noteMismatch(comparisons: SchemaComparisons, clause: string, observed: string): void {
    const sql = `ALTER TABLE ${this.table.name} ${clause}`;
    comparisons.examined++;
    comparisons.mismatch ??= { atUs: this.ctx.nowUs(), sql, observed };
  }

  /** Repeats a statement until it has a result, or an error that no fault can cause. */
  private async persist(sql: string): Promise<{ result?: QueryResult; error?: string }> {
    const { ctx, watch, log } = this;
    const isAlter = sql.startsWith('ALTER');
    let calmSinceUs = ctx.nowUs();
    let failedUs = Number.NEGATIVE_INFINITY;
    let error = 'the run has ended';
    while (!ctx.stopping() && log.stuck === undefined) {
      const mayStillRun =
        isAlter && failedUs >= 0 && watch && (watch.seenUs < failedUs || watch.jobs.length > 0);
      try {
        if (!mayStillRun)
          return { result: await this.inSession((session) => session.execute(sql)) };
      } catch (thrown) {
        error = failureText(thrown);
        failedUs = ctx.nowUs();
        if (symptomsOfError(error).length === 0) break;
      }
      if (!this.options.isHealing() || ctx.excuseFor?.('long wait', ctx.nowUs()))
        calmSinceUs = ctx.nowUs();
      if (
        ctx.nowUs() >
        ctx.liveness.deadlineUs(Math.max(calmSinceUs, watch?.changedUs ?? 0), STUCK_US)
      ) {
        const observed = watch?.jobs.map(describeJob).join('; ') || error;
        if (isAlter) log.stuck = { atUs: ctx.nowUs(), sql, observed };
        break;
      }
      await ctx.sleepUs(RETRY_US);
    }
    return { error };
  }

  /** The nodes take turns, so that the owner also gets jobs from the others. */
  private async inSession<T>(work: (session: Session) => Promise<T>): Promise<T> {
    const { source } = this.ctx;
    const session = await source.connect(++this.node % source.nodeCount);
    return work(session).finally(() => session.close());
  }

  private async onJobs(session: Session): Promise<void> {
    const jobs = this.watch?.jobs ?? [];
    const backfill = jobs.find(isBackfilling);
    if (jobs.length > 1) this.countOnce(TWO_JOBS, jobs);
    if (backfill === undefined) return;
    if (this.options.hasOutage()) this.countOnce(BACKFILL_UNDER_FAULT, [backfill]);
    const [request] = this.cancelling;
    if (request === undefined || !backfill.type.startsWith('add index')) return;
    await session.execute(`ADMIN CANCEL DDL JOBS ${backfill.id}`);
    this.cancelling.delete(request);
  }

  private countOnce(situation: string, jobs: readonly DdlJob[]): void {
    const key = `${situation} ${jobs.map(({ id }) => id)}`;
    if (!this.counted.has(key)) this.count(situation);
    this.counted.add(key);
  }

  /** What ends after the workload may have met no writer. */
  private count(name: string): void {
    if (this.options.isHealing()) return;
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }
}
