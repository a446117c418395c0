/**
 * # Online schema changes
 *
 * This client carries out the fault `schema_change`, on the simulation and on real servers:
 *
 *     ALTER TABLE ─▶ clients use it ─▶ the fault ends ─▶ ADMIN CHECK TABLE ─▶ ALTER TABLE back
 *
 * `altered-table.ts` compares the table with its expected definition between these steps. Changes
 * that would break every workload are made to separate scratch tables (`scratch-tables.ts`).
 *
 * A DDL job continues even if the connection that has submitted it is lost. So after a lost
 * response the client waits until the table has no DDL job (`job-watch.ts`), and then repeats its
 * statement.
 */

import { ER } from '../../../base/error-codes.ts';
import type { ReleaseFeature } from '../../../base/releases.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { codeOf } from '../../../checker/errors/errors.ts';
import { SchemaLog } from '../../../checker/schema-changes.ts';
import { errorKindOf } from '../../../checker/statements/error-kinds.ts';
import type { QueryResult, Session } from '../../../cluster/shared/session.ts';
import type { CaseContext } from '../case.ts';
import { failureText, ignoreFailure } from '../responses.ts';
import type { RecordedSession } from '../statements/recorded-session.ts';
import { supports } from '../target-context.ts';
import type { WorkloadTable } from '../workload-table.ts';
import { AlteredTable, type FinalResponse, mayLag } from './altered-table.ts';
import { BackfillThrottle } from './backfill-throttle.ts';
import { ADDED_PREFIX, ALTERATIONS, type Alteration, type AlterationName } from './changes.ts';
import { type DdlJob, describeJob, isBackfilling } from './ddl-jobs.ts';
import { PARTITIONS } from './definition.ts';
import { JobControl } from './job-control.ts';
import { JobWatch } from './job-watch.ts';
import { ScratchTables } from './scratch-tables.ts';

const RETRY_US = SECOND_US;
/** Clients get this long with a change, even if its fault has ended before its job. */
const IN_USE_US = 3 * SECOND_US;
/** Several times the lease of a dead owner, 60 s, and the session of a dead node, 90 s. */
const STUCK_US = 300 * SECOND_US;
/** The injector asks once a second. */
const MAX_OWNER_WAITS = 12;
const OF_OLD_SCHEMA: readonly number[] = [ER.CANT_DROP_FIELD_OR_KEY, ER.BAD_FIELD_ERROR];

export const SCRATCH_TABLES = 'scratch-tables';

/** Counted beside the changes themselves. */
export const TWO_JOBS = 'two-jobs';
const PAUSED_JOB = 'paused-job';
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
  /** Whether the servers are a TiDB with that feature. */
  has(feature: ReleaseFeature): boolean;
  /** Whether a server is down, paused or partitioned now. */
  hasOutage(): boolean;
  /** Whether the workload has ended, whose transactions can delay a job for any time. */
  isHealing(): boolean;
}

export class SchemaChanger {
  readonly log = new SchemaLog();
  /** How often each change, and each hard situation, has occurred. */
  readonly counts: Record<string, number> = {};
  /** The changes of the case's table. */
  readonly running = new Map<RunningChange, AlterationName>();
  scratchChange: RunningChange | undefined = undefined;
  private scratch: ScratchTables | undefined = undefined;
  /** When each kind of change was last in progress. */
  private readonly endedUs = new Map<AlterationName, number>();
  private readonly newIndexes = new Set<string>();
  private readonly watch: JobWatch | undefined;
  private readonly throttle: BackfillThrottle | undefined;
  private readonly control: JobControl | undefined;
  private readonly altered: AlteredTable;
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
    this.altered = new AlteredTable(ctx, table.name, this.log, (sql) => this.persist(sql));
    this.watch = supports(ctx, 'DDL jobs') ? new JobWatch(ctx, table.name) : undefined;
    this.throttle =
      this.watch && options.isDisposable ? new BackfillThrottle(table.name) : undefined;
    // An interrupted run could leave a job paused.
    this.control = this.throttle && new JobControl(options.has);
  }

  /** Called when the table exists. */
  start(): void {
    const isNeeded = (): boolean =>
      !this.options.isHealing() || this.running.size > 0 || this.scratchChange !== undefined;
    void this.adjustThrottle();
    void this.watch?.run(isNeeded, (session) => this.onJobs(session));
  }

  /** Index of the DDL owner. Undefined for a few calls while a job is on its way to a backfill. */
  ownerToHit(): number | undefined {
    const { watch } = this;
    if (watch === undefined) return this.node % this.ctx.source.nodeCount;
    const jobs = watch.jobsOf(this.table.name);
    const isEarly = jobs.some(({ type }) => /add index|modify|partition/.test(type));
    const isWaiting =
      isEarly && !jobs.some((job) => this.isUnderWay(job)) && this.waits++ < MAX_OWNER_WAITS;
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

  /** Goes on until the fault ends. The next such fault continues from there. */
  async changeScratchTables(change: RunningChange): Promise<void> {
    const { ctx, log, options, altered } = this;
    this.scratchChange = change;
    this.scratch ??= new ScratchTables(ctx, log, this.persist.bind(this), options.isDisposable);
    const isPossible = options.has('global indexes');
    change.whyIdle = isPossible ? 'no change ended in time' : 'it needs a TiDB with global indexes';
    await ctx.sleepUs(0);
    while (isPossible && !this.mustEnd(change) && !altered.hasMismatch) {
      const error = await this.scratch.changeNext();
      if (error === undefined) {
        change.effect = 'changes of scratch tables';
        this.count(SCRATCH_TABLES);
      }
      change.whyIdle = change.effect ? undefined : error;
      // On a slow cluster, they would delay the changes of the case's table beyond its workload.
      do await ctx.sleepUs(RETRY_US);
      while (this.running.size > 1 && !this.mustEnd(change));
    }
    await this.scratch.compareAll();
    this.scratchChange = undefined;
    change.isOver = true;
  }

  private mustEnd({ isEnding }: RunningChange): boolean {
    return isEnding || this.options.isHealing() || this.ctx.stopping();
  }

  private isUnderWay(job: DdlJob): boolean {
    return this.control?.isUnderWay(job, this.ctx.nowUs()) ?? isBackfilling(job);
  }

  private async carryOut(kind: AlterationName, name: string, change: RunningChange): Promise<void> {
    const { table, ctx, altered } = this;
    const partitions = Number((await altered.compareDefinition())?.get(PARTITIONS) ?? 0);
    const alteration: Alteration | string = ALTERATIONS[kind]({ table, name, partitions });
    if (typeof alteration === 'string') {
      change.whyIdle = alteration;
      return;
    }
    const { apply, revert, index, column, isCancelled } = alteration;
    const [clause] = apply;
    await this.adjustThrottle();
    if (isCancelled) this.cancelling.add(change);
    const error = await altered.alter([apply]);
    this.cancelling.delete(change);
    const wasCancelled = error !== undefined && codeOf(error) === ER.CANCELLED_DDL_JOB;
    if (error !== undefined && !wasCancelled) {
      change.whyIdle = error;
      return;
    }
    change.effect = `${wasCancelled ? 'cancelled ' : ''}${clause}`;
    this.count(wasCancelled ? 'cancel-job' : isCancelled ? 'add-unique-index' : kind);
    if (index !== undefined && !wasCancelled) this.newIndexes.add(index);
    do await ctx.sleepUs(this.options.isHealing() ? 0 : IN_USE_US);
    while (!this.mustEnd(change));
    await altered.compareDefinition(clause);
    await altered.compareIndexes(clause);
    if (column !== undefined) await altered.compareColumn(clause, column);
    this.newIndexes.delete(name);
    // A mismatch is evidence. After the workload, a reversal would meet no writer.
    const stays = altered.hasMismatch || this.options.isHealing();
    if (!wasCancelled && !stays) await altered.alter([revert]);
  }

  private async adjustThrottle(): Promise<void> {
    const { throttle, ctx } = this;
    if (throttle === undefined) return;
    await this.inSession((session) => throttle.adjust(session, ctx.nowUs())).catch(ignoreFailure);
  }

  private async persist(sql: string, failsWith?: number): Promise<FinalResponse> {
    const { ctx, watch, log } = this;
    const table = /^ALTER TABLE (\w+)/.exec(sql)?.[1];
    const isAlter = table !== undefined;
    const send = (session: RecordedSession): Promise<QueryResult> => {
      // A declaration needs the number of affected rows, which is not known for these.
      if (/^(?:INSERT|UPDATE) /.test(sql)) session.byDefault = undefined;
      if (failsWith !== undefined) session.byDefault = { mayBeRefused: true, failsWith };
      return session.execute(sql);
    };
    let calmSinceUs = ctx.nowUs();
    let failedUs = Number.NEGATIVE_INFINITY;
    let hasLostAttempt = false;
    let error = 'the run has ended';
    while (!ctx.stopping() && !log.isStuck) {
      const mayStillRun =
        isAlter &&
        failedUs >= 0 &&
        watch &&
        (watch.seenUs < failedUs || watch.jobsOf(table).length > 0);
      try {
        if (!mayStillRun) return { result: await this.inSession(send), hasLostAttempt };
      } catch (thrown) {
        error = failureText(thrown);
        failedUs = ctx.nowUs();
        const isOfOldSchema = !(isAlter && hasLostAttempt) && OF_OLD_SCHEMA.includes(codeOf(error));
        if (errorKindOf(error) === 'unavailable') hasLostAttempt = true;
        else if (!(isOfOldSchema && mayLag(ctx))) break;
      }
      if (!this.options.isHealing() || ctx.excuseFor?.('long wait', ctx.nowUs()))
        calmSinceUs = ctx.nowUs();
      if (
        ctx.nowUs() >
        ctx.liveness.deadlineUs(Math.max(calmSinceUs, watch?.changedUs ?? 0), STUCK_US)
      ) {
        const observed = watch?.jobs.map(describeJob).join('; ') || error;
        if (isAlter) log.stuck(ctx.nowUs(), sql, observed);
        break;
      }
      await ctx.sleepUs(RETRY_US);
    }
    return { error, hasLostAttempt };
  }

  /** The nodes take turns, so that the owner also gets jobs from the others. */
  private async inSession<T>(work: (session: RecordedSession) => Promise<T>): Promise<T> {
    const { source } = this.ctx;
    const session = await source.connect(++this.node % source.nodeCount);
    session.byDefault = { mayBeRefused: true };
    return work(session).finally(() => session.close());
  }

  private async onJobs(session: Session): Promise<void> {
    const jobs = this.watch?.jobsOf(this.table.name) ?? [];
    if (jobs.length > 1) this.countOnce(TWO_JOBS, jobs);
    for (const job of jobs) {
      if (job.state === 'paused') this.countOnce(PAUSED_JOB, [job]);
      if (isBackfilling(job) && this.options.hasOutage())
        this.countOnce(BACKFILL_UNDER_FAULT, [job]);
      const [request] = this.cancelling;
      if (request !== undefined && job.type.startsWith('add index') && this.isUnderWay(job)) {
        await session.execute(`ADMIN CANCEL DDL JOBS ${job.id}`);
        this.cancelling.delete(request);
      } else await this.control?.steer(session, job, this.ctx.nowUs());
    }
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
