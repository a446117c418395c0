import { cached } from '../../base/cached.ts';
import { counted } from '../../base/counted.ts';
import { CheckGuard, guardMethods } from '../../rules/guard.ts';
import { type CheckCollector, defineCheck, runCheck } from '../check.ts';
import type { CheckResult } from '../checker.ts';
import {
  type Deviation,
  deviationOfError,
  deviationOfResult,
  isDeclared,
  type JudgedServer,
} from './deviation.ts';
import { errorKindOf, NEED_DECLARATION, REJECTIONS } from './error-kinds.ts';
import type { SentTransaction, StatementRecord } from './record.ts';
import { excerptOf, type ImpossibleResponse, variantOf, violationOfResponse } from './violation.ts';

const RULE = 'statements.responses';

/**
 * - `possible`: a declared result or error, or one that the case's own checks judge.
 * - `needs a cause`: an error of a conflict, a limit, load or a fault, or an unfamiliar one.
 * - `impossible`: a violation, unless a lost lock turns out to explain it.
 */
export type StatementVerdict = 'possible' | 'needs a cause' | 'impossible';

/** What happened around a statement. */
export interface RunConditions {
  /** `not yet known`: PD has yet to show the regions of that time. `unknown`: it never will. */
  couldLoseLock(record: StatementRecord): 'yes' | 'no' | 'not yet known' | 'unknown';
  readonly schemaChangesSince?: ((fromUs: number) => readonly string[]) | undefined;
}

/** Gives each statement of a run its verdict. */
export class StatementJudge {
  static {
    guardMethods(StatementJudge, ({ guard }, error) => guard.caught(error), ['judge']);
  }

  private readonly guard = new CheckGuard();
  private judged = 0;
  private skipped = 0;
  /** The first of each variant. It is described later, when its transaction has ended. */
  private readonly impossible = new Map<string, ImpossibleResponse>();
  private needLostLock: ImpossibleResponse[] = [];
  private readonly mustFail = new WeakMap<SentTransaction, ImpossibleResponse>();
  private undecided: string | undefined = undefined;

  constructor(private readonly conditions: RunConditions) {}

  /** Undefined if the judge itself fails. */
  judge(record: StatementRecord, server: JudgedServer): StatementVerdict | undefined {
    const { sql, possible, result, failure } = record;
    if (possible !== undefined) this.judged++;
    if (failure === undefined) {
      if (sql === 'COMMIT') this.committed(record);
      const deviation = possible && result && deviationOfResult(sql, possible, result);
      return deviation ? this.deviates(record, deviation) : 'possible';
    }
    const { error, sqlState } = failure;
    const kind = errorKindOf(error, sqlState);
    if (possible === undefined)
      return kind !== 'denied' && REJECTIONS.includes(kind) ? 'possible' : 'needs a cause';
    if (isDeclared(possible, error))
      return NEED_DECLARATION.includes(kind) ? 'possible' : 'needs a cause';
    const deviation = deviationOfError(sql, possible, { error, kind }, server);
    return deviation ? this.deviates(record, deviation) : 'needs a cause';
  }

  /** Undefined if no statement had a declaration. A violation is final. */
  result(): CheckResult | undefined {
    if (this.judged === 0 && this.guard.failure === undefined) return undefined;
    this.guard.run(() => this.settleLostLocks());
    return runCheck(
      defineCheck(RULE, (collector) => this.check(collector)),
      undefined,
    );
  }

  private check(collector: CheckCollector): number {
    collector.failure = this.guard.failure;
    for (const response of this.impossible.values())
      collector.add(response.record.untilUs, violationOfResponse(response));
    const skipped = this.skipped + this.needLostLock.length;
    collector.skipped[RULE] = skipped;
    if (skipped > 0) collector.note = `only a lost lock explains ${counted(skipped, 'response')}`;
    if (this.undecided !== undefined) collector.inconclusive(this.undecided);
    return this.judged - skipped;
  }

  private deviates(record: StatementRecord, deviation: Deviation): StatementVerdict {
    const schemaChanges = this.conditions.schemaChangesSince?.(record.exposedSinceUs) ?? [];
    const response = { record, deviation, schemaChanges };
    if (deviation.unless === 'lock was lost') {
      this.needLostLock.push(response);
      this.settleLostLocks();
    } else if (deviation.unless && record.transaction && !record.transaction.isAutocommit) {
      this.mustFail.set(record.transaction, response);
      this.skipped++;
    } else this.report(response);
    return 'impossible';
  }

  private committed({ transaction }: StatementRecord): void {
    const response = transaction && this.mustFail.get(transaction);
    if (response === undefined) return;
    this.skipped--;
    this.report(response);
  }

  private settleLostLocks(): void {
    this.needLostLock = this.needLostLock.filter((response) => {
      const { record, deviation } = response;
      const couldLose = this.conditions.couldLoseLock(record);
      if (couldLose === 'not yet known') return true;
      if (couldLose === 'no') this.report(response);
      else this.skipped++;
      if (couldLose === 'unknown')
        this.undecided ??=
          `${excerptOf(record.sql)} ${deviation.observed}, which is right only if a region ` +
          'change lost a lock: to observe the regions, use a servers file with pd-api';
      return false;
    });
  }

  private report(response: ImpossibleResponse): void {
    cached(this.impossible, variantOf(response), () => response);
  }
}
