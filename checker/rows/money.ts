import { state, stateEach } from '../figures/state.ts';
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
  describe(money, verdicts) {
    const transfers = state('transfers', { money });
    // Without a total, nothing shows that the money is there.
    const decided = money.verifications > 0 ? verdicts : { ...verdicts, undecided: verdicts.runs };
    const details = [state('totals', { money }), ...stateEach(['unknownCommits'], { money })];
    // A failure names a transfer by its place in the history, which may be above their number.
    const [figures, ...others] = verdicts.violation ? ['', transfers] : [transfers];
    const row = verdictRow(decided, `conserved in ${transfers}`, figures ?? '');
    return { row: { ...row, details: [...others, ...details] } };
  },
};
