import type { SituationName } from '../../rules/situations.ts';
import type { VerdictKind } from '../../rules/verdict.ts';

/** A line of the table of what a result has tested. */
export interface SituationRow {
  /** As `require` names it. */
  readonly name: SituationName;
  readonly what: string;
  /** `12 times`, or `never`. */
  readonly howOften: string;
  /** Only of a mechanism of memory control that has acted or has broken a rule. */
  readonly verdict?: VerdictKind;
  /** How to provoke it if it never arose, or else what its verdict does not cover. */
  readonly remark: string;
}
