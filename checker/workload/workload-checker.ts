import { counted } from '../../base/counted.ts';
import { isRuleId, type RuleId } from '../../rules/catalogue/index.ts';
import { type Message, say } from '../../rules/message.ts';
import type { StatedViolation } from '../../rules/violation.ts';
import { type CheckCollector, defineCheck, runCheck } from '../check.ts';
import type { CheckResult, HistoryChecker } from '../checker.ts';
import { symptom } from '../evidence-parts.ts';
import type { Op } from '../history.ts';
import type { HistoryCut } from '../invocations.ts';
import { isForbiddenBy, type ModelName } from '../isolation/models.ts';
import { LEDGER_F } from '../ledger/ledger-ops.ts';
import { MISSING_OPERATIONS, mayBeMissingWrite, seenAtUs } from '../missing-writes.ts';
import { PROGRESS_CHECK } from '../progress.ts';
import type { HistoryAnomaly } from '../recorded/anomaly.ts';
import { OpFeed, type RecordedChecker } from '../recorded/checker.ts';
import { Scalars } from '../recorded/scalars.ts';
import { AIMED_READ } from '../timestamps/transaction.ts';
import { BankLosses } from './bank-losses.ts';
import { type HistoryHints, WORKLOADS, type WorkloadName } from './workloads.ts';

/** The operation that creates the tables of a case and records the SQL dialect. */
export const SETUP = 'setup';

export interface SetupValue {
  readonly dialect: 'tidb' | 'mysql';
}

/**
 * The guarantee of each isolation level. TiDB has a single timestamp oracle, so a snapshot is never
 * older than the latest commit; other databases may read from a lagging replica.
 */
const GUARANTEES: Readonly<Record<SetupValue['dialect'], Readonly<Record<string, ModelName>>>> = {
  tidb: {
    'read-uncommitted': 'strong-read-uncommitted',
    'read-committed': 'strong-read-committed',
    'repeatable-read': 'strong-snapshot-isolation',
    serializable: 'strict-serializable',
  },
  mysql: {
    'read-uncommitted': 'read-uncommitted',
    'read-committed': 'read-committed',
    'repeatable-read': 'snapshot-isolation',
    serializable: 'serializable',
  },
};

/**
 * Checks a run with the checker that `wavetank check` uses for its workload, and checks that every
 * client made progress after the faults were healed.
 */
export class WorkloadChecker implements HistoryChecker {
  private readonly name: string;
  private readonly rule: RuleId;
  private readonly checker: RecordedChecker;
  private readonly feed: OpFeed;
  private readonly losses: BankLosses | undefined;
  private readonly progress: Op[] = [];
  private dialect: SetupValue['dialect'] = 'tidb';
  private latestError = '';
  private completeUntilUs = Number.POSITIVE_INFINITY;
  private provisional: CheckResult | undefined = undefined;

  constructor(
    name: string,
    /** The workload whose checker applies. */
    readonly workload: WorkloadName,
    private readonly isolation: string,
    readonly hints: HistoryHints = {},
  ) {
    const scalars = new Scalars();
    const checked = CHECKED[workload] ?? workload;
    const shared = `case.${checked}`;
    this.name = `${name}.${checked}`;
    this.rule = isRuleId(shared) ? shared : 'case.own-rule';
    this.checker = WORKLOADS[workload](scalars, { initialValue: { value: null }, ...hints });
    this.feed = new OpFeed(this.checker, scalars);
    const { total } = hints;
    this.losses = workload === 'bank' && total !== undefined ? new BankLosses(total) : undefined;
  }

  /** The guarantee of the isolation level; known once the `setup` operation was observed. */
  get model(): ModelName {
    return GUARANTEES[this.dialect][this.isolation] ?? 'strict-serializable';
  }

  observe(op: Op): void {
    if (op.f === AIMED_READ) return;
    if (op.outcome !== 'ok') this.latestError = op.error ?? '';
    if (op.f === SETUP) this.dialect = (op.value as SetupValue).dialect;
    else if (op.f === LEDGER_F.progress) this.progress.push(op);
    else {
      this.feed.observe(op);
      this.losses?.observe(op);
    }
  }

  /** Only a read of the bank is wrong on its own. */
  get needsWholeHistory(): boolean {
    return this.workload !== 'bank';
  }

  soFar(): readonly CheckResult[] {
    if (this.needsWholeHistory) return [];
    // Where the money went is traced only at the end, when no transfer is in flight.
    if (this.provisional?.verdict !== 'invalid') this.provisional = this.result(false);
    return [this.provisional];
  }

  conclude(cut?: HistoryCut): readonly CheckResult[] {
    if (cut !== undefined) this.completeUntilUs = cut.completeUntilUs;
    return [this.result(true), runCheck(PROGRESS_CHECK, { progress: this.progress })];
  }

  /** @param isComplete false while operations are in flight, which the history still lacks */
  private result(isComplete: boolean): CheckResult {
    const run = (collector: CheckCollector): number => this.checkHistory(collector, isComplete);
    return runCheck(defineCheck(this.rule, run, this.name), undefined);
  }

  private checkHistory(collector: CheckCollector, isComplete: boolean): number {
    const { anomalies, problem, succeeded } = this.checker.conclude(isComplete);
    const forbidden = anomalies.filter((anomaly) => isForbiddenBy(this.model, anomaly.name));
    const names = forbidden.map(
      ({ name, count }) => `${name}: ${counted(count, 'anomaly')} of this type`,
    );
    const { operations } = this.checker;
    for (const anomaly of forbidden) {
      if (mayBeMissingWrite(anomaly, this.workload, operations, this.completeUntilUs)) {
        collector.inconclusive(`${MISSING_OPERATIONS}: ${anomaly.text}`);
        continue;
      }
      const traced =
        isComplete && anomaly.name === 'wrong-total' ? this.losses?.explain() : undefined;
      const stated = traced ?? violationOf(anomaly, this.model);
      const message = say`${stated.message}${{ detail: say` (${names.join('; ')})` }}`;
      // If the money is all there in the end, only the read was wrong.
      const isOnlyRead = anomaly.name === 'wrong-total' && isComplete && this.losses?.isRightAgain;
      collector.addInOrder(seenAtUs(anomaly, operations), {
        ...stated,
        message,
        variant: anomaly.name,
        ...(isOnlyRead && { harm: 'wrong answer' }),
      });
    }
    if (problem !== undefined) collector.inconclusive(this.withLatestError(problem));
    return succeeded;
  }

  /** A history is usually inconclusive because its operations failed. */
  private withLatestError(problem: string): string {
    const { latestError } = this;
    return latestError === '' ? problem : `${problem}; the latest error was: ${latestError}`;
  }
}

/** Names of the checks of cases. */
const CHECKED: Readonly<Partial<Record<WorkloadName, string>>> = {
  'list-append': 'isolation',
  'rw-register': 'isolation',
  'cas-register': 'linearizable',
  bank: 'balances',
  'long-fork': 'one-order',
  monotonic: 'never-back',
  sequential: 'in-order',
  kv: 'linearizable',
};

function violationOf(anomaly: HistoryAnomaly, model: ModelName): StatedViolation {
  const { name, witnesses, reasons, keys, values } = anomaly;
  const [expected, observed] = values ?? [
    `no anomaly that ${model} forbids`,
    `the anomaly ${name}`,
  ];
  const transactions = witnesses.map(({ position, text }) => ({
    name: `operation ${position}`,
    role: `performed ${text}`,
    op: position,
  }));
  return {
    message: messageOf(anomaly),
    ops: witnesses.map(({ position }) => position),
    evidence: {
      ...symptom(expected, observed),
      keys: keys ?? [...new Set(reasons.flatMap(({ key }) => key ?? []))],
      transactions,
    },
  };
}

/**
 * Describes an anomaly in one sentence. The most common cycle is a fractured read: one transaction
 * saw one write of another and missed a second.
 */
function messageOf({ text, reasons, witnesses }: HistoryAnomaly): Message {
  if (reasons.length === 0) return [text];
  const nameOf = (at: number): string => `operation ${witnesses[at % witnesses.length]?.position}`;
  const steps = reasons.map(({ describe }, at) => describe(nameOf(at), nameOf(at + 1))).join('; ');
  const missed = reasons.findIndex(({ kind }) => kind === 'rw');
  const saw = reasons.findIndex(({ kind }) => kind === 'wr');
  if (reasons.length !== 2 || missed < 0 || saw < 0) return say`${text}: ${steps}`;
  const [reader, writer] = [nameOf(missed), nameOf(saw)];
  return say`${reader} saw only part of ${writer}: ${steps}`;
}
