import { counted } from '../../base/counted.ts';
import { type RunCheck, verdictRow } from './run-check.ts';

export type MoneyCounters = {
  /** Committed transfers. */
  readonly transfers: number;
  /** Transfers whose COMMIT had an unknown outcome. */
  readonly unknownCommits?: number;
  /** Verifications that returned a total. */
  readonly verifications: number;
  /** Other successful operations, such as the queries of readers. */
  readonly otherOperations: number;
};

/** Not "verifications": after a cancelled one, a scan in slices may have given the total. */
export function describeSums(verifications: number): string {
  const times = verifications === 1 ? 'once' : counted(verifications, 'time');
  return `all balances were summed ${times}`;
}

/** The row of the ledger's checks. */
export const MONEY: RunCheck<MoneyCounters> = {
  name: 'money',
  // Money is not conserved in a database that has damaged data, whichever check has seen that.
  isOfData: true,
  start: () => ({
    count: ({ ledger, operations }) =>
      ledger && {
        ...ledger,
        unknownCommits: operations.info,
        otherOperations: operations.ok - ledger.transfers,
      },
  }),
  describe({ transfers, unknownCommits = 0, verifications }, verdicts) {
    const figures = counted(transfers, 'transfer');
    // Without a total, nothing shows that the money is there.
    const decided = verifications === 0 ? { ...verdicts, undecided: verdicts.runs } : verdicts;
    const details = [
      describeSums(verifications),
      ...(unknownCommits > 0
        ? [`${counted(unknownCommits, 'commit')} had an unknown outcome`]
        : []),
    ];
    return {
      row: { ...verdictRow(decided, `conserved in ${figures}`, `${figures} in all`), details },
    };
  },
  // These counts follow from the throughput.
  figures: () => [],
};
