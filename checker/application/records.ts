/**
 * An application is observed as it runs. The observations are recorded in its history, so that a
 * run that was interrupted keeps its findings, and `wavetank check` gives the same verdict.
 */

import type { APPLICATION_RULES } from '../../rules/catalogue/application.ts';
import type { Finding } from '../../rules/violation.ts';

type WithoutPrefix<Id> = Id extends `app.${infer Name}` ? Name : never;

/** The checks of an application, without the prefix `app.`. */
export type ApplicationCheck = WithoutPrefix<keyof typeof APPLICATION_RULES>;

/** A finding with its rendered message. Older releases recorded only that. */
export type RecordedFinding = Omit<Finding, 'message'> &
  Partial<Pick<Finding, 'message'>> & { readonly cause: string };

/** Name of the operation whose value is a `FindingRecord`. A check has at most one. */
export const FINDING = 'app-finding';

export type FindingRecord =
  | { readonly check: ApplicationCheck; readonly violation: RecordedFinding; readonly atUs: number }
  | { readonly check: ApplicationCheck; readonly doubt: string };

/** Name of the last operation, whose value is an `ExaminedRecord`. */
export const EXAMINED = 'app-examined';

/** Operations that record the results of checks, and are not requests. */
export const CHECK_RECORDS: readonly string[] = [FINDING, EXAMINED];

/** For each check that ran, its number of cases and a remark. */
export type ExaminedRecord = Partial<
  Record<ApplicationCheck, { readonly cases: number; readonly note?: string }>
>;
