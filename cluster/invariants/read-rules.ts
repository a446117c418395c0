import { MAX_TS, type Modify } from '../mvcc/engine.ts';
import { WRITE_DELETE, WRITE_PUT, type WriteRecord } from '../mvcc/records.ts';
import type { Key } from '../shared/key.ts';
import { RowTimes } from '../shared/latest.ts';
import type { Fail } from './invariant-names.ts';
import { nameOfKey, older } from './invariant-words.ts';

/** Changes that are remembered of each region, for reads of replicas that lag. */
const CHANGES_KEPT = 256;

/** Times that are remembered up to which a region was said to be settled. */
const SETTLED_KEPT = 256;

/** A change of a row, as entry `index` of its region's log. */
interface Change {
  readonly index: number;
  readonly write: WriteRecord;
  readonly key: Key;
}

/** The reads and the latest changes of one region. */
export class RegionReads {
  /** The widest scan there was of the region as it is, and the newest timestamp of such a one. */
  scanStart = '';
  scanEnd = '';
  scanTs = 0;
  /** The newest timestamp at which anything of the region was read. */
  readTs = 0;
  /** In the order of the log. */
  readonly changes: Change[] = [];
  /** Timestamps up to which a leader has said that all is committed, and where its log was. */
  private readonly settled: { readonly applied: number; readonly ts: number }[] = [];

  readUpTo(readTs: number): void {
    if (readTs > this.readTs) this.readTs = readTs;
  }

  resolved(applied: number, ts: number): void {
    this.settled.push({ applied, ts });
    if (this.settled.length > SETTLED_KEPT) this.settled.shift();
  }

  /** Whether a replica that has applied so much has all that is visible at a timestamp. */
  isSettled(applied: number, readTs: number): boolean {
    const { settled } = this;
    // A region that was merged is forgotten, and its last peers may serve reads for a while.
    if (settled.length === 0) return true;
    const isForgotten = settled.length === SETTLED_KEPT && readTs <= (settled[0]?.ts ?? 0);
    return isForgotten || settled.some((one) => one.ts >= readTs && one.applied <= applied);
  }

  /** Takes note of the changes in a command, and forgets old ones now and then. */
  changed(index: number, modifies: readonly Modify[]): void {
    const { changes } = this;
    for (const modify of modifies) {
      if (modify.kind !== 'put-write' || !changesRow(modify.write)) continue;
      changes.push({ index, write: modify.write, key: modify.key });
    }
    if (changes.length > 2 * CHANGES_KEPT) changes.splice(0, changes.length - CHANGES_KEPT);
  }
}

/**
 * A row that was read at a timestamp does not change below it, and a read returns what had been
 * committed by then, whichever replica answers.
 */
export class ReadRules {
  /** The newest timestamp at which single rows were read. */
  private readonly rowReadAt = new RowTimes();

  constructor(private readonly fail: Fail) {}

  /** A peer that has applied the log up to `applied` has read all that is visible in a range. */
  scanned(reads: RegionReads, applied: number, start: string, end: string, readTs: number): void {
    this.readAt(reads, applied, start, end, readTs);
    const { scanStart, scanEnd, scanTs } = reads;
    const covers = start <= scanStart && end >= scanEnd;
    if (readTs >= MAX_TS || (scanTs > 0 && !covers)) return;
    const same = start === scanStart && end === scanEnd;
    reads.scanTs = same && scanTs > readTs ? scanTs : readTs;
    reads.scanStart = start;
    reads.scanEnd = end;
  }

  readRow(reads: RegionReads, applied: number, key: Key, readTs: number): void {
    this.readAt(reads, applied, key.encoded, `${key.encoded}\0`, readTs);
    if (readTs < MAX_TS) this.rowReadAt.raise(key, readTs);
  }

  /** A leader has committed records: was any of their rows read at a later timestamp? */
  committed(reads: RegionReads, modifies: readonly Modify[]): void {
    for (const modify of modifies) {
      if (modify.kind !== 'put-write' || !changesRow(modify.write)) continue;
      const { key, write } = modify;
      const { scanTs, scanStart, scanEnd } = reads;
      if (write.commitTs <= scanTs && key.encoded >= scanStart && key.encoded < scanEnd)
        this.missed(scanTs, write, key);
      const readTs = this.rowReadAt.since(key, write.commitTs);
      if (readTs > 0) this.missed(readTs, write, key);
    }
  }

  /** A read must return what was committed before, also if the peer has not applied it. */
  private readAt(
    reads: RegionReads,
    applied: number,
    start: string,
    end: string,
    readTs: number,
  ): void {
    if (readTs < MAX_TS) reads.readUpTo(readTs);
    const { changes } = reads;
    for (let i = changes.length - 1; i >= 0; i--) {
      const { index, write, key } = changes[i] as Change;
      if (index <= applied) break;
      if (write.commitTs > readTs || key.encoded < start || key.encoded >= end) continue;
      this.missed(readTs, write, key);
    }
  }

  private missed(readTs: number, { startTs, commitTs }: WriteRecord, key: Key): never {
    const change = `transaction ${startTs} changed ${nameOfKey(key)}`;
    const below = `a timestamp ${older(commitTs, readTs)} that of the read`;
    this.fail('txn.snapshot', `a read missed that ${change}, committed at ${below}`);
  }
}

/** A rollback may be noted on a record that is there: its row stays as it is. */
function changesRow({ type, overlappedRollback }: WriteRecord): boolean {
  return !overlappedRollback && (type === WRITE_PUT || type === WRITE_DELETE);
}
