import type { Dictionary } from '../../../shared/columns/dictionary.ts';
import type { Compiled } from '../context.ts';
import type { Value } from './value.ts';

/** A shorter chunk would not repay the allocation of the cache. */
const MIN_ROWS = 512;

/**
 * Caches a comparison of a string column with a string constant by dictionary code, because a large
 * table repeats its strings. Any other comparison is returned unchanged.
 */
export function oncePerString(
  left: Compiled,
  right: Compiled,
  evaluate: Compiled['evaluate'],
): Compiled['evaluate'] {
  const position = left.column;
  const areStrings = [left, right].every(({ type }) => type.kind === 'string' && !type.json);
  if (position === undefined || !right.constant || !areStrings) return evaluate;
  let dictionary: Dictionary | undefined;
  let constant: Value = null;
  /** The result plus 1, or 0 if it is not known yet. */
  let results: Uint8Array;
  return (ctx, chunk, row) => {
    const column = chunk.columns[position];
    if (chunk.length < MIN_ROWS || column?.kind !== 'string' || column.allNull) {
      return evaluate(ctx, chunk, row);
    }
    // A cached plan is executed with other parameters.
    const value = right.evaluate(ctx, chunk, row);
    const code = column.codes[row] as number;
    if (value === null || code < 0) return null;
    if (value !== constant || column.dictionary !== dictionary) {
      constant = value;
      dictionary = column.dictionary;
      results = new Uint8Array(dictionary.strings.length);
    }
    if (code >= results.length) return evaluate(ctx, chunk, row);
    results[code] ||= Number(evaluate(ctx, chunk, row)) + 1;
    return (results[code] as number) - 1;
  };
}
