import { count, counted } from '../../base/counted.ts';
import { totalOf } from '../counters.ts';
import type { RunCheck } from './run-check.ts';

export type ErrorCounters = {
  /** Errors that a fault explains. */
  readonly excused: number;
  /** Errors without a known cause, by their code. */
  readonly unexplained: Readonly<Record<string, number>>;
};

/** The errors that clients received. Those that faults explain are only a detail. */
export const ERRORS: RunCheck<ErrorCounters> = {
  name: 'errors',
  start: () => ({
    count: ({ errors }) =>
      errors && {
        excused: errors.excused.reduce((sum, group) => sum + group.count, 0),
        unexplained: Object.fromEntries(errors.unexplained.map((one) => [one.code, one.count])),
      },
  }),
  describe({ excused, unexplained }) {
    const total = totalOf(unexplained);
    const codes = Object.entries(unexplained).map(([code, n]) =>
      n === total ? `error ${code}` : `error ${code} (${count(n)})`,
    );
    const lines =
      total === 0 ? [] : [`${count(total)} that no fault explains: ${codes.join(', ')}`];
    const details = excused === 0 ? [] : [`${counted(excused, 'error')} caused by faults`];
    return { row: { lines, details } };
  },
};
