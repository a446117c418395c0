import { isTimestamp, NEVER } from '../timestamps/transaction.ts';
import type { OperationEvent } from './event-reader.ts';
import type { Tape } from './tape.ts';

interface RecordedInfo {
  readonly startTs: bigint;
  readonly commitTs: bigint | undefined;
  /** Whether that is only an upper bound. */
  readonly isBound: boolean;
  /** Whether it may have read above its start_ts. */
  readonly mayLock: boolean;
}

/**
 * Reads Jepsen's `:txn-info`, a copy of `@@tidb_last_txn_info` or `@@tidb_last_query_info`. After
 * a transaction without writes, the former still describes an earlier one of its connection.
 */
export class TxnInfoReader {
  /** The start_ts of the latest commit of each process. */
  private readonly latest = new Map<number, bigint>();
  private firstWriteTs = NEVER;

  /** Undefined if there is none, or if it repeats an earlier one. */
  read(process: number, { tape, txnInfo }: OperationEvent): RecordedInfo | undefined {
    const startTs = timestampIn(tape, txnInfo, 'start_ts');
    if (startTs === undefined || !tape.isNil(tape.memberOf(txnInfo, 'error'))) return undefined;
    const commitTs = timestampIn(tape, txnInfo, 'commit_ts');
    if (this.latest.get(process) === startTs) return undefined;
    if (commitTs !== undefined) this.latest.set(process, startTs);
    // A 1PC whose response was lost may have committed below the commit_ts of its retry.
    const field = (name: string): unknown => tape.plainAt(tape.memberOf(txnInfo, name));
    const hasFallenBack = field('one_pc_fallback') || field('async_commit_fallback');
    const isBound = field('txn_commit_mode') === '2pc' && Boolean(hasFallenBack);
    const lastTs = commitTs ?? timestampIn(tape, txnInfo, 'for_update_ts') ?? startTs;
    return { startTs, commitTs, isBound, mayLock: lastTs > startTs };
  }

  /** False for a commit that may be of the test's setup. */
  isOwn({ startTs, commitTs }: RecordedInfo, writes: boolean): boolean {
    if (writes && startTs < this.firstWriteTs) this.firstWriteTs = startTs;
    return commitTs === undefined || startTs >= this.firstWriteTs;
  }
}

function timestampIn(tape: Tape, map: number, name: string): bigint | undefined {
  const digits = String(tape.plainAt(tape.memberOf(map, name)));
  return isTimestamp(digits) ? BigInt(digits) : undefined;
}
