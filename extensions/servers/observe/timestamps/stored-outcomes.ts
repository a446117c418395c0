import { SECOND_US } from '../../../../base/time-units.ts';
import type { TimestampChecker } from '../../../../checker/timestamps/of-run.ts';
import { isInexact } from '../../../../checker/timestamps/replay.ts';
import {
  isWrite,
  NEVER,
  type TimedTransaction,
} from '../../../../checker/timestamps/transaction.ts';
import type { StoredKey } from '../../../../rules/server-evidence.ts';
import { AMBIGUOUS, type MvccPort } from './mvcc-port.ts';

/** A lock stays until a reader resolves it. All attempts are within TiDB's least GC lifetime. */
const ATTEMPTS_AFTER_US = [1, 10, 30, 120, 400].map((seconds) => seconds * SECOND_US);
const SAMPLE_US = 2 * SECOND_US;
const WAITING_MAX = 1000;
const INEXACT_WAITING_MAX = 100;
const REQUESTS_AT_ONCE = 8;

interface Lookup {
  readonly transaction: TimedTransaction;
  attempts: number;
}

/** Asks the stores for each unknown outcome or inexact commit_ts, and for a sample of the rest. */
export class StoredOutcomes {
  private readonly waiting = new Set<Lookup>();
  private readonly nextSampleUs = { ok: 0, fail: 0 };
  private readonly counts = { unknown: 0, settled: 0, compared: 0 };

  constructor(
    private readonly checker: TimestampChecker,
    private readonly mvcc: MvccPort,
  ) {}

  get summary(): string {
    const { unknown, settled, compared } = this.counts;
    return `the stores settled ${settled} of ${unknown} unknown commits, and were compared with ${compared} other outcomes`;
  }

  add(transaction: TimedTransaction): void {
    const { outcome, startTs, completedAt, accesses } = transaction;
    if (startTs === undefined || !accesses.some(isWrite)) return;
    if (outcome === 'info') this.counts.unknown++;
    else if (isInexact(transaction, this.checker.keys)) {
      // A long queue of these would delay the unknown commits, which matter more.
      if (this.waiting.size >= INEXACT_WAITING_MAX) return;
    } else if (completedAt < this.nextSampleUs[outcome]) return;
    else this.nextSampleUs[outcome] = completedAt + SAMPLE_US;
    if (this.waiting.size < WAITING_MAX) this.waiting.add({ transaction, attempts: 0 });
  }

  /** Never rejects. */
  async lookUp(nowUs: number, limit = REQUESTS_AT_ONCE): Promise<void> {
    const due = [...this.waiting].filter(
      ({ transaction, attempts }) =>
        transaction.completedAt + (ATTEMPTS_AFTER_US[attempts] ?? 0) <= nowUs,
    );
    await Promise.all(due.slice(0, limit).map((lookup) => this.attempt(lookup)));
  }

  private async attempt(lookup: Lookup): Promise<void> {
    const { transaction } = lookup;
    const { keys, replay } = this.checker;
    this.waiting.delete(lookup);
    const writes = transaction.accesses.filter(isWrite);
    const write = writes[(transaction.index + lookup.attempts++) % writes.length];
    if (write === undefined) return;
    const key = await this.mvcc.byPrimaryKey(keys.rowOf(write)).catch(() => undefined);
    const commitTs = key && commitTsIn(key, transaction);
    const isUnknown = transaction.outcome === 'info';
    if (commitTs !== undefined) {
      this.counts[isUnknown ? 'settled' : 'compared']++;
      replay.settle(transaction, write.key, commitTs);
    } else if (isUnknown && lookup.attempts < ATTEMPTS_AFTER_US.length) this.waiting.add(lookup);
  }
}

/** No record proves nothing: a prewrite may still arrive, and rollback records are collapsed. */
function commitTsIn({ records }: StoredKey, { startTs }: TimedTransaction): bigint | undefined {
  const own = records.filter((one) => one.startTs === `${startTs}` && one.commitTs !== undefined);
  if (own.length === 0 || own.some(({ kind }) => kind === AMBIGUOUS)) return undefined;
  return BigInt(own.findLast(({ kind }) => kind !== 'Rollback')?.commitTs ?? NEVER);
}
