import type { Modify } from '../mvcc/engine.ts';
import { WRITE_ROLLBACK } from '../mvcc/records.ts';
import { Latest } from '../shared/latest.ts';
import type { Fail } from './invariant-names.ts';
import { nameOfKey, older } from './message-parts.ts';

/** Outcome of a transaction. */
export type Fate = 'committed' | 'rolled back';

const TRANSACTIONS_KEPT = 100_000;
/** Replaces the commit timestamp of a transaction that was rolled back. */
const ROLLED_BACK = -1;

/** Each transaction is decided once, for all of its rows. */
export class TransactionRules {
  /** Commit timestamps, by start timestamp. */
  private readonly fates = new Latest<number>(TRANSACTIONS_KEPT);

  constructor(private readonly fail: Fail) {}

  applied(modifies: readonly Modify[]): void {
    let lastTs = 0;
    let lastFate = 0;
    for (const modify of modifies) {
      if (modify.kind !== 'put-write') continue;
      const { type, startTs, commitTs } = modify.write;
      const fate = type === WRITE_ROLLBACK ? ROLLED_BACK : commitTs;
      // A command usually concerns a single transaction.
      if (startTs === lastTs && fate === lastFate) continue;
      lastTs = startTs;
      lastFate = fate;
      if (fate !== ROLLED_BACK && commitTs <= startTs) {
        const committed = `transaction ${startTs} was committed at ${commitTs}`;
        this.fail('txn.order', `${committed}, which is ${older(commitTs, startTs)} its start_ts`);
      }
      const known = this.fates.get(startTs);
      if (known === undefined) this.fates.set(startTs, fate);
      else if (known !== fate) {
        const fates = `${describeOutcome(known)} for one row, but ${describeOutcome(fate)} for ${nameOfKey(modify.key)}`;
        this.fail('txn.atomic', `transaction ${startTs} was ${fates}`);
      }
    }
  }

  /** Outcome of a recent transaction; undefined if none of its records was seen. */
  fateOf(startTs: number): Fate | undefined {
    if (this.fates.get(startTs) === undefined) return undefined;
    return this.commitTsOf(startTs) === undefined ? 'rolled back' : 'committed';
  }

  commitTsOf(startTs: number): number | undefined {
    const fate = this.fates.get(startTs);
    return fate === ROLLED_BACK ? undefined : fate;
  }
}

function describeOutcome(fate: number): string {
  return fate === ROLLED_BACK ? 'rolled back' : `committed at ${fate}`;
}
