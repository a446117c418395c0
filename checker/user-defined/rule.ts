import type { Harm } from '../../rules/harm.ts';
import type { Op } from '../history.ts';

/** Violation of a rule. */
export interface Breach {
  /** One sentence for the report. */
  readonly cause: string;
  /** `index` of each operation that shows the violation, the earliest first. */
  readonly ops?: readonly number[];
  /**
   * What the violation means for users; default `wrong answer`. `lost data` and `corrupt data` are
   * never offered for `expected-findings`.
   */
  readonly harm?: Harm;
}

/** Examines the whole history, and returns a violation of the rule or undefined. */
export type Rule = (history: readonly Op[]) => Breach | string | undefined;
