/**
 * Decides whether a request has worked. Its status is not enough: a service that has lost its
 * connection may answer 400, or 200 with an error in the body. Neither is its SQL: a cache hit or a
 * "sold out" needs none. So it is compared with the earlier requests of its kind.
 *
 * A cached response or a lasting "sold out" therefore counts as working. Only the user's `check`
 * can tell whether background work has recovered.
 */
import type { Op } from '../../../../checker/history.ts';
import { failureOf } from '../../sql/failures.ts';
import type { LostConnections } from '../../sql/lost-connections.ts';
import {
  type Activity,
  type AppStatement,
  CONNECT,
  hasFailed,
  kindOf,
  shapeOf,
  touchesRows,
} from '../../sql/statement.ts';
import { summaryOf } from '../connection-violations.ts';

/** A completed request. */
export interface RequestAttempt extends Pick<Op, 'f' | 'outcome' | 'invokedAtUs'> {
  /** Empty if it is `ok`. */
  readonly error: string;
  /** False if its process has died. */
  readonly hasResponse: boolean;
  readonly activity: Activity;
}

export type Assessment =
  /** `undecided`: it has needed no SQL, so the connection may still be missing. */
  | { readonly result: 'worked' | 'undecided' }
  | { readonly result: 'failed'; readonly reason: string };

/** A shape that every statement has, for requests that have no statement in common. */
const ANY_SQL = '';
/** Successes after which their common SQL counts as necessary, rather than as filling a cache. */
const SUCCESSES_MIN = 5;

/** The requests with one name, on all instances. */
export class RequestKind {
  hasWorked = false;
  private successes = 0;
  /** The shapes that the database has answered for any request, and for every `ok` one. */
  private readonly usedSql = new Set<string>();
  private necessarySql: readonly string[] | undefined = undefined;
  /** Its refusals while the database was reachable, without their numbers. */
  private readonly refusals = new Set<string>();
  /** Its statuses after a statement had failed. */
  private readonly errorStatuses = new Set<string>();

  /** Also learns from the request. @param lost of the process that has served it */
  assess(attempt: RequestAttempt, lost: LostConnections): Assessment {
    const { outcome, error, activity } = attempt;
    const failed = this.unresolvedFailure(activity.statements);
    if (failed !== undefined && attempt.hasResponse) this.errorStatuses.add(statusOf(attempt));
    if (outcome === 'info') return { result: 'failed', reason: error };
    const response = outcome === 'ok' ? 'it reports success' : error;
    if (failed) return { result: 'failed', reason: `${response}, after ${summaryOf(failed)}` };
    const shapes = shapesOf(activity.statements);
    const isMissing = (shape: string): boolean => !shapes.includes(shape) && lost.affects(shape);
    const { necessarySql = [] } = this;
    // With other statements it has taken another path, and has not broken off the usual one.
    if (necessarySql.some(isMissing) && shapes.every((shape) => necessarySql.includes(shape))) {
      const reason = `${response}, without the SQL that it sent before its connection was lost`;
      return this.resemblesError(attempt) ? { result: 'failed', reason } : { result: 'undecided' };
    }
    this.learn(attempt, shapes);
    return { result: [...this.usedSql].some(isMissing) ? 'undecided' : 'worked' };
  }

  private learn(attempt: RequestAttempt, shapes: readonly string[]): void {
    this.hasWorked = true;
    for (const shape of shapes) this.usedSql.add(shape);
    if (attempt.outcome === 'fail') this.refusals.add(refusalOf(attempt));
    else {
      this.successes++;
      this.necessarySql = (this.necessarySql ?? shapes).filter((shape) => shapes.includes(shape));
    }
  }

  private resemblesError(attempt: RequestAttempt): boolean {
    if (this.refusals.has(refusalOf(attempt))) return false;
    const { errorStatuses, successes } = this;
    return errorStatuses.size > 0
      ? errorStatuses.has(statusOf(attempt))
      : successes >= SUCCESSES_MIN;
  }

  /** A failure that no retry has made up for. One that always occurs is not due to a fault. */
  private unresolvedFailure(statements: readonly AppStatement[]): AppStatement | undefined {
    return statements.find((statement, at) => {
      const failure = failureOf(statement);
      if (failure === undefined || failure === 'values') return false;
      const shape = touchesRows(statement.sql) ? shapeOf(statement.sql) : ANY_SQL;
      const hasWorked = shape !== ANY_SQL && this.usedSql.has(shape);
      if (failure === 'statement' && !hasWorked) return false;
      return !shapesOf(statements.slice(at + 1)).includes(shape);
    });
  }
}

/** Of the statements that the database has run, or is still running. */
function shapesOf(statements: readonly AppStatement[]): string[] {
  const texts = statements
    .filter((statement) => !hasFailed(statement) || failureOf(statement) === 'values')
    .map(({ sql }) => sql)
    .filter((sql) => sql !== CONNECT && kindOf(sql) !== 'rollback');
  return texts.length === 0 ? [] : [ANY_SQL, ...texts.filter(touchesRows).map(shapeOf)];
}

function refusalOf(attempt: RequestAttempt): string {
  return statusOf(attempt) + shapeOf(attempt.error);
}

function statusOf({ outcome, error }: RequestAttempt): string {
  return /^HTTP \d+/.exec(error)?.[0] ?? outcome;
}
