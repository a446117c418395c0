import { ER } from '../../../base/error-codes.ts';
import { codeOf, isOutOfSpace, quotaEnding } from '../../../checker/contract/errors.ts';
import type { ExecutionEnding, ExecutionRecord } from '../../../checker/contract/execution.ts';
import type { Scenario, SecondEvent } from '../../../checker/contract/scenario.ts';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { currentTs, isCancellation } from '../../ledger/session-quota.ts';
import { failureText, ignoreFailure, rollBack } from '../../responses.ts';
import type { PressureSession, StatementFigures } from '../server-access.ts';
import { AMPLE_QUOTA_BYTES, quotaSql } from './ample-quota.ts';
import { busySessions } from './busy-sessions.ts';
import type { RowDigest } from './row-digest.ts';
import { type Overdue, Supervisor, type SupervisorContext } from './supervisor.ts';

export interface TrialLimits {
  /** The statement is killed after this time. */
  readonly limitUs: number;
  readonly measuresHeap: boolean;
  /** The statement's peak memory without pressure; absent while that is measured. */
  readonly needBytes?: number;
}

/** The things that a client has seen of one execution. */
export interface Observed
  extends StatementFigures,
    Pick<ExecutionRecord, 'ending' | 'error' | 'blocked' | 'event' | 'session'> {
  readonly tookUs: number;
  readonly digest?: RowDigest;
  readonly contentsBefore?: RowDigest;
  readonly contentsAfter?: RowDigest;
}

type Response = Pick<Observed, 'ending' | 'error' | 'digest'>;

/** The locks of a lost session outlive it, and the next one waits for them. */
const LOCK_ERRORS: readonly number[] = [ER.LOCK_WAIT_TIMEOUT, ER.LOCK_DEADLOCK];

/** One execution of a scenario, on a connection of its own. */
export class Trial {
  private readonly supervisor: Supervisor;

  constructor(
    private readonly around: SupervisorContext,
    private readonly scenario: Scenario,
    private readonly session: PressureSession,
    private readonly control: Session,
    connection: string,
  ) {
    this.supervisor = new Supervisor(around, control, connection);
  }

  /** Rejects with the error of any statement but the one under pressure and the next. */
  async run({ limitUs, measuresHeap, needBytes }: TrialLimits): Promise<Observed> {
    const { around, scenario, session } = this;
    const { event, eventAt = 1, quotaBytes } = scenario;
    const startTs = await this.replayPast();
    const contentsBefore = needBytes === undefined ? await this.contents() : undefined;
    if (event === 'time limit') await session.execute(`SET max_execution_time = ${eventAt}`);
    await session.execute(quotaSql(quotaBytes));
    const figures = await around.server.watch(session, scenario, measuresHeap);
    const relieve =
      event === 'server limit'
        ? await busySessions(around, scenario, needBytes ?? 0, this.control)
        : undefined;
    let otherHang: Overdue | undefined;
    const response = await this.execute(limitUs).finally(async () => {
      otherHang = await relieve?.();
    });
    const observed = { ...response, ...otherHang, ...(await figures()) };
    const reached = observed.event ?? eventOf(observed, scenario);
    const isAnswered = !['disconnected', 'hung', 'timed out'].includes(observed.ending);
    const next = isAnswered ? this.sessionState(startTs) : undefined;
    // A statement can also hang in its cleanup, after it has sent its response.
    const overdue = next && (await this.supervisor.awaitResponse(next, limitUs));
    const state = overdue === undefined ? await next : undefined;
    // An error here must not lose what the statement itself has shown.
    const contentsAfter =
      state === 'usable' ? await this.contents().catch(ignoreFailure) : undefined;
    if (state !== undefined && startTs !== undefined) await rollBack(session);
    return {
      ...observed,
      ...overdue,
      ...(reached && { event: reached }),
      ...(state && { session: state }),
      ...(contentsBefore && { contentsBefore }),
      ...(contentsAfter && { contentsAfter }),
    };
  }

  /** Returns the timestamp of the transaction, if there is one. */
  private async replayPast(): Promise<string | undefined> {
    const { session, scenario } = this;
    for (const sql of [quotaSql(AMPLE_QUOTA_BYTES), ...scenario.settings])
      await session.execute(sql);
    for (const sql of scenario.past) {
      await session.execute(sql).catch((error: unknown) => {
        // A write that is cancelled only sometimes would change the right result.
        if (!isCancellation(error) || !/^SELECT/i.test(sql)) throw error;
      });
    }
    return scenario.past.length > 0 ? currentTs(session) : undefined;
  }

  private async contents(): Promise<RowDigest | undefined> {
    const { contents } = this.scenario;
    return contents === undefined ? undefined : this.session.digest(contents, 'text', 0);
  }

  private async execute(limitUs: number): Promise<Observed> {
    const { around, session, supervisor } = this;
    const { sql, protocol = 'text', event, eventAt = 1 } = this.scenario;
    const fromUs = around.nowUs();
    const response = session
      .digest(sql, protocol, event === 'slow reader' ? eventAt : 0)
      .then((digest): Response => ({ ending: 'completed', digest }), failureOf);
    const interrupts = event === 'KILL' || event === 'disconnect';
    const isDue = interrupts && !(await supervisor.endsWithin(response, eventAt * 1000));
    const hasLeft = isDue && event === 'disconnect';
    if (hasLeft) session.close();
    const isReached = isDue && (hasLeft || (await supervisor.kill()));
    const overdue = await supervisor.awaitEnd(
      (us) => (hasLeft ? supervisor.leavesWithin(us) : supervisor.endsWithin(response, us)),
      limitUs,
    );
    return {
      ...(overdue ?? (await response)),
      ...(isReached && { event }),
      tookUs: around.nowUs() - fromUs,
    };
  }

  /** A kill that was aimed at the statement may arrive just after its end, and hit the next. */
  private async sessionState(
    startTs: string | undefined,
    mayBeKilled = this.scenario.event === 'time limit' || this.scenario.event === 'server limit',
  ): Promise<NonNullable<ExecutionRecord['session']>> {
    try {
      await this.session.execute(`${quotaSql(AMPLE_QUOTA_BYTES)}, max_execution_time = 0`);
      const now = await currentTs(this.session);
      return startTs === undefined || now === startTs ? 'usable' : 'transaction ended';
    } catch (error) {
      if (error instanceof ConnectionLost) return 'closed';
      ignoreFailure(error);
      return mayBeKilled ? this.sessionState(startTs, false) : 'unusable';
    }
  }
}

function failureOf(thrown: unknown): Response {
  const error = failureText(thrown);
  const other: ExecutionEnding = LOCK_ERRORS.includes(codeOf(error)) ? 'timed out' : 'failed';
  return {
    ending: thrown instanceof ConnectionLost ? 'disconnected' : (quotaEnding(error, true) ?? other),
    error,
  };
}

/** The event that reached the statement, which may not be the intended one. */
function eventOf(
  { error = '', tookUs, wasForced, digest }: Observed,
  scenario: Scenario,
): SecondEvent | undefined {
  const { event, eventAt = 1 } = scenario;
  if (isOutOfSpace(error)) return 'full storage';
  if (error.includes('tidb-server instance')) return 'server limit';
  if (event === 'time limit' && tookUs >= eventAt * 1000) return event;
  if (event === 'slow reader' && tookUs >= eventAt * 1000 && digest?.rows !== 0) return event;
  return wasForced ? event : undefined;
}
