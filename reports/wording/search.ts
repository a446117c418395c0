/** The search fields of all pages. Whatever a page prints can be pasted into them. */

/** TiDB's log has several spellings for the connection that a page calls `connection 223`. */
const CONNECTION = /\bconn(?:ection|_?id)?[ =:]+(\d+)/gi;
/** Logs and histories have other names for these timestamps, so only the number counts. */
const TIMESTAMP_LABEL =
  /\b(?:(?:(?:txn)?start|commit|for_update|read)_?)?(?:ts|timestamp)[ =:]+(?=[\d…])/gi;
const PUNCTUATION = /^[("'“]+|[)"'”,.;:]+$/g;

/**
 * The patterns that a text must all contain. A word matches at the start of a word in any case, so
 * `valid` does not find `invalid`. A number matches only as a whole, and `…7808` by its last digits.
 */
export function patternsOf(query: string): RegExp[] {
  const connections = [...query.matchAll(CONNECTION)].map(
    ([, id]) => new RegExp(`\\bconn(?:ection|_?id)?[ =:]${id}(?!\\d)`, 'i'),
  );
  const words = query
    .replace(CONNECTION, ' ')
    .replace(TIMESTAMP_LABEL, ' ')
    .split(/\s+/)
    .map((word) => word.replace(PUNCTUATION, ''))
    .filter((word) => word !== '' && word !== '…');
  return [...connections, ...words.map(patternOf)];
}

/** Whether a text has everything that a reader has typed. */
export function searchFor(query: string): (text: string) => boolean {
  const patterns = patternsOf(query);
  return (text) => patterns.every((pattern) => pattern.test(text));
}

function patternOf(word: string): RegExp {
  const [first = '', ...rest] = word.replace(/…$/, '');
  const tail = rest.map(inAnyCase).join('') + (/\d$/.test(word) ? '(?!\\d)' : '');
  if (first === '…') return new RegExp(tail);
  if (/\d/.test(first)) return new RegExp(`(?<!\\d)${first}${tail}`);
  if (!/[a-z]/i.test(first)) return new RegExp(inAnyCase(first) + tail);
  // A capital also starts a word inside a name such as `ErrTiKVServerTimeout`.
  const start = `(?:(?<![A-Za-z])${inAnyCase(first)}|(?<=[a-z])${first.toUpperCase()})`;
  return new RegExp(start + tail);
}

function inAnyCase(char: string): string {
  if (char === '…') return '\\d*';
  if (/[a-z]/i.test(char)) return `[${char.toLowerCase()}${char.toUpperCase()}]`;
  return char.replace(/[$()*+.?[\\\]^{|}]/, '\\$&');
}
