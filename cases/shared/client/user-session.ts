import { ER } from '../../../base/error-codes.ts';
import { setsVariable } from '../../../base/sql-text/assignments.ts';
import { firstWordOf, isOnRows, kindOf } from '../../../base/sql-text/kind.ts';
import { sentStatementsOf } from '../../../base/sql-text/statements.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import type { Parameter } from '../../../cluster/shared/datum.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import type { CaseContext } from '../case.ts';
import type { NamedResult, NamedSession } from '../case-definition.ts';
import { WrappedSession } from '../wrapped-session.ts';
import { type ColumnWatch, withNamedRows } from './named-rows.ts';

/** Apart from SET autocommit, these statements can commit a transaction, explicitly or implicitly. */
const COMMITS = [
  ...['commit', 'begin', 'start', 'create', 'drop', 'alter', 'truncate', 'rename', 'analyze'],
  ...['lock', 'grant', 'execute', 'call'],
];
const SLEEP = /\bsleep\s*\(((?:[^()]|\([^()]*\))*)\)/gi;

/**
 * The session passed to a user's operation. It detects one that does not await a statement, or
 * that awaits anything else: virtual time does not pause for timers or file I/O.
 */
export class UserSession extends WrappedSession implements NamedSession {
  /** Whether part of the operation may have been committed before it ended. */
  mayHaveCommitted = false;
  /** Whether it has done anything that can end its transaction, or undo its writes. */
  private mayHaveEnded = false;
  /** From then on, statements autocommit. */
  private isRolledBack = false;
  private sleepUs = 0;
  private inFlight = 0;
  private isOver = false;
  /** When the operation last received a response. */
  private respondedAtUs: number;

  constructor(
    session: Session,
    private readonly ctx: CaseContext,
    /** Name of the operation. */
    private readonly f: string,
    private readonly watch: ColumnWatch,
  ) {
    super(session);
    this.respondedAtUs = ctx.nowUs();
  }

  override async execute(sql: string, params?: readonly Parameter[]): Promise<NamedResult> {
    this.assertNoOtherWait();
    const statements = sentStatementsOf(sql);
    if (this.isRolledBack || !statements.every(isOnRows)) this.noteControl(statements);
    const { parameterOf } = this.ctx;
    const bound = parameterOf ? params?.map(parameterOf) : params;
    if (/sleep/i.test(sql)) this.noteSleep(sql, params);
    this.inFlight++;
    try {
      return withNamedRows(await super.execute(sql, bound), this.watch);
    } catch (error) {
      const isDeadlock = error instanceof SqlError && error.code === ER.LOCK_DEADLOCK;
      this.isRolledBack ||= isDeadlock || this.state?.inTransaction === false;
      this.mayHaveCommitted ||= this.isRolledBack && this.inFlight > 1;
      this.mayHaveEnded = true;
      throw error;
    } finally {
      this.inFlight--;
      this.respondedAtUs = this.ctx.nowUs();
    }
  }

  /** Whether a COMMIT would now confirm the latest transaction that had something to commit. */
  get isCommittable(): boolean {
    return !this.mayHaveEnded || this.state?.transaction !== undefined;
  }

  /** Awaits the operation. Throws if it leaves a statement in flight, or awaited anything else. */
  async during<T>(work: Promise<T>): Promise<T> {
    try {
      const value = await work;
      if (this.inFlight > 0) {
        throw new Error(
          `"${this.f}" returned before its statement finished; use await session.execute(…)`,
        );
      }
      this.assertNoOtherWait();
      return value;
    } finally {
      this.isOver = true;
    }
  }

  /** Called on a timeout. Throws if the operation is waiting for anything but the database. */
  abandon(): void {
    if (!this.isOver && this.inFlight === 0) throw this.waitedForOther();
  }

  /** A computed duration is estimated by the largest number in it. */
  private noteSleep(sql: string, params: readonly Parameter[] = []): void {
    let next = 0;
    const filled = sql.replaceAll('?', () => String(Number(params[next++])));
    for (const [, duration = ''] of filled.matchAll(SLEEP)) {
      const seconds = Math.max(0, ...(duration.match(/\d*\.?\d+/g) ?? []).map(Number));
      this.sleepUs += Math.round(seconds * SECOND_US);
    }
    this.ctx.liveness.allowSleep(this.sleepUs);
  }

  private noteControl(statements: readonly string[]): void {
    this.mayHaveEnded = true;
    for (const statement of statements) {
      if (kindOf(statement) === 'rollback') this.isRolledBack = true;
      else this.mayHaveCommitted ||= this.isRolledBack || commits(statement);
    }
  }

  private assertNoOtherWait(): void {
    const { ctx, inFlight, respondedAtUs } = this;
    const isLate = ctx.isVirtual && inFlight === 0 && ctx.nowUs() !== respondedAtUs;
    if (isLate) throw this.waitedForOther();
  }

  private waitedForOther(): Error {
    return new Error(
      `"${this.f}" waited for something other than its session, such as a timer or a file; ` +
        'to pause, execute SELECT SLEEP(0.1)',
    );
  }
}

function commits(sql: string): boolean {
  return COMMITS.includes(firstWordOf(sql)) || setsVariable(sql, 'autocommit');
}
