/** The parameters of prepared statements. */
import { asParameter } from '../../../checker/contract/scenario-sql.ts';
import type { Choices } from '../../shared/choices.ts';

/** As parameters, bounds and limits leave the types of the result as they are. */
const BOUND = /(?<=[<>] |LIMIT |LIMIT \d+, )\d+\b/g;

/** The start of a condition on the rows of `t`. */
const CONDITION = / t WHERE /;

/** Turns about half of the bounds into parameters, and may add a long one that every row passes. */
export function withParameters(choices: Choices, sql: string): string {
  const bound = sql.replaceAll(BOUND, (value) => (choices.oneIn(2) ? asParameter(value) : value));
  if (choices.oneIn(2)) return bound;
  const long = asParameter(`REPEAT('x', ${choices.pick([100, 5000])})`);
  return bound.replace(CONDITION, (start) => `${start}t.id + LENGTH(${long}) > 0 AND `);
}

/** Below the default `max_allowed_packet`, and more than a statement may leave untracked. */
const HUGE_BYTES = 48_000_000;

/** A statement that holds nothing but its parameter, for long enough to be profiled. */
export function holdingParameter(): string {
  return `SELECT CRC32(${asParameter(`REPEAT('x', ${HUGE_BYTES})`)}), SLEEP(2)`;
}
