import { GENERAL_CI, UNICODE_9_CI, UNICODE_CI, type Weights } from './weights.ts';

/** A collation under which different characters can be equal. */
interface Folding {
  readonly weights: Weights;
  /** Trailing spaces are significant. */
  readonly noPad?: true;
}

/** Any other collation compares characters by their codes, under PAD SPACE. */
const FOLDINGS: ReadonlyMap<string | undefined, Folding> = new Map([
  ['utf8_general_ci', { weights: GENERAL_CI }],
  ['utf8_unicode_ci', { weights: UNICODE_CI }],
  ['utf8mb4_general_ci', { weights: GENERAL_CI }],
  ['utf8mb4_unicode_ci', { weights: UNICODE_CI }],
  ['utf8mb4_0900_ai_ci', { weights: UNICODE_9_CI, noPad: true }],
]);

/** Whether different strings can be equal, apart from trailing spaces. */
export function folds(collation: string | undefined): boolean {
  return FOLDINGS.has(collation);
}

/** The sort key of a string: equal strings have the same key, and keys sort as the strings do. */
export function sortKey(text: string, collation: string | undefined): string {
  const folding = FOLDINGS.get(collation);
  if (folding === undefined) return trimEnd(text);
  return weightsOf(folding.noPad === true ? text : trimEnd(text), collation).join('');
}

/** The weights of each character of a string. */
export function weightsOf(text: string, collation: string | undefined): string[] {
  const folding = FOLDINGS.get(collation);
  const characters = [...text];
  if (folding === undefined) return characters;
  return characters.map((each) => folding.weights.of(each.codePointAt(0) as number));
}

/** Removes trailing spaces. */
export function trimEnd(text: string): string {
  let end = text.length;
  while (end > 0 && text.charCodeAt(end - 1) === 32) end--;
  return end === text.length ? text : text.slice(0, end);
}
