import { counted } from '../../base/counted.ts';
import type { ReportedCheck } from '../model/run-report.ts';

type Counted = Pick<ReportedCheck, 'verdict' | 'examined' | 'unit' | 'expected'>;

/** Whether a check is valid only because it examined nothing. It has not passed. */
export function isNotExercised({ verdict, examined, expected }: Counted): boolean {
  return verdict === 'valid' && examined === 0 && expected === undefined;
}

export function hasPassed(check: Counted): boolean {
  return check.verdict === 'valid' && !isNotExercised(check) && check.expected === undefined;
}

/** `25 valid, 3 not exercised, 0 unknown, 0 invalid`. While running, unknown is `pending`. */
export function checkCounts(checks: readonly Counted[], isRunning = false): string {
  const unknown = checks.filter(({ verdict }) => verdict === 'unknown');
  const invalid = checks.filter(({ verdict }) => verdict === 'invalid');
  const expected = checks.filter((check) => check.verdict === 'valid' && check.expected);
  return [
    `${checks.filter(hasPassed).length} valid`,
    ...(expected.length > 0 ? [`${expected.length} expected`] : []),
    `${checks.filter(isNotExercised).length} not exercised`,
    `${unknown.length} ${isRunning ? 'pending' : 'unknown'}`,
    `${invalid.length} invalid`,
  ].join(', ');
}

/** `203 verifications`; empty in a report that has no counts. */
export function examinedBy({ examined, unit }: Counted): string {
  return examined === undefined || unit === undefined ? '' : counted(examined, unit);
}

/** Why a check was not exercised. */
export function whyNotExercised({ note, unit }: ReportedCheck): string {
  return note ?? `no ${unit} to examine`;
}
