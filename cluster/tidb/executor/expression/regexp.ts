import { RE2JS, RE2JSException } from 're2js';
import { ER } from '../../../../base/error-codes.ts';
import { SqlError } from '../../../shared/errors.ts';

/**
 * Regular expressions with the syntax and the linear matching time of RE2, as in TiDB. JavaScript's
 * engine backtracks, so one pattern could block the whole simulator.
 */

export interface Regexp {
  test(text: string): boolean;
}

/**
 * Throws error 1139 for an invalid pattern.
 *
 * @param flags any of `i`, `m` and `s`
 */
export function compileRegexp(source: string, flags: string): Regexp {
  const mode =
    (flags.includes('i') ? RE2JS.CASE_INSENSITIVE : 0) |
    (flags.includes('m') ? RE2JS.MULTILINE : 0) |
    (flags.includes('s') ? RE2JS.DOTALL : 0);
  try {
    return RE2JS.compile(source, mode);
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    throw new SqlError(ER.REGEXP_ERROR, `Got error '${error.message}' from regexp`);
  }
}
