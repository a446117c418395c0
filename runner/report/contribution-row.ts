import type {
  Contribution,
  ContributionRow,
  FailureThreshold,
} from '../../reports/model/shrink-report.ts';
import { formatDuration } from '../settings/duration.ts';

/** Formats a fault or seeded defect, the result of the run without it, and its thresholds. */
export function contributionRow({ part, without, limits }: Contribution): ContributionRow {
  if (typeof part === 'string') return { part: `defect ${part}`, without, breaksAt: [] };
  const { fault, target, atUs, untilUs } = part;
  const when = `from ${formatDuration(atUs)} to ${formatDuration(untilUs)}`;
  return { part: `${fault} ${target} ${when}`, without, breaksAt: limits.map(formatLimit) };
}

/** `243ms of offset, not at 242ms`. */
function formatLimit({ of, breaksAt, holdsAt }: FailureThreshold): string {
  const isTime = of === 'length' || of.endsWith('Us');
  const format = (value: number): string =>
    isTime ? `${value < 0 ? '-' : ''}${formatDuration(Math.abs(value))}` : String(value);
  return `${format(breaksAt)} of ${of.replace(/Us$/, '')}, not at ${format(holdsAt)}`;
}
