import { nameOf, type TimedTransaction } from '../../../../checker/timestamps/transaction.ts';
import type { TimestampViolation } from '../../../../checker/timestamps/violations.ts';
import { withStyles } from '../../../../reports/wording/wording.ts';
import type { StoredKey, StoredRecord } from '../../../../rules/server-evidence.ts';
import { TRANSACTIONS_KEPT } from './transaction-journal.ts';

/** Finds the transactions of the history that wrote the stores' records. */
export class RecordWriters {
  private byStartTs = new Map<string, TimedTransaction>();

  add(transaction: TimedTransaction): void {
    const { startTs } = transaction;
    if (startTs !== undefined) this.byStartTs.set(`${startTs}`, transaction);
    if (this.byStartTs.size === 2 * TRANSACTIONS_KEPT)
      this.byStartTs = new Map([...this.byStartTs].slice(TRANSACTIONS_KEPT));
  }

  named(key: StoredKey): StoredKey {
    const records = key.records.map((one) => ({ ...one, writer: one.writer ?? this.nameOf(one) }));
    return { ...key, records };
  }

  /**
   * No workload deletes a key. If a wrong read has met a Delete, its writer is therefore at fault,
   * and not the transaction whose version the history expected.
   */
  blamed(violation: TimestampViolation, keys: readonly StoredKey[]): TimestampViolation {
    const { parties, writers } = violation;
    const [reader] = parties[0] ?? [];
    if (writers === undefined || reader === undefined) return violation;
    for (const key of keys) {
      const version = this.versionRead(key, reader, violation.readTs);
      if (version?.kind !== 'Delete') continue;
      const deleter = this.byStartTs.get(version.startTs);
      const name = this.nameOf(version) ?? `the transaction with start_ts ${version.startTs}`;
      const others = parties.filter(([party]) => party !== deleter);
      return {
        ...violation,
        message: [
          `${name} deleted ${key.name}, which must always exist, before ${nameOf(reader)} read it`,
        ],
        parties: deleter ? others.toSpliced(1, 0, [deleter, 'left a Delete']) : others,
        writers: { ...writers, observed: writers.observed ?? deleter },
      };
    }
    return violation;
  }

  /** Without the read's timestamp, it is the latest version whose writer had begun. */
  private versionRead(
    { records }: StoredKey,
    reader: TimedTransaction,
    readTs: bigint | undefined,
  ): StoredRecord | undefined {
    return records.find(({ kind, startTs, commitTs }) => {
      if (commitTs === undefined || (kind !== 'Put' && kind !== 'Delete')) return false;
      if (readTs !== undefined) return BigInt(commitTs) <= readTs;
      return (this.byStartTs.get(startTs)?.invokedAt ?? Infinity) <= reader.completedAt;
    });
  }

  private nameOf({ startTs }: StoredRecord): string | undefined {
    const writer = this.byStartTs.get(startTs);
    return writer && withStyles(nameOf(writer), writer.styles);
  }
}
