import { type Check, type Findings, runCheck } from './check.ts';
import type { CheckResult, HistoryChecker } from './checker.ts';
import type { Op } from './history.ts';
import { isForbiddenBy, type ModelName } from './isolation/models.ts';
import { LEDGER_F } from './ledger/ledger-ops.ts';
import { PROGRESS_CHECK } from './progress.ts';
import type { Anomaly } from './recorded/anomaly.ts';
import { OpFeed, type RecordedChecker } from './recorded/checker.ts';
import { Scalars } from './recorded/scalars.ts';
import { type HistoryHints, WORKLOADS, type WorkloadName } from './workloads.ts';

/** The end of a cause, which says how often each anomaly was seen. */
export const ANOMALY_COUNTS = / \((?:[\w-]+ × \d+(?:, )?)+\)$/;

/** The operation by which a case makes its tables, and says whose SQL the servers speak. */
export const SETUP = 'setup';

export interface SetupValue {
  readonly dialect: 'tidb' | 'mysql';
}

/**
 * Promises of each isolation level. TiDB takes its timestamps from one place, so that its snapshots
 * are never older than the latest commit; others may answer from a replica that lags.
 */
const PROMISES: Readonly<Record<SetupValue['dialect'], Readonly<Record<string, ModelName>>>> = {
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
 * Judges a run of a case by the same judge that `wavetank check` has for its histories, and by
 * whether each client got on once all was healed.
 */
export class WorkloadChecker implements HistoryChecker {
  private readonly name: string;
  private readonly judge: RecordedChecker;
  private readonly feed: OpFeed;
  private readonly progress: Op[] = [];
  private dialect: SetupValue['dialect'] = 'tidb';
  private latestError = '';
  /** Why the history cannot be judged; empty if it can. */
  private unreadable = '';

  constructor(
    name: string,
    /** The workload that its histories are judged as. */
    readonly workload: WorkloadName,
    private readonly isolation: string,
    readonly hints: HistoryHints = {},
  ) {
    const scalars = new Scalars();
    this.name = `${name}.${CHECKED[workload] ?? workload}`;
    this.judge = WORKLOADS[workload](scalars, hints);
    this.feed = new OpFeed(this.judge, scalars);
  }

  /** The promise of the isolation level; known once the `setup` of the run was observed. */
  get model(): ModelName {
    return PROMISES[this.dialect][this.isolation] ?? 'strict-serializable';
  }

  observe(op: Op): void {
    if (op.outcome !== 'ok') this.latestError = op.error ?? '';
    if (op.f === SETUP) this.dialect = (op.value as SetupValue).dialect;
    else if (op.f === LEDGER_F.progress) this.progress.push(op);
    else if (this.unreadable === '') {
      try {
        this.feed.observe(op);
      } catch (error) {
        this.unreadable = `operation ${op.index}: ${String(error)}`;
      }
    }
  }

  conclude(): readonly CheckResult[] {
    const { name } = this;
    const history: Check<undefined> = {
      name,
      rule: SHARED_RULES[name.slice(name.indexOf('.') + 1)] ?? '',
      unit: 'operation',
      run: (findings) => this.checkHistory(findings),
    };
    return [runCheck(history, undefined), runCheck(PROGRESS_CHECK, { progress: this.progress })];
  }

  private checkHistory(findings: Findings): number {
    if (this.unreadable !== '') {
      findings.inconclusive(this.unreadable);
      return 0;
    }
    const { anomalies, problem, succeeded } = this.judge.conclude(true);
    const forbidden = anomalies.filter((anomaly) => isForbiddenBy(this.model, anomaly.name));
    const [worst] = forbidden;
    if (worst !== undefined) {
      const names = forbidden.map((anomaly) => `${anomaly.name} × ${anomaly.count}`);
      const ops = worst.witnesses.map(({ position }) => position);
      findings.add(this.seenAtUs(worst), `${told(worst)} (${names.join(', ')})`, ops);
    } else if (problem !== '') findings.inconclusive(this.why(problem));
    return succeeded;
  }

  /** Operations mostly prove nothing because they failed. */
  private why(problem: string): string {
    const { latestError } = this;
    return latestError === '' ? problem : `${problem}; the latest error was: ${latestError}`;
  }

  /** End of the last operation that shows an anomaly; infinite if none has a known end. */
  private seenAtUs({ name, witnesses }: Anomaly): number {
    const { position, completedAt, length } = this.judge.operations;
    // The others were open beside the first: it fits nowhere, however they end.
    const needed = name === 'not-linearizable' ? witnesses.slice(0, 1) : witnesses;
    const shown = new Set(needed.map((witness) => witness.position));
    let atUs = Number.NEGATIVE_INFINITY;
    for (let i = 0; i < length; i++) {
      const endUs = completedAt.at(i);
      if (shown.has(position.at(i)) && Number.isFinite(endUs)) atUs = Math.max(atUs, endUs);
    }
    return Math.abs(atUs);
  }
}

/** Rules of the checks that several cases share, by the last part of their names. */
export const SHARED_RULES: Readonly<Record<string, string>> = {
  isolation: 'the transactions show no anomaly that their isolation level forbids',
  balances: 'every read of all accounts sums to the same total',
  linearizable: 'all operations on a key fit one order that agrees with real time',
  'one-order': 'all readers see the writes in the same order',
  'never-back': 'a read never returns an older value than an earlier read did',
  'in-order': 'a client that sees a write also sees all earlier writes',
};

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

/**
 * One sentence, with the operations of a cycle by their numbers. The most frequent cycle is a torn
 * read: of two transactions one read a write of the other and missed another.
 */
function told({ text, reasons, witnesses }: Anomaly): string {
  if (reasons.length === 0) return text;
  const numberOf = (_: string, i: string): string =>
    `operation ${witnesses[Number(i) - 1]?.position}`;
  const steps = reasons.map((reason) => reason.text.replace(/\bT(\d+)\b/g, numberOf)).join('; ');
  const missed = reasons.findIndex(({ kind }) => kind === 'rw');
  const saw = reasons.findIndex(({ kind }) => kind === 'wr');
  if (reasons.length !== 2 || missed < 0 || saw < 0) return `${text}: ${steps}`;
  const [reader, writer] = [missed, saw].map((i) => witnesses[i]?.position);
  return `operation ${reader} saw only a part of operation ${writer}: ${steps}`;
}
