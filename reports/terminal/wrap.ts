/** Width of terminal output that must not wrap on its own. */
export const TERMINAL_COLUMNS = 100;

/** Colours and the erasure of a line take no columns. */
const ESCAPE = new RegExp(String.raw`\r|${'\u001b'}\[[\d;]*[A-Za-z]`, 'g');

export function withoutEscapes(text: string): string {
  return text.replace(ESCAPE, '');
}

/** The width of prose that is wrapped in a file or a pipe too. */
export function proseWidth({ columns = TERMINAL_COLUMNS }: { readonly columns?: number }): number {
  return Math.min(columns, TERMINAL_COLUMNS);
}

/** Breaks lines at spaces, and indents their continuations. A longer word stays whole. */
export function wrap(text: string, width = TERMINAL_COLUMNS): string {
  return text
    .split('\n')
    .map((line) => {
      const indent = ' '.repeat(line.search(/\S|$/) + 2);
      return fill(line.split(' '), width, indent).join('\n');
    })
    .join('\n');
}

/**
 * Breaks a shell command with backslashes, before a flag or inside a long list. The first line has
 * no flag, because the name of the program may still be replaced by a path.
 */
export function wrapCommand(command: string, width = TERMINAL_COLUMNS): string {
  const [program = '', ...flags] = command.split(/ (?=['"]?--)/);
  const room = width - '   \\'.length;
  const lines = fill(flags, room, '').map((line) => {
    // Without spaces around it, a backslash at the end of a line joins the word again.
    const parts = /['"]/.test(line) ? [line] : fill(line.split(/(?<=,)/), room, '', '');
    return `  ${parts.join('\\\n')}`;
  });
  return [program, ...lines].join(' \\\n');
}

/**
 * Joins words to lines of at most this width.
 *
 * @param space empty if each word ends with its own separator
 */
export function fill(
  words: readonly string[],
  width: number,
  indent: string,
  space = ' ',
): string[] {
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.pop();
    const joined = last === undefined ? word : last + space + word;
    const fits = withoutEscapes(joined.trimEnd()).length <= width;
    if (last === undefined || last.trim() === '' || fits) lines.push(joined);
    else lines.push(last.trimEnd(), indent + word);
  }
  return lines;
}
