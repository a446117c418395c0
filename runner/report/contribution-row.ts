import { counted } from '../../base/counted.ts';
import { span } from '../../base/virtual-time.ts';
import { THERE } from '../../nemesis/faults/trigger-events.ts';
import type {
  Contribution,
  ContributionRow,
  FailureThreshold,
} from '../../reports/model/shrink-report.ts';

/** The result of a run for which the budget did not suffice. */
export const NOT_TRIED = 'not tried';

/** The faults that were not tried share one row. */
export function contributionRows(all: readonly Contribution[]): ContributionRow[] {
  const untried = all.filter(
    ({ part, without }) => without === NOT_TRIED && typeof part !== 'string',
  );
  if (untried.length < 2) return all.map(contributionRow);
  return [
    ...all.filter((one) => !untried.includes(one)).map(contributionRow),
    { part: counted(untried.length, 'fault'), without: NOT_TRIED, breaksAt: [] },
  ];
}

/** Formats a fault or seeded defect, the result of the run without it, and its thresholds. */
function contributionRow({ part, without, limits }: Contribution): ContributionRow {
  if (typeof part === 'string') return { part: `defect ${part}`, without, breaksAt: [] };
  const { fault, target, after, atUs, untilUs } = part;
  const when = `from ${readable(atUs, untilUs)} to ${readable(untilUs, atUs)}`;
  const where =
    target === THERE && after ? `on the node or region of the event ${after.event},` : target;
  return { part: `${fault} ${where} ${when}`, without, breaksAt: limits.map(formatLimit) };
}

/** `243 ms of offset, not at 242 ms`. */
function formatLimit({ of, breaksAt, holdsAt }: FailureThreshold): string {
  const isTime = of === 'length' || of.endsWith('Us');
  const [breaks, holds] = isTime
    ? [readable(breaksAt, holdsAt), readable(holdsAt, breaksAt)]
    : [breaksAt, holdsAt];
  return `${breaks} of ${of.replace(/Us$/, '')}, not at ${holds}`;
}

/** A time is rounded, unless it would then look like the other one. */
function readable(us: number, otherUs: number): string {
  const rounded = (value: number): string => `${value < 0 ? '-' : ''}${span(Math.abs(value))}`;
  return us !== otherUs && rounded(us) === rounded(otherUs) ? `${us / 1e6} s` : rounded(us);
}
