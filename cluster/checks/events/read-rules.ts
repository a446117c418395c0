import { say, txn } from '../../../rules/message.ts';
import { MAX_TS, type Modify } from '../../mvcc/engine.ts';
import { WRITE_DELETE, WRITE_PUT, type WriteRecord } from '../../mvcc/records.ts';
import { type Key, type KeySpace, makeKey } from '../../shared/key.ts';
import { RowTimes } from '../../shared/latest.ts';
import { physicalMs } from '../../shared/timestamp.ts';
import { decodeBound } from '../../tikv/columns/bound.ts';
import type { Assertions } from '../assertions.ts';
import type { Facts } from '../facts.ts';
import { keyPart } from '../message-parts.ts';

/** Changes remembered per region, to check reads on lagging replicas. */
const CHANGES_KEPT = 256;

/** Resolved timestamps remembered per region. */
const RESOLVED_KEPT = 256;

/** After this time a narrower scan replaces a wide one, below which hardly anything commits. */
const SCAN_KEPT_MS = 60_000;

/** A change of a row, as entry `index` of its region's log. */
interface Change {
  readonly index: number;
  readonly write: WriteRecord;
  /** Not the key itself, whose values and search key take three times the memory. */
  readonly encoded: string;
  readonly space: KeySpace;
}

/** The reads and the latest changes of one region. */
export class RegionReads {
  /** The widest recent scan in the region's epoch, and the newest timestamp of such a scan. */
  scanStart = '';
  scanEnd = '';
  scanTs = 0;
  /** The newest timestamp at which anything of the region was read. */
  readTs = 0;
  /** The latest split or prepare-merge, and when the first peer applied it. */
  handOver = { index: 0, atUs: 0 };
  /** In the order of the log. */
  readonly changes: Change[] = [];
  /** The leader's resolved timestamps, each with its applied index at the time. */
  private readonly resolvedTimes: { readonly applied: number; readonly ts: number }[] = [];

  readUpTo(readTs: number): void {
    if (readTs > this.readTs) this.readTs = readTs;
  }

  gaveAwayKeys(index: number, atUs: number): void {
    this.handOver = { index, atUs };
  }

  resolved(applied: number, ts: number): void {
    this.resolvedTimes.push({ applied, ts });
    if (this.resolvedTimes.length > RESOLVED_KEPT) this.resolvedTimes.shift();
  }

  /** Whether the resolved timestamps around this one are still known. */
  remembers(readTs: number): boolean {
    const { resolvedTimes } = this;
    // A merged region is forgotten, but its last peers may serve reads for a while.
    if (resolvedTimes.length === 0) return false;
    return resolvedTimes.length < RESOLVED_KEPT || readTs > (resolvedTimes[0]?.ts ?? 0);
  }

  /** Whether a replica with this applied index has everything that is visible at a timestamp. */
  isResolved(applied: number, readTs: number): boolean {
    return this.resolvedTimes.some((one) => one.ts >= readTs && one.applied <= applied);
  }

  /** Records the changes of a command, and periodically drops old ones. */
  changed(index: number, modifies: readonly Modify[]): void {
    const { changes } = this;
    for (const modify of modifies) {
      if (modify.kind !== 'put-write' || !changesRow(modify.write)) continue;
      const { encoded, space } = modify.key;
      changes.push({ index, write: modify.write, encoded, space });
    }
    if (changes.length > 2 * CHANGES_KEPT) changes.splice(0, changes.length - CHANGES_KEPT);
  }
}

/**
 * Snapshots are stable: nothing commits at or below a timestamp at which a row was read, and a read
 * on any replica returns everything committed by its timestamp.
 */
export class ReadRules {
  /** The newest timestamp at which single rows were read. */
  private readonly rowReadAt = new RowTimes();

  constructor(private readonly rules: Assertions) {}

  /** A peer that has applied the log up to `applied` has read all that is visible in a range. */
  scanned(reads: RegionReads, applied: number, start: string, end: string, readTs: number): void {
    this.readAt(reads, applied, start, end, readTs);
    const { scanStart, scanEnd, scanTs } = reads;
    const covers = start <= scanStart && end >= scanEnd;
    const isRecent = scanTs > 0 && physicalMs(readTs) - physicalMs(scanTs) < SCAN_KEPT_MS;
    if (readTs >= MAX_TS || (isRecent && !covers)) return;
    const same = start === scanStart && end === scanEnd;
    reads.scanTs = same && scanTs > readTs ? scanTs : readTs;
    reads.scanStart = start;
    reads.scanEnd = end;
  }

  readRow(reads: RegionReads, applied: number, key: Key, readTs: number): void {
    this.readAt(reads, applied, key.encoded, `${key.encoded}\0`, readTs);
    if (readTs < MAX_TS) this.rowReadAt.raise(key, readTs);
  }

  /**
   * A leader has committed records: checks that none of their rows was read at a later timestamp.
   */
  committed(reads: RegionReads, modifies: readonly Modify[]): void {
    for (const modify of modifies) {
      if (modify.kind !== 'put-write' || !changesRow(modify.write)) continue;
      const { key, write } = modify;
      if (reads.readTs > 0) this.rules.examined['txn.snapshot.missed-write']++;
      const { scanTs, scanStart, scanEnd } = reads;
      if (write.commitTs <= scanTs && key.encoded >= scanStart && key.encoded < scanEnd)
        this.missed(scanTs, write, key, COMMITTED_LATER);
      const readTs = this.rowReadAt.since(key, write.commitTs);
      if (readTs > 0) this.missed(readTs, write, key, COMMITTED_LATER);
    }
  }

  /** A read must return what was committed earlier, even if this peer has not applied it. */
  private readAt(
    reads: RegionReads,
    applied: number,
    start: string,
    end: string,
    readTs: number,
  ): void {
    // Real time orders such a read, not its timestamp: it may miss a concurrent write.
    // `raft.fresh-read` has just required every entry that a leader applied before it began.
    if (readTs === MAX_TS) return;
    reads.readUpTo(readTs);
    const { changes } = reads;
    for (let i = changes.length - 1; i >= 0; i--) {
      const { index, write, encoded, space } = changes[i] as Change;
      if (index <= applied) break;
      this.rules.examined['txn.snapshot.missed-write']++;
      if (write.commitTs > readTs || encoded < start || encoded >= end) continue;
      const key = makeKey(space, decodeBound(space, encoded).values);
      const observed = `the replica had applied entry ${applied}, but the write is entry ${index}`;
      this.missed(readTs, write, key, { component: 'region', observed });
    }
  }

  private missed(readTs: number, { startTs, commitTs }: WriteRecord, key: Key, how: Miss): void {
    const write = say`the write of ${txn(startTs)} to ${keyPart(key)}`;
    const message = say`a read at ts ${readTs} missed ${write}, which has commit_ts ${commitTs}`;
    this.rules.fail('txn.snapshot.missed-write', message, {
      ...how,
      kind: 'symptom',
      expected: 'the read returns the write, or waits for its lock',
      keys: [key],
      transactions: [
        { readTs, role: 'read without the write' },
        { startTs, commitTs, role: 'committed at or below the timestamp of the read' },
      ],
    });
  }
}

type Miss = Pick<Facts, 'component' | 'observed'>;

const COMMITTED_LATER: Miss = { observed: 'the write was committed below a read already served' };

/** Setting the overlapped-rollback flag on an existing record does not change its row. */
function changesRow({ type, overlappedRollback }: WriteRecord): boolean {
  return !overlappedRollback && (type === WRITE_PUT || type === WRITE_DELETE);
}
