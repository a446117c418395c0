/**
 * # The history in timestamp order
 *
 * TiDB tells a client the start_ts and commit_ts of its transaction, so the order that other
 * checkers search for is given, and each read has one right result. Source: Chronos and Aion
 * (arXiv 2504.01477).
 *
 * Here one key begins at 0. A bar runs from start_ts to commit_ts, and C's COMMIT got no response:
 *
 *     timestamp   10    20    30    40    50    60    70    80
 *     A writes 1  ├─────┤
 *     B writes 2              ├───────────┤
 *     C writes 3                                ├╌╌╌╌╌╌╌╌╌╌╌╌╌╌ ?
 *     reads                         R1                R2    R3
 *
 * R1 must return 1, the newest version committed at or before 40. With 0 it has missed A, and with
 * 2 it has seen B too early. Both violate the rule `read`.
 *
 * R2 may return 2 or 3, because C's outcome is unknown. But if it returns 3, then C has committed
 * by 70, and R3 must return 3 as well (`outcome`).
 *
 * If B had started at 15 and taken no lock, it would overlap A, and only one of them could commit
 * (`conflict`). If R1 was invoked after B was acknowledged, its start_ts is too low (`order`).
 *
 * `accesses.ts` turns operations into reads and writes, `versions.ts` keeps the writes of each key,
 * `reads.ts` compares a read with them, and `violations.ts` describes what is wrong.
 *
 * Transactions arrive in order of completion, and their writes are sorted in at once. One is judged
 * when all that overlap it have arrived, so a violation is final, without Aion's timeout. Memory is
 * bounded by the recent transactions and keys, and by the unknown commits that are not overwritten.
 */

import { countBefore } from '../../base/binary-search.ts';
import { Collector } from '../../rules/collector.ts';
import { compareCount } from './counts.ts';
import { flawOf, keyReadsOf } from './further-reads.ts';
import {
  compareRead,
  dueTsOf,
  lockedTsOf,
  type ReadAt,
  type Sighting,
  versionsDuring,
} from './reads.ts';
import {
  AIMED_READ,
  type Cell,
  type FurtherRead,
  isAutocommit,
  isWrite,
  type KeyAccess,
  type KeyCount,
  type KeyModel,
  type KeyRead,
  NEVER,
  type TimedTransaction,
  type Visibility,
} from './transaction.ts';
import { kindOfRead } from './variant.ts';
import { type CommitBound, countUpTo, RecentWrites } from './versions.ts';
import {
  earlyCommit,
  lostCommit,
  missedConflict,
  staleStart,
  type TimestampViolation,
  twoOutcomes,
  wrongCount,
  wrongOutcome,
  wrongRead,
  wrongResult,
} from './violations.ts';

const TRANSACTIONS_KEPT = 8192;
/** A history has no timestamps if this many successes at its start have none. */
const UNTIMED_MAX = 1000;

export type TimestampRule = 'read' | 'count' | 'conflict' | 'order' | 'outcome';

/** The violations of one kind: the first, and their number. */
export interface ViolationsOfKind {
  readonly rule: TimestampRule;
  /** Restated if the stores show its cause. */
  first: TimestampViolation;
  /** The completion that showed it. */
  readonly at: number;
  count: number;
}

export class TimestampReplay {
  readonly counts = new Collector();
  /** By kind, in the order in which they were found. */
  readonly found = new Map<string, ViolationsOfKind>();
  hasTimestamps = false;
  /** Acknowledged writers whose exact commit_ts neither TiDB nor the stores have told. */
  inexactCommits = 0;
  private successes = 0;
  private withResults = 0;
  private readonly versions: RecentWrites;
  /** In order of completion. */
  private readonly recent: TimedTransaction[] = [];
  /** For each of them, the transaction with the highest timestamp until then. */
  private readonly highest: TimedTransaction[] = [];
  private judged = 0;
  private now = 0;

  constructor(
    private readonly model: KeyModel,
    private readonly kept = TRANSACTIONS_KEPT,
  ) {
    this.versions = new RecentWrites(model);
  }

  /** Whether the history has turned out to have no timestamps. Nothing may be added then. */
  get isOff(): boolean {
    return !this.hasTimestamps && this.successes >= UNTIMED_MAX;
  }

  /** Transactions that have succeeded or read something, and have not been judged. */
  get unchecked(): number {
    return this.withResults - this.counts.examined['history.timestamps'];
  }

  add(transaction: TimedTransaction): void {
    this.hasTimestamps ||= transaction.startTs !== undefined;
    if (transaction.outcome === 'ok') this.successes++;
    if (hasResults(transaction)) this.withResults++;
    if (isInexact(transaction, this.model)) this.inexactCommits++;
    if (transaction.outcome !== 'fail') this.versions.add(transaction);
    const highest = this.highest.at(-1) ?? transaction;
    this.recent.push(transaction);
    this.highest.push(lastTsOf(highest) > lastTsOf(transaction) ? highest : transaction);
  }

  /** Every writer that was invoked before this time has been added. */
  completeUntil(time: number): void {
    const { recent, kept } = this;
    for (let next = recent[this.judged]; next && next.completedAt <= time; ) {
      this.now = next.completedAt;
      this.judge(next);
      next = recent[++this.judged];
    }
    if (this.judged < 2 * kept) return;
    const old = recent.splice(0, this.judged - kept);
    this.highest.splice(0, old.length);
    this.judged = kept;
    for (const transaction of old) this.versions.forgetBefore(transaction);
  }

  /** Takes the commit_ts that the stores hold on a key of a transaction; `NEVER` for a rollback. */
  settle(writer: TimedTransaction, key: Cell, storedTs: bigint): void {
    const { outcome, commitTs = storedTs, maxCommitTs = NEVER } = writer;
    const isCommitted = storedTs !== NEVER;
    this.counts.examined['history.timestamps.outcome']++;
    if (
      outcome === (isCommitted ? 'fail' : 'ok') ||
      commitTs !== storedTs ||
      storedTs > maxCommitTs
    ) {
      this.report('outcome', 'wrong outcome', () =>
        wrongOutcome(this.model, key, writer, storedTs),
      );
      return;
    }
    if (isInexact(writer, this.model)) this.inexactCommits--;
    const { commit } =
      this.versions.of(key).unknown.find((one) => one.commit.writer === writer) ?? {};
    if (commit === undefined) return;
    this.narrow({ commit, isPresent: true }, { ts: storedTs });
    this.narrow({ commit, isPresent: false }, { ts: isCommitted ? storedTs - 1n : NEVER });
  }

  /** Its reads are judged whatever its outcome. */
  private judge(transaction: TimedTransaction): void {
    const { f, startTs, accesses, reads, isHistorical } = transaction;
    const canBePlaced =
      startTs === undefined
        ? isAutocommit(transaction) || f === AIMED_READ
        : isHistorical || this.judgeOrder(transaction, startTs);
    if (!canBePlaced || !hasResults(transaction)) return;
    this.counts.examined['history.timestamps']++;
    const written = new Map<Cell, ReadAt['own']>();
    let previous: KeyAccess | undefined;
    for (const access of accesses) {
      const own = written.get(access.key) ?? [];
      if (access.kind === 'count') this.judgeCount(transaction, access, own);
      else if (access.kind !== 'write') this.judgeRead(transaction, access, own);
      else if (!showsIdleWrite(previous, access)) {
        if (own.length === 0 && startTs) this.judgeWrite(transaction, startTs, access.key);
        written.set(access.key, [...own, access.value]);
      }
      previous = access;
    }
    if (reads) for (const query of reads) this.judgeQuery(transaction, query);
  }

  private judgeQuery(reader: TimedTransaction, query: FurtherRead): void {
    const reads = keyReadsOf(this.model, this.versions, reader, query);
    const flaw = flawOf(this.model, reader, query, reads);
    if (flaw === undefined) for (const at of reads) this.judgeRead(reader, at.read, at.own, at);
    else
      this.report('read', `${flaw} in ${query.kind} read ${query.path}`, () =>
        wrongResult(this.model, reader, query, flaw),
      );
  }

  /** Under autocommit, the start_ts is only that of the operation's last statement. */
  private judgeCount(reader: TimedTransaction, count: KeyCount, own: ReadAt['own']): void {
    const history = this.versions.of(count.key);
    const ts =
      (isAutocommit(reader) ? undefined : reader.startTs) ?? dueTsOf(reader.invokedAt, history);
    const at = { reader, count, history, own, ts };
    const result = compareCount(this.model, at);
    this.counts[result === 'unchecked' ? 'skipped' : 'examined']['history.timestamps.count']++;
    if (typeof result === 'object')
      this.report('count', `${result.state} row`, () => wrongCount(this.model, at, result));
  }

  /** Returns false if the transaction ends before it starts. */
  private judgeOrder(transaction: TimedTransaction, startTs: bigint): boolean {
    const { invokedAt, commitTs = NEVER } = transaction;
    this.counts.examined['history.timestamps.order']++;
    const ended = countBefore(this.recent, ({ completedAt }) => completedAt < invokedAt);
    const earlier = this.highest[ended - 1];
    // They may be equal: an async commit calculates a timestamp that PD has yet to issue.
    if (earlier !== undefined && startTs < lastTsOf(earlier))
      this.report('order', 'stale start_ts', () => staleStart(transaction, earlier));
    if (commitTs <= startTs)
      this.report('order', 'early commit_ts', () => earlyCommit(transaction));
    return commitTs > startTs;
  }

  /** A pessimistic transaction may overwrite a commit above its start_ts: its reads are judged. */
  private judgeWrite(writer: TimedTransaction, startTs: bigint, key: Cell): void {
    const { model } = this;
    const { commitTs, isOptimistic } = writer;
    // The elements of a set are separate rows.
    if (!isOptimistic || commitTs === undefined || model.hasIdleWrites || model.holds === 'set')
      return;
    this.counts.examined['history.timestamps.conflict']++;
    const { versions } = this.versions.of(key);
    const other = versions
      .slice(countUpTo(versions, startTs), countUpTo(versions, commitTs))
      .find((version) => version.writer !== writer);
    if (other)
      this.report('conflict', 'both committed', () =>
        missedConflict(model, key, writer, other.writer),
      );
  }

  /** @param further has the lowest timestamp that a further read can have had */
  private judgeRead(
    reader: TimedTransaction,
    read: KeyRead,
    own: ReadAt['own'],
    further?: ReadAt,
  ): void {
    const { model, counts } = this;
    const history = this.versions.of(read.key);
    const kind = visibilityOf(reader, read, own);
    const ts =
      kind === 'locked'
        ? lockedTsOf(reader)
        : (further?.ts ?? reader.startTs ?? dueTsOf(reader.invokedAt, history));
    const at = { reader, read, history, own, ts, query: further?.query };
    const result = compareRead(model, at);
    if (result.kind === 'unchecked') counts.skipped['history.timestamps.read']++;
    else counts.examined['history.timestamps.read']++;
    const isExact = kind === 'snapshot' || kind === 'locked';
    if (result.kind !== 'wrong') {
      if (isExact) for (const sighting of result.sightings) this.narrow(sighting, { ts, reader });
      return;
    }
    const fits = (later: bigint): boolean =>
      compareRead(model, { ...at, ts: later }).kind !== 'wrong';
    if (kind === 'either' && fits(lockedTsOf(reader))) return;
    if (kind === 'statement' && versionsDuring(at).some(({ commitTs }) => fits(commitTs))) return;
    this.report('read', kindOfRead(at, result), () =>
      wrongRead(model, at, result, this.sourceOf(at, result.extra)),
    );
  }

  private narrow({ commit, isPresent }: Sighting, bound: CommitBound): void {
    const { writer } = commit;
    const { reader, ts } = bound;
    if (reader) this.counts.examined['history.timestamps.outcome']++;
    const isDue =
      reader &&
      writer.outcome === 'ok' &&
      ((writer.completedAt < reader.invokedAt && !reader.isHistorical) ||
        ts >= (writer.maxCommitTs ?? NEVER));
    if (isDue && !isPresent && !this.model.hasIdleWrites)
      this.report('outcome', 'lost commit', () => lostCommit(writer, reader, ts));
    if (isPresent && ts < commit.presentAt.ts) commit.presentAt = bound;
    else if (!isPresent && ts > commit.absentAt.ts) commit.absentAt = bound;
    else return;
    if (commit.presentAt.ts < NEVER && commit.presentAt.ts <= commit.absentAt.ts)
      this.report('outcome', 'two outcomes', () => twoOutcomes(commit));
  }

  /** The likely writer of a value: that of the previous version, or else the latest. */
  private sourceOf(
    { reader, read, history: { versions }, ts }: ReadAt,
    value: Cell | undefined,
  ): TimedTransaction | undefined {
    if (value === undefined) return undefined;
    const previous = versions[countUpTo(versions, ts) - 2];
    if (previous?.value === value) return previous.writer;
    const writers = this.recent.filter(
      (other) =>
        other !== reader &&
        other.invokedAt <= reader.completedAt &&
        other.accesses.some(
          (access) => access.kind === 'write' && access.key === read.key && access.value === value,
        ),
    );
    if (this.model.repeatsValues) return writers.at(-1);
    return writers.find(({ outcome }) => outcome === 'ok') ?? writers.at(-1);
  }

  private report(rule: TimestampRule, kind: string, describe: () => TimestampViolation): void {
    const found = this.found.get(kind) ?? { rule, first: describe(), at: this.now, count: 0 };
    found.count++;
    this.found.set(kind, found);
  }
}

/**
 * A write of the value that its row has is not buffered. So the transaction goes on to see other
 * versions: that of its snapshot, or a newer one after it has lost its lock.
 */
function showsIdleWrite(before: KeyAccess | undefined, { key }: KeyAccess): boolean {
  if (before?.kind !== 'count' || before.key !== key) return false;
  return before.found.every((state) => state === 'equal');
}

function lastTsOf({ startTs = 0n, commitTs = startTs }: TimedTransaction): bigint {
  return commitTs;
}

function hasResults({ outcome, accesses, reads }: TimedTransaction): boolean {
  return outcome === 'ok' || reads !== undefined || !accesses.every(isWrite);
}

/** A write that changes nothing may have no commit at all. */
export function isInexact(writer: TimedTransaction, { hasIdleWrites }: KeyModel): boolean {
  const { outcome, commitTs, maxCommitTs, accesses } = writer;
  if (outcome !== 'ok' || commitTs !== undefined) return false;
  return accesses.some(isWrite) && (maxCommitTs !== undefined || !hasIdleWrites);
}

/**
 * Only a commit proves that a lock was held to the end. Without one, some timestamp of the
 * transaction must explain the read.
 */
function visibilityOf(reader: TimedTransaction, read: KeyRead, own: ReadAt['own']): Visibility {
  if (reader.startTs === undefined) return 'statement';
  // A write locks the key, and builds on its latest version.
  const kind = own.length > 0 ? 'locked' : read.kind;
  if (kind === 'snapshot' || reader.commitTs !== undefined) return kind;
  return reader.isOptimistic ? 'snapshot' : 'statement';
}
