/**
 * An application is observed as it runs. The observations are recorded in its history, so that a
 * run that was interrupted keeps its violations, and `wavetank check` gives the same verdict.
 */

import type { APPLICATION_RULES } from '../../rules/catalogue/application.ts';
import type { StatedViolation } from '../../rules/violation.ts';

type WithoutPrefix<Id> = Id extends `app.${infer Name}` ? Name : never;

/** The checks of an application, without the prefix `app.`. */
export type ApplicationCheck = WithoutPrefix<keyof typeof APPLICATION_RULES>;

/**
 * Name of the operation whose value is a `VerdictRecord`. A check has at most one. Saved histories
 * contain this name, so it cannot change.
 */
export const VERDICT = 'app-finding';

/** Why a check is invalid or unknown. */
export type VerdictRecord =
  | {
      readonly check: ApplicationCheck;
      /** `cause` is the rendered message. */
      readonly violation: StatedViolation & { readonly cause: string };
      readonly atUs: number;
    }
  | { readonly check: ApplicationCheck; readonly doubt: string };

/** Name of the last operation, whose value is an `ExaminedRecord`. */
export const EXAMINED = 'app-examined';

/** Operations that record the results of checks, and are not requests. */
export const CHECK_RECORDS: readonly string[] = [VERDICT, EXAMINED];

/** For each check that ran, its number of cases and a remark. */
export type ExaminedRecord = Partial<
  Record<ApplicationCheck, { readonly cases: number; readonly note?: string }>
>;
