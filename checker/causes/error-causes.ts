import { cached } from '../../base/cached.ts';
import { counted } from '../../base/counted.ts';
import { ER } from '../../base/error-codes.ts';
import type {
  FailedAttempt,
  FailedRequest,
  OwnCause,
} from '../../cluster/shared/failed-request.ts';
import { CheckGuard, guardMethods } from '../../rules/guard.ts';
import { say } from '../../rules/message.ts';
import type { StatedViolation } from '../../rules/violation.ts';
import { type CheckCollector, defineCheck, runCheck } from '../check.ts';
import type { CheckResult } from '../checker.ts';
import type { ExecutionRecord } from '../contract/execution.ts';
import { codeOf } from '../errors/errors.ts';
import { type Symptom, symptomsOfError } from '../errors/symptoms.ts';
import { type ErrorKind, errorKindOf } from '../statements/error-kinds.ts';
import { verbOf } from '../statements/record.ts';
import type { ErrorSummary } from './error-summary.ts';
import type { Excuse, FaultPeriods } from './fault-periods.ts';

type StatedCause = Extract<OwnCause, 'conflict' | 'limit' | 'KILL'>;

/** The cause that an error states. The simulation verifies it; a real server is believed. */
const STATED: Readonly<Partial<Record<ErrorKind, StatedCause>>> = {
  'lock conflict': 'conflict',
  'schema conflict': 'conflict',
  'memory limit': 'limit',
  'time limit': 'limit',
  kill: 'KILL',
};

/** The errors with which a COMMIT reports on the transaction's data. */
const DEFERRED_CHECKS: readonly number[] = [ER.DUP_ENTRY, ER.LAZY_UNIQUENESS_CHECK_FAILURE];

/** PD also moves leaders and merges regions without a fault. */
const BALANCING = "PD's own scheduling";

/** Far more errors than occur between that of a statement and the end of its examination. */
const RECENT = 2000;

const QUOTED_CHARACTERS = 160;

/** Asks for the cause of every failed request, also of the errors that clients may get. */
export class ErrorCauses {
  static {
    guardMethods(ErrorCauses, ({ guard }, error) => guard.caught(error), ['add', 'explainedBy']);
  }

  private readonly guard = new CheckGuard();
  private total = 0;
  private ofStatements = 0;
  private readonly own = { conflict: 0, limit: 0, KILL: 0 };
  private readonly excused = new Map<string, Excuse & { count: number; firstAtUs: number }>();
  private readonly unexplained = new Map<number, { first: FailedRequest; count: number }>();
  private readonly recent: { failure: FailedRequest; excuse: Excuse }[] = [];
  private recentUnexplained: FailedRequest[] = [];
  private ofFindings = 0;

  /** @param knowsCauses whether each failure comes with its own cause, if it has one */
  constructor(
    private readonly periods: FaultPeriods,
    readonly knowsCauses: boolean,
  ) {}

  add(failure: FailedRequest): void {
    const { error, mayCommit } = failure;
    const kind = errorKindOf(error);
    const stated = STATED[kind];
    const symptoms = symptomsOfError(error, mayCommit);
    if (stated === undefined && symptoms.length === 0 && this.isAboutStatement(failure, kind)) {
      this.ofStatements++;
      return;
    }
    this.total++;
    const cause = this.knowsCauses
      ? this.trueCause(failure, symptoms)
      : (stated ?? this.byTime(failure, symptoms));
    if (typeof cause === 'string') this.own[cause]++;
    else this.count(failure, cause);
  }

  /**
   * The fault that explains a symptom since that time. A simulated error has been judged by its
   * cause. A wait is no error, so the faults of its time explain it, as on real servers.
   *
   * @param client absent: it may be any
   */
  excuseFor(
    symptom: Symptom,
    fromUs: number,
    client?: Pick<FailedRequest, 'node' | 'connection'>,
  ): Excuse | undefined {
    // After a failure of this check, the error may be missing from the recent ones.
    if (!this.knowsCauses || symptom === 'long wait' || this.guard.failure !== undefined)
      return this.periods.excuseFor(symptom, client?.node, fromUs);
    const found = this.recent.findLast(
      ({ failure }) =>
        failure.untilUs >= fromUs &&
        (client === undefined || client.connection === failure.connection) &&
        symptomsOfError(failure.error, failure.mayCommit).includes(symptom),
    );
    return found && { symptom, fault: found.excuse.fault };
  }

  private count(failure: FailedRequest, excuse: Excuse | undefined): void {
    const { error, untilUs } = failure;
    if (excuse && this.recent.push({ failure, excuse }) > 2 * RECENT) this.recent.splice(0, RECENT);
    if (!excuse && this.recentUnexplained.push(failure) > 2 * RECENT)
      this.recentUnexplained.splice(0, RECENT);
    const group = excuse
      ? cached(this.excused, `${excuse.fault} ${excuse.symptom}`, () => ({
          ...excuse,
          count: 0,
          firstAtUs: untilUs,
        }))
      : cached(this.unexplained, codeOf(error), () => ({ first: failure, count: 0 }));
    group.count++;
  }

  /** Takes back the errors of an execution that has a finding, or whose client has disconnected. */
  explainedBy(record: ExecutionRecord, fromUs: number, untilUs: number): void {
    const { ending, session, event, crash } = record;
    const isLost = ending === 'disconnected' || ending === 'hung' || session === 'closed';
    const losesConnection = isLost || event === 'disconnect' || crash !== undefined;
    const isOwn = (failure: FailedRequest): boolean =>
      failure.untilUs >= fromUs &&
      failure.fromUs <= untilUs &&
      (failure.error === record.error ||
        (losesConnection && symptomsOfError(failure.error).includes('lost connection')));
    const own = this.recentUnexplained.filter(isOwn);
    this.recentUnexplained = this.recentUnexplained.filter((failure) => !own.includes(failure));
    this.ofFindings += own.length;
    for (const failure of own) {
      const code = codeOf(failure.error);
      const group = this.unexplained.get(code);
      if (group === undefined || --group.count === 0) this.unexplained.delete(code);
      else if (group.first === failure)
        group.first = this.recentUnexplained.find(({ error }) => codeOf(error) === code) ?? failure;
    }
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
      ...(this.ofFindings > 0 && { ofFindings: this.ofFindings }),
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
    collector.failure = this.guard.failure;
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

  /** The simulation reports every failure, also one that a declaration or an oracle judges. */
  private isAboutStatement({ sql, error }: FailedRequest, kind: ErrorKind): boolean {
    if (!this.knowsCauses || (kind === 'alarm' && !sql.startsWith('ADMIN CHECK'))) return false;
    const isControl = ['commit', 'begin', 'rollback', ''].includes(sql.toLowerCase());
    return !isControl || DEFERRED_CHECKS.includes(codeOf(error));
  }

  /**
   * The cause of the latest attempt that had one. The attempts after it have only looked for the
   * new leader, with the rest of the budget.
   */
  private trueCause(
    failure: FailedRequest,
    symptoms: readonly Symptom[],
  ): StatedCause | Excuse | undefined {
    const { attempts = [failure] } = failure;
    const isUndetermined = failure.attempts && symptoms.includes('undetermined commit');
    const symptom = isUndetermined ? 'undetermined commit' : (symptoms[0] ?? 'storage error');
    const causes = attempts.flatMap(({ cause }) => {
      // These are facts. The time only suggests which fault to list them under.
      if (cause === 'expired lock') return this.byTime(failure, symptoms) ?? 'limit';
      if (cause === 'region change')
        return this.byTime(failure, symptoms) ?? { symptom, fault: BALANCING };
      if (typeof cause !== 'object') return cause ?? [];
      const fault = this.periods.faultBehind(cause);
      return fault === undefined ? [] : { symptom, fault };
    });
    return causes.at(-1);
  }

  private byTime(failure: FailedRequest, symptoms: readonly Symptom[]): Excuse | undefined {
    const { node, fromUs, exposedSinceUs } = failure;
    for (const symptom of symptoms) {
      const isLoss = symptom === 'lost connection' || symptom === 'lost lock';
      const excuse = this.periods.excuseFor(symptom, node, isLoss ? exposedSinceUs : fromUs);
      if (excuse !== undefined) return excuse;
    }
    return undefined;
  }
}

function violationOf({
  node,
  sql,
  connection,
  error,
  fromUs,
  attempts,
}: FailedRequest): StatedViolation {
  const observed = `error ${error.slice(0, QUOTED_CHARACTERS)}${attempts ? describe(attempts) : ''}`;
  const failed = `${verbOf(sql)} failed on ${node} with error ${codeOf(error)}`;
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

function describe(attempts: readonly FailedAttempt[]): string {
  const failures = new Set(attempts.map(({ failure }) => failure));
  return `, after ${counted(attempts.length, 'failed attempt')}: ${[...failures].join(', ')}`;
}
