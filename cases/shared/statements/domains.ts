/** The values that the columns of built-in queries can have. */
import type { ColumnDomain } from '../../../checker/statements/record.ts';
import { asInteger } from '../responses.ts';

export const INTEGERS: ColumnDomain = {
  text: 'an integer',
  has: (value) => asInteger(value) !== undefined,
};

export function integersFrom(least: number, most = Number.POSITIVE_INFINITY): ColumnDomain {
  const range = Number.isFinite(most) ? `from ${least} to ${most}` : `of at least ${least}`;
  return {
    text: `an integer ${range}`,
    has(value) {
      const integer = asInteger(value);
      return integer !== undefined && integer >= least && integer <= most;
    },
  };
}

export const NON_NEGATIVE = integersFrom(0);

export function stringsLike(pattern: RegExp, text: string): ColumnDomain {
  return { text, has: (value) => typeof value === 'string' && pattern.test(value) };
}
