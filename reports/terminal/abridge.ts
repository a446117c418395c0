import { shortened } from './terminal.ts';

/** A remark in brackets, with at most one level of them inside. `bank(3)` is none. */
const REMARK = / \((?:[^()]|\([^()]*\))*\)(?=[\s,.:;]|$)/g;
/** Where a sentence may end, the strongest break first. */
const BREAKS = [/[;:.] /g, /, (?!but\b)/g];

/**
 * Shortens a sentence to at most `most` characters by leaving out whole parts: its remarks in
 * brackets, the last first, and then its last clauses. Only a sentence that has no such part ends
 * with an ellipsis.
 */
export function abridged(sentence: string, most: number): string {
  // Nothing beyond this can remain, and a cause may quote thousands of rows.
  let text = sentence.slice(0, 8 * most);
  for (const { 0: remark, index } of [...text.matchAll(REMARK)].reverse()) {
    if (text.length <= most) break;
    if (isOutsideQuotes(text, index))
      text = text.slice(0, index) + text.slice(index + remark.length);
  }
  if (text.length <= most) return text;
  const ends = BREAKS.flatMap((gap) => [...text.matchAll(gap)].map(({ index }) => index).reverse());
  // A first clause that is very short, such as `tidb-1, connection 223`, says nothing by itself.
  const end = ends.find((at) => at <= most && at >= most / 4 && isOutsideQuotes(text, at));
  return end === undefined ? shortened(text, most) : text.slice(0, end);
}

/** Also outside brackets. */
function isOutsideQuotes(text: string, at: number): boolean {
  const times = (sign: string): number => text.slice(0, at).split(sign).length - 1;
  return times('"') % 2 === 0 && times('(') <= times(')') && times('[') <= times(']');
}

/** A sentence without its remarks in brackets. */
export function withoutRemarks(sentence: string): string {
  return sentence.replace(REMARK, '');
}
