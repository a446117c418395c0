/** Breaks any output at the width of a terminal, which would itself break it inside a word. */

import { fill, withoutEscapes } from './wrap.ts';

/** The start of a command that a user may paste, or of a line that continues one. */
const COMMAND = /\b(?:npx \S|npm (?:run|start)\b|node \S*[/-]|mysql -)|^ +['"]?--.* \\$/;
/** An entry for the configuration must be pasted as it is, and a table has been fitted. */
const VERBATIM = /^\s*(?:- "|[┌│├└])/;
/** A word of a shell command, with its quoted parts. */
const SHELL_WORD = /(?:'[^']*'|"[^"]*"|\S)+\s*/g;
const CONTINUATION = ' \\';
/** A backslash that continues a command between two words, or inside a list. */
const CONTINUED = /(?<=[ ,])\\\n */g;

/** A word that is longer than the terminal, such as a path, stays whole. */
export function fitLines(
  text: string,
  { columns }: { readonly columns?: number },
  platform = process.platform,
): string {
  const fit = (line: string): string =>
    !columns || withoutEscapes(line).length <= columns || VERBATIM.test(line)
      ? line
      : fitLine(line, columns);
  const fitted = text.split('\n').map(fit).join('\n');
  // cmd.exe and PowerShell continue a line with different characters, so a command stays whole.
  return platform === 'win32' ? fitted.replace(CONTINUED, '') : fitted;
}

function fitLine(line: string, columns: number): string {
  const at = line.search(COMMAND);
  const indent = ' '.repeat(hangingIndent(line, columns));
  if (at < 0) return fill(line.split(/(?<= )(?=\S)/), columns, indent, '').join('\n');
  const prose = line.slice(0, at).trimEnd();
  const words = line.slice(at).replace(/ \\$/, '').match(SHELL_WORD) ?? [];
  const command = fill(['  ', ...words], columns - CONTINUATION.length, '    ', '');
  const end = line.endsWith(CONTINUATION) ? CONTINUATION : '';
  const above = prose === '' ? '' : `${fitLine(prose, columns)}\n`;
  return above + command.join(`${CONTINUATION}\n`) + end;
}

/** The last column of an aligned line continues below itself, if that leaves it enough room. */
function hangingIndent(line: string, columns: number): number {
  const plain = withoutEscapes(line);
  const column = /^.*\S {2,}(?=\S)/.exec(plain.slice(0, columns / 2))?.[0].length;
  return column ?? plain.search(/\S/) + 2;
}
