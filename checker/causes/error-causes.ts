import { cached } from '../../base/cached.ts';
import { counted } from '../../base/counted.ts';
import { ER } from '../../base/error-codes.ts';
import type { FailedRequest, OwnCause } from '../../cluster/shared/failed-request.ts';
import { say } from '../../rules/message.ts';
import type { StatedViolation } from '../../rules/violation.ts';
import { type CheckCollector, defineCheck, runCheck } from '../check.ts';
import type { CheckResult } from '../checker.ts';
import { alarmOfError } from '../contract/alarms.ts';
import { codeOf, quotaEnding } from '../contract/errors.ts';
import type { ErrorSummary } from './error-summary.ts';
import type { Excuse, FaultPeriods } from './fault-periods.ts';
import { type Symptom, symptomsOfError } from './symptoms.ts';

/** The cause that an error states. The simulation verifies it; a real server is believed. */
const STATED: ReadonlyMap<number, OwnCause> = new Map([
  [ER.WRITE_CONFLICT, 'conflict'],
  [ER.LOCK_DEADLOCK, 'conflict'],
  [ER.LOCK_WAIT_TIMEOUT, 'conflict'],
  [ER.LOCK_NOWAIT, 'conflict'],
  [ER.INFO_SCHEMA_CHANGED, 'conflict'],
  [ER.QUERY_TIMEOUT, 'limit'],
  [ER.GC_TOO_EARLY, 'limit'],
  [ER.LOCK_EXPIRE, 'limit'],
  [ER.QUERY_INTERRUPTED, 'KILL'],
  [ER.CANCELLED_DDL_JOB, 'KILL'],
]);

/** The errors with which a COMMIT reports on the transaction's data. */
const DEFERRED_CHECKS: readonly number[] = [ER.DUP_ENTRY, ER.LAZY_UNIQUENESS_CHECK_FAILURE];

/** PD also moves leaders and merges regions without a fault. */
const BALANCING: Excuse = { symptom: 'lost lock', fault: "PD's own scheduling" };

const QUOTED_CHARACTERS = 160;

/** Asks for the cause of every failed request, also of the errors that clients may get. */
export class ErrorCauses {
  private total = 0;
  private ofStatements = 0;
  private readonly own = { conflict: 0, limit: 0, KILL: 0 };
  private readonly excused = new Map<string, Excuse & { count: number; firstAtUs: number }>();
  private readonly unexplained = new Map<number, { first: FailedRequest; count: number }>();

  /** @param knowsCauses whether each failure comes with its own cause, if it has one */
  constructor(
    private readonly periods: FaultPeriods,
    private readonly knowsCauses: boolean,
  ) {}

  add(failure: FailedRequest): void {
    const { error, mayCommit, untilUs } = failure;
    const stated = quotaEnding(error, false) ? 'limit' : STATED.get(codeOf(error));
    const symptoms = symptomsOfError(error, mayCommit);
    if (stated === undefined && symptoms.length === 0 && this.isAboutStatement(failure)) {
      this.ofStatements++;
      return;
    }
    this.total++;
    const own = this.knowsCauses ? failure.ownCause : stated;
    if (own !== undefined && own !== 'region change') {
      this.own[own]++;
      return;
    }
    const excuse = this.excuseFor(failure, symptoms) ?? (own && BALANCING);
    const group = excuse
      ? cached(this.excused, `${excuse.fault} ${excuse.symptom}`, () => ({
          ...excuse,
          count: 0,
          firstAtUs: untilUs,
        }))
      : cached(this.unexplained, codeOf(error), () => ({ first: failure, count: 0 }));
    group.count++;
  }

  summary(): ErrorSummary {
    const { conflict: conflicts, limit: limits, KILL: kills } = this.own;
    const excused = [...this.excused.values()].map((group) => ({ ...group }));
    const unexplained = [...this.unexplained].map(([code, { first, count }]) => ({
      code,
      count,
      firstAtUs: first.untilUs,
      example: first.error.slice(0, QUOTED_CHARACTERS),
    }));
    const mostFirst = (a: { count: number }, b: { count: number }): number => b.count - a.count;
    return {
      total: this.total,
      conflicts,
      limits,
      kills,
      excused: excused.sort(mostFirst),
      unexplained: unexplained.sort(mostFirst),
    };
  }

  result(): CheckResult {
    return runCheck(
      defineCheck('errors.explained', (collector) => this.check(collector)),
      undefined,
    );
  }

  /** On real servers, load can be the cause. So nothing is decided, and the errors are listed. */
  private check(collector: CheckCollector): number {
    if (!this.knowsCauses) {
      const count = [...this.unexplained.values()].reduce((sum, group) => sum + group.count, 0);
      collector.note = `load can cause errors on real servers; the run had ${counted(count, 'unexplained error')}`;
      return 0;
    }
    collector.skipped['errors.explained'] += this.ofStatements;
    for (const { first } of this.unexplained.values())
      collector.add(first.untilUs, () => violationOf(first));
    return this.total;
  }

  /** The checks of the case decide whether its SQL and its data deserve such an error. */
  private isAboutStatement({ sql, error }: FailedRequest): boolean {
    if (alarmOfError(error) && !sql.startsWith('ADMIN CHECK')) return false;
    const code = codeOf(error);
    if (/^(?:COMMIT|BEGIN|ROLLBACK|)$/i.test(sql)) return DEFERRED_CHECKS.includes(code);
    return this.knowsCauses;
  }

  private excuseFor(failure: FailedRequest, symptoms: readonly Symptom[]): Excuse | undefined {
    const { node, fromUs, exposedSinceUs } = failure;
    for (const symptom of symptoms) {
      const isLoss = symptom === 'lost connection' || symptom === 'lost lock';
      const excuse = this.periods.excuseFor(symptom, node, isLoss ? exposedSinceUs : fromUs);
      if (excuse !== undefined) return excuse;
    }
    return undefined;
  }
}

function violationOf({ node, sql, connection, error, fromUs }: FailedRequest): StatedViolation {
  const request = /[a-z]+/i.exec(sql)?.[0].toUpperCase() ?? 'connecting';
  const observed = `error ${error.slice(0, QUOTED_CHARACTERS)}`;
  const failed = `${request} failed on ${node} with error ${codeOf(error)}`;
  return {
    message: say`${failed}, which no conflict, limit or fault explains${{ detail: say` (${observed})` }}`,
    variant: String(codeOf(error)),
    evidence: {
      kind: 'symptom',
      expected: 'a result, or an error that has a cause',
      observed,
      ...(node && { nodes: [node] }),
      ...(sql !== '' && { statement: { sql, connection, beganUs: fromUs } }),
    },
  };
}
