import { counted } from '../../base/counted.ts';
import type { InvolvedTransaction } from '../../rules/evidence.ts';
import { CheckGuard } from '../../rules/guard.ts';
import type { ServerEvidence } from '../../rules/server-evidence.ts';
import type { StatedViolation } from '../../rules/violation.ts';
import { type CheckCollector, defineCheck, runCheck } from '../check.ts';
import type { CheckResult, HistoryChecker } from '../checker.ts';
import { describeUnreadable } from '../guarded-checker.ts';
import type { Op } from '../history.ts';
import { TimestampReplay, type ViolationsOfKind } from './replay.ts';
import {
  AIMED_READ,
  type KeyAccess,
  type KeyModel,
  type KeyWrite,
  nameOf,
  type RowAddress,
  type TimedTransaction,
  underReadCommitted,
} from './transaction.ts';
import { originOf } from './variant.ts';

/** The data of a case whose reads identify their writes. */
export interface CaseKeys extends KeyModel {
  /** Undefined for an operation that is no transaction of the workload. */
  accessesOf(
    op: Pick<Op, 'f' | 'outcome' | 'value' | 'accesses'>,
  ): readonly KeyAccess[] | undefined;
  rowOf(write: KeyWrite): RowAddress;
  /** A query for the primary key of the row that a read has locked, if `rowOf` is another row. */
  lockedRowOf?(read: KeyAccess): { readonly table: string; readonly sql: string };
}

/** Checks the history of a run against its timestamps. Without any, it has no result. */
export class TimestampChecker implements HistoryChecker {
  readonly replay: TimestampReplay;
  /** Set on real servers: a listener, what they showed of each kind of violation, and a remark. */
  onTransaction: ((transaction: TimedTransaction) => void) | undefined = undefined;
  readonly servers = new Map<ViolationsOfKind, ServerEvidence>();
  note: (() => string) | undefined = undefined;
  readonly guard = new CheckGuard();

  constructor(readonly keys: CaseKeys) {
    this.replay = new TimestampReplay(keys);
  }

  observe(op: Op): void {
    if (!this.replay.isOff) this.guard.feed(this.take, op, describeUnreadable);
  }

  private readonly take = (op: Op): void => {
    const { replay } = this;
    const accesses = op.f === AIMED_READ ? [] : this.keys.accessesOf(op);
    if (accesses !== undefined) {
      const transaction = transactionOf(op, accesses);
      replay.add(transaction);
      this.onTransaction?.(transaction);
    }
    if (op.completeUntilUs !== undefined) replay.completeUntil(op.completeUntilUs);
  };

  /** May be called at any time: a violation is final. */
  conclude(): readonly CheckResult[] {
    if (!this.replay.hasTimestamps && this.guard.failure === undefined) return [];
    const check = defineCheck('history.timestamps', (collector) => this.report(collector));
    return [runCheck(check, undefined)];
  }

  private report(collector: CheckCollector): number {
    const { counts, found, unchecked, inexactCommits } = this.replay;
    collector.failure = this.guard.failure;
    const inexact = `${counted(inexactCommits, 'acknowledged commit')} had no exact commit_ts`;
    collector.note = [inexactCommits > 0 && inexact, this.note?.()].filter(Boolean).join('; ');
    collector.skipped['history.timestamps'] = unchecked;
    for (const [kind, one] of found)
      collector.addInOrder(one.at, this.stated(kind, one), `history.timestamps.${one.rule}`);
    return collector.adopt(counts);
  }

  private stated(kind: string, found: ViolationsOfKind): StatedViolation {
    const { message, evidence, parties, key, readTs } = found.first;
    const servers = this.servers.get(found);
    const isOfRead = found.rule === 'read' || readTs !== undefined;
    const origin = servers && isOfRead ? originOf(servers, found.first) : undefined;
    return {
      // A soak shows only the start of a long cause.
      message: origin ? [{ detail: [`${origin}: `] }, ...message] : message,
      variant: origin ? `${origin}: ${kind}` : kind,
      ops: parties.map(([{ index }]) => index),
      evidence: {
        ...evidence,
        ...(servers && { servers }),
        ...(key !== undefined && { keys: [this.keys.nameOf(key)] }),
        transactions: parties.map(
          ([party, role]): InvolvedTransaction => ({ name: nameOf(party), role, op: party.index }),
        ),
      },
    };
  }
}

function transactionOf(op: Op, accesses: readonly KeyAccess[]): TimedTransaction {
  const { index, process, f, outcome, txn, styles, reads, readTs } = op;
  return {
    index,
    process,
    f,
    outcome,
    invokedAt: op.invokedAtUs,
    completedAt: op.completedAtUs,
    startTs: readTs === undefined ? txn && BigInt(txn.startTs) : BigInt(readTs),
    commitTs: txn?.commitTs === undefined ? undefined : BigInt(txn.commitTs),
    maxCommitTs: txn?.maxCommitTs === undefined ? undefined : BigInt(txn.maxCommitTs),
    isOptimistic: txn?.isOptimistic === true,
    styles,
    reads,
    isHistorical: readTs !== undefined,
    accesses: styles?.includes('read-committed') ? accesses.map(underReadCommitted) : accesses,
  };
}
