import { type Message, say, txn } from '../../../rules/message.ts';
import type { Modify } from '../../mvcc/engine.ts';
import { WRITE_ROLLBACK, type WriteRecord } from '../../mvcc/records.ts';
import type { Key } from '../../shared/key.ts';
import { Latest } from '../../shared/latest.ts';
import type { Assertions } from '../assertions.ts';
import { commitTime, keyPart, older } from '../message-parts.ts';

/** Outcome of a transaction. */
export type TransactionOutcome = 'committed' | 'rolled back';

const TRANSACTIONS_KEPT = 100_000;
/** Replaces the commit timestamp of a transaction that was rolled back. */
const ROLLED_BACK = -1;

/** Each transaction is decided once, for all of its rows. */
export class TransactionRules {
  /** Commit timestamps, by start timestamp. */
  private readonly fates = new Latest<number>(TRANSACTIONS_KEPT);

  constructor(private readonly rules: Assertions) {}

  /** @param safePoint below it, a late lock resolver may roll back a commit that GC has removed */
  applied(modifies: readonly Modify[], safePoint = 0): void {
    let lastTs = 0;
    let lastFate = 0;
    for (const modify of modifies) {
      if (modify.kind !== 'put-write') continue;
      const { type, startTs, commitTs } = modify.write;
      const fate = type === WRITE_ROLLBACK ? ROLLED_BACK : commitTs;
      if (fate === ROLLED_BACK && startTs < safePoint) continue;
      // A command usually concerns a single transaction.
      if (startTs === lastTs && fate === lastFate) continue;
      lastTs = startTs;
      lastFate = fate;
      if (fate !== ROLLED_BACK) this.rules.examined['txn.order']++;
      if (fate !== ROLLED_BACK && commitTs <= startTs) this.misordered(modify.key, modify.write);
      const known = this.fates.get(startTs);
      if (known === undefined) this.fates.set(startTs, fate);
      else if (known === fate) this.rules.examined['txn.atomic']++;
      else this.torn(startTs, modify.key, known, fate);
    }
  }

  /** Outcome of a recent transaction; undefined if none of its records was seen. */
  fateOf(startTs: number): TransactionOutcome | undefined {
    if (this.fates.get(startTs) === undefined) return undefined;
    return this.commitTsOf(startTs) === undefined ? 'rolled back' : 'committed';
  }

  commitTsOf(startTs: number): number | undefined {
    const fate = this.fates.get(startTs);
    return fate === ROLLED_BACK ? undefined : fate;
  }

  private misordered(key: Key, { startTs, commitTs }: WriteRecord): void {
    const committed = say`${txn(startTs)} was committed at ${commitTime(commitTs)}`;
    this.rules.fail(
      'txn.order',
      say`${committed}, which is ${older(commitTs, startTs)} its start_ts`,
      {
        expected: `commit_ts above start_ts ${startTs}`,
        observed: `commit_ts ${commitTs}`,
        keys: [key],
        transactions: [{ startTs, commitTs, role: 'committed at or below its start_ts' }],
      },
    );
  }

  private torn(startTs: number, key: Key, known: number, fate: number): void {
    const [first, second] = [describeOutcome(known), describeOutcome(fate)];
    const fates = say`${first} for one row, but ${second} for ${keyPart(key)}`;
    this.rules.fail('txn.atomic', say`${txn(startTs)} was ${fates}`, {
      kind: 'symptom',
      expected: say`${first}, like its other row`,
      observed: second,
      keys: [key],
      transactions: [{ startTs, role: 'has two outcomes' }],
    });
  }
}

function describeOutcome(fate: number): Message {
  return fate === ROLLED_BACK ? say`rolled back` : say`committed at ${fate}`;
}
