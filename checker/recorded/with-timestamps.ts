import { counted } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import { render } from '../../rules/render.ts';
import type { KeyedWorkload, ReadModes } from '../timestamps/accesses.ts';
import { TimestampReplay } from '../timestamps/replay.ts';
import { isWrite, type KeyAccess, type TimedTransaction } from '../timestamps/transaction.ts';
import type { Analysis, HistoryAnomaly } from './anomaly.ts';
import type { RecordedChecker } from './checker.ts';
import type { OperationEvent } from './event-reader.ts';
import { FAIL, OK, type Operations } from './operations.ts';
import { NIL } from './scalars.ts';
import { TxnInfoReader } from './txn-info.ts';

/** A history does not say which reads took locks. A transaction with locks has a commit_ts. */
const UNLOCKED: ReadModes = { readOnly: 'snapshot', beforeWrite: 'either', inUpdate: 'either' };
const MAYBE_LOCKED: ReadModes = { ...UNLOCKED, readOnly: 'either' };

const UNIDENTIFIED = 'the reads of this workload do not identify their writes';

interface Invocation {
  readonly f: string;
  readonly value: unknown;
}

/** Adds the check of `:txn-info`, which PingCAP's Jepsen tests record, to that of a workload. */
export class WithTimestamps implements RecordedChecker {
  readonly operations: Operations;
  readonly names: readonly string[] | undefined;
  private readonly replay: TimestampReplay | undefined;
  private readonly infos = new TxnInfoReader();
  /** In order of invocation. */
  private readonly pending = new Map<number, Invocation>();
  private hasTxnInfo = false;
  private latestSuccessAt = 0;
  /** Why the timestamps cannot be checked, if they cannot. */
  private obstacle: string | undefined = undefined;

  constructor(
    private readonly checker: RecordedChecker,
    private readonly workload: KeyedWorkload | undefined,
  ) {
    this.operations = checker.operations;
    this.names = checker.names;
    this.replay = workload && new TimestampReplay({ ...workload, nameOf: (key) => `key ${key}` });
    if (workload === undefined) this.obstacle = UNIDENTIFIED;
  }

  begin(operation: number, event: OperationEvent): void {
    this.checker.begin(operation, event);
    const { tape, f, value, key } = event;
    if (key !== NIL) this.obstacle ??= 'the operations have a :key';
    if (this.obstacle !== undefined) return;
    this.pending.set(operation, { f: tape.scalars.textOf(f), value: tape.plainAt(value) });
  }

  end(operation: number, outcome: number, event: OperationEvent): void {
    this.checker.end(operation, outcome, event);
    this.hasTxnInfo ||= event.txnInfo >= 0;
    if (this.replay?.isOff) this.obstacle ??= 'the first operations have none';
    if (this.obstacle !== undefined) return;
    const ending = outcome === FAIL ? 'fail' : 'info';
    this.add(operation, outcome === OK ? 'ok' : ending, event);
    const [oldest] = this.pending.keys();
    this.replay?.completeUntil(this.operations.invokedAt.at(oldest ?? operation));
  }

  conclude(hasStart: boolean): Analysis {
    const analysis = this.checker.conclude(hasStart);
    const { replay } = this;
    if (!this.hasTxnInfo) return analysis;
    if (!hasStart) this.obstacle ??= 'the start is missing';
    for (const operation of this.pending.keys()) this.add(operation, 'info');
    if (this.obstacle !== undefined || replay === undefined)
      return { ...analysis, notes: [...analysis.notes, `ignored :txn-info: ${this.obstacle}`] };
    replay.completeUntil(Number.POSITIVE_INFINITY);
    const anomalies = [...analysis.anomalies, ...anomaliesOf(replay)];
    const reads = counted(replay.counts.examined['history.timestamps.read'], 'read');
    const rest = `; ${counted(replay.unchecked, 'operation')} had no usable timestamps`;
    const note = `compared ${reads} with :txn-info${replay.unchecked > 0 ? rest : ''}`;
    return { ...analysis, anomalies, notes: [...analysis.notes, note] };
  }

  private add(operation: number, outcome: TimedTransaction['outcome'], end?: OperationEvent): void {
    const { operations } = this;
    const { f, value } = this.pending.get(operation) as Invocation;
    this.pending.delete(operation);
    const process = operations.process.at(operation);
    const info = end && this.infos.read(process, end);
    const modes = info?.mayLock ? MAYBE_LOCKED : UNLOCKED;
    const result = outcome === 'ok' ? end?.tape.plainAt(end.value) : undefined;
    let accesses = result === undefined ? [] : this.accessesOf(f, result, modes);
    // An increment in place returns nothing.
    if (accesses.length === 0) accesses = this.accessesOf(f, value, modes).filter(isWrite);
    const isOwn = outcome === 'ok' && info && this.infos.isOwn(info, accesses.some(isWrite));
    const commitTs = isOwn && (info.mayLock || accesses.some(isWrite)) ? info.commitTs : undefined;
    if (outcome === 'ok') this.latestSuccessAt = operations.completedAt.at(operation);
    this.replay?.add({
      index: operations.position.at(operation),
      process,
      f,
      outcome,
      invokedAt: operations.invokedAt.at(operation),
      // Only a success has a time. The others need one only to keep their place in the order.
      completedAt: this.latestSuccessAt,
      startTs: isOwn ? info.startTs : undefined,
      commitTs: info?.isBound ? undefined : commitTs,
      maxCommitTs: info?.isBound ? commitTs : undefined,
      isOptimistic: false,
      accesses,
    });
  }

  /** The checker of the workload accepts more forms of values than TiDB's tests write. */
  private accessesOf(f: string, value: unknown, modes: ReadModes): KeyAccess[] {
    try {
      const accesses = this.workload?.accessesOf(f, value, modes);
      if (accesses?.every((access) => this.isWellFormed(access))) return accesses;
    } catch (error) {
      if (!(error instanceof TypeError)) throw error;
    }
    this.obstacle ??= UNIDENTIFIED;
    return [];
  }

  private isWellFormed({ kind, key, value }: KeyAccess): boolean {
    if (!isScalar(key)) return false;
    if (kind === 'write' || this.workload?.holds === 'register') return isScalar(value);
    return Array.isArray(value) && value.every(isScalar);
  }
}

function isScalar(value: unknown): boolean {
  return typeof value !== 'object' || value === null;
}

export function anomaliesOf({ found }: TimestampReplay): HistoryAnomaly[] {
  const byRule = [...groupBy([...found.values()], ({ rule }) => rule).values()].map((kinds) => ({
    ...kinds[0],
    count: kinds.reduce((sum, { count }) => sum + count, 0),
  }));
  return byRule.map(({ rule, first, count }) => ({
    name: `timestamp-${rule}`,
    count,
    text: render(first.message),
    values: [first.evidence.expected, first.evidence.observed],
    reasons: [],
    witnesses: first.parties.map(([{ index, process }, text]) => ({
      position: index,
      process,
      text,
    })),
  }));
}
