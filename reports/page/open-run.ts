import type { PageData } from '../drawing/page-data.ts';
import {
  endOf,
  type SequenceRow,
  sequenceRows,
  transactionNames,
  violatingRow,
} from '../drawing/sequence-rows.ts';
import { type Moment, parsePlace } from '../html/moment-link.ts';
import { Observable } from './parts/observable.ts';
import { View } from './time/view.ts';

/** The data of a run's page, and the state that its parts share. */
export interface Run extends PageData {
  readonly view: View;
  /** Rows of the sequence diagram; empty if the report has none. */
  readonly rows: readonly SequenceRow[];
  /** Whether the reader has asked for the events that the diagram omits. */
  readonly showsAllEvents: Observable<boolean>;
  /** Names of the transactions involved. Their order decides their colours. */
  readonly transactions: readonly string[];
  /** The violating event, or else the time of the first violation. */
  readonly failure: Moment | undefined;
}

/** Length of the time range that is first shown around a failure in a long run. */
const CLOSE_UP_US = 120_000_000;

/** Prepares a run for its page, with the cursor at the failure. */
export function openRun(data: PageData): Run {
  const { phases, faults, summary, sequence, headline, firstViolation } = data.report;
  const rows = sequence === undefined ? [] : sequenceRows(sequence);
  const ends = [...[...phases, ...faults].map(({ untilUs }) => untilUs), ...rows.map(endOf)];
  const toUs = ends.reduce((a, b) => Math.max(a, b), Math.max(1, summary.simulatedSeconds) * 1e6);
  const involved = headline?.evidence?.transactions ?? [];
  const run = {
    ...data,
    rows,
    showsAllEvents: new Observable(isOmitted(parsePlace(location.hash).moment, rows)),
    view: new View({ fromUs: 0, toUs }),
    transactions: transactionNames(involved, sequence?.events ?? []),
    failure:
      momentOf(rows, violatingRow(rows)) ?? (firstViolation && { atUs: firstViolation.atUs }),
  };
  goToFailure(run);
  return run;
}

/** Whether a link was copied from the diagram with all events, and names one that this lacks. */
function isOmitted(moment: Moment | undefined, rows: readonly SequenceRow[]): boolean {
  return moment?.event !== undefined && momentOf(rows, moment.event)?.atUs !== moment.atUs;
}

/** The run with the events that its diagram omitted. */
export function withAllEvents(run: Run): Run {
  const sequence = run.report.sequence?.whole;
  if (sequence === undefined) return run;
  const rows = sequenceRows(sequence);
  const failure = momentOf(rows, violatingRow(rows)) ?? run.failure;
  return { ...run, report: { ...run.report, sequence }, rows, failure };
}

export function goToFailure({ view, failure }: Run): void {
  if (failure === undefined) return;
  view.showAround(failure.atUs, view.whole.toUs > 2 * CLOSE_UP_US ? CLOSE_UP_US : view.whole.toUs);
  view.moveTo(failure.atUs, failure.event);
}

/** The cursor on a row of the sequence diagram; undefined if there is no such row. */
export function momentOf(rows: readonly SequenceRow[], event: number): Moment | undefined {
  const row = rows[event];
  return row && { atUs: endOf(row), event };
}

/** Index of the row at the cursor: the selected one, or else the last that began by then. */
export function rowAt(rows: readonly SequenceRow[], cursor: Moment | undefined): number {
  if (cursor === undefined) return -1;
  // A link may have been copied from the diagram with all events, whose rows differ.
  const { event = -1 } = cursor;
  if (momentOf(rows, event)?.atUs === cursor.atUs) return event;
  return rows.findLastIndex(({ atUs }) => atUs <= cursor.atUs);
}
