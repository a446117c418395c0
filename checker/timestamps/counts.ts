/** Compares a count of affected rows with the versions of its key. */
import { isTooOld, type ReadAt, versionsDuring, visibleWrites } from './reads.ts';
import type { Cell, KeyCount, KeyModel, RowState } from './transaction.ts';
import type { KeyVersion } from './versions.ts';

export interface CountAt extends Omit<ReadAt, 'read'> {
  readonly count: KeyCount;
}

export interface WrongCount {
  /** The state of the row at `ts`, or after the transaction's own write. */
  readonly state: RowState;
  readonly latest: KeyVersion | undefined;
}

/** A write may find any version from `ts` on, because the client does not learn its timestamp. */
export function compareCount(model: KeyModel, at: CountAt): WrongCount | 'right' | 'unchecked' {
  const { count, own, history } = at;
  const stateOf = (value: Cell | undefined): RowState => {
    if (value === null) return 'absent';
    return value === count.value ? 'equal' : 'different';
  };
  const fits = (value: Cell | undefined): boolean => count.found.includes(stateOf(value));
  if (own.length > 0)
    return fits(own.at(-1)) ? 'right' : { state: stateOf(own.at(-1)), latest: undefined };
  const { latest, possible } = visibleWrites(at);
  if (isTooOld(at, latest) || (latest === undefined && history.hasOlder !== 'no'))
    return 'unchecked';
  const first = latest ? latest.value : (history.base ?? model.initial(count.key));
  const isRight =
    fits(first) || [...possible, ...versionsDuring(at)].some(({ value }) => fits(value));
  return isRight ? 'right' : { state: stateOf(first), latest };
}
