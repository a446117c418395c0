/** Undoes what terminals, editors and tables do to the lines of a log. */

const BRACKET = 1;
const QUOTE = 2;
const BACKSLASH = 4;

/** The brackets and quotes that are open after a fragment, given those open before it, as bits. */
export function openAfter(fragment: string, before: number): number {
  let open = before & ~BACKSLASH;
  for (let at = before & BACKSLASH ? 1 : 0; at < fragment.length; at++) {
    const code = fragment.charCodeAt(at);
    if (code === 0x5c) {
      at++;
      if (at === fragment.length) open |= BACKSLASH;
    } else if (code === 0x22) open ^= QUOTE;
    else if ((open & QUOTE) === 0 && code === 0x5b) open |= BRACKET;
    else if ((open & QUOTE) === 0 && code === 0x5d) open &= ~BRACKET;
  }
  return open;
}

/** Joins wrapped lines. A terminal wraps at a fixed column; an editor replaces a space. */
export function unwrapped(fragments: readonly string[], isFixedWidth: boolean): string {
  if (isFixedWidth) return fragments.join('');
  const last = fragments.length - 1;
  return fragments.map((each, i) => (i === last || /\s$/.test(each) ? each : `${each} `)).join('');
}

/**
 * Removes outer quoting from an entry: CSV doubles quotes, and JSON escapes them with a backslash.
 * The first quote in the text shows which it is.
 */
export function unquoted(text: string): string {
  const [first] = /\\*["“”]+/.exec(text) ?? [''];
  if (first.includes('""')) {
    const own = /^(?:[^"]+|"")*/.exec(text)?.[0] ?? text;
    return unquoted(own.replaceAll('""', '"'));
  }
  if (first.startsWith('\\')) {
    const own = /^(?:[^"\\]+|\\.)*/s.exec(text)?.[0] ?? text;
    return unquoted(own.replace(/\\(["\\/])/g, '$1').replace(/\\n$/, ''));
  }
  return /[“”]/.test(first) ? text.replace(/[“”]/g, '"') : text;
}
