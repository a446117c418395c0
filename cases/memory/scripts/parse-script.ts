/** Splits plain SQL, and the scripts of mysqltest and of TiDB's mysql-tester, into statements. */

/** A file of `--scripts`. */
export interface SqlScript {
  /** Its path. */
  readonly name: string;
  /** The database in which it begins. TiDB's scripts refer to theirs by its name. */
  readonly database: string;
  readonly text: string;
  /** Scripts with a lower rank run first. */
  readonly rank: number;
}

export interface ParsedScript {
  readonly statements: readonly string[];
  /** The directives that are not supported, and the statements of other connections. */
  readonly unsupported: number;
}

/** These describe the recorded output, which the execution with ample memory replaces. */
const OF_OUTPUT = /^(?:error|echo|sorted_result|(?:en|dis)able_\w+|replace_\w+|\w+_results)$/;
const COMMANDS =
  /^(?:connect|connection|disconnect|delimiter|source|let|eval|exec|send|reap|sleep|real_sleep|inc|dec|while|if|die|exit|skip|\w+_file)$/;

const LINE = /[^\n]*/y;
const BLANK = /\s*/y;
const DIRECTIVE = /^(--\s*)?([a-z_]+)(?![\w$])\s*(.*)/is;
const OPAQUE = String.raw`'[^'\\]*(?:\\.[^'\\]*)*'|"[^"\\]*(?:\\.[^"\\]*)*"|\x60[^\x60]*\x60|/\*.*?\*/|(?:#|--\s)[^\n]*`;
const OPAQUE_OR_NO_BREAK = new RegExp(`${OPAQUE}|\u00a0`, 'gs');

export function parseScript({ name, text }: Pick<SqlScript, 'name' | 'text'>): ParsedScript {
  const isMysqltest = name.endsWith('.test');
  const statements: string[] = [];
  let unsupported = 0;
  let delimiter = ';';
  let isOnDefault = true;
  for (let at = matchAt(BLANK, text, 0).length; at < text.length; ) {
    const line = matchAt(LINE, text, at);
    const isLine = /^(?:--|#|delimiter\s)/i.test(line);
    const piece = isLine ? line : text.slice(at, endOfStatement(text, at, delimiter));
    at += piece.length + (isLine ? 0 : delimiter.length);
    at += matchAt(BLANK, text, at).length;
    const [, dashes, word = '', argument = ''] = DIRECTIVE.exec(piece) ?? [];
    const command = isMysqltest || (!dashes && isLine) ? word.toLowerCase() : '';
    if (command === 'delimiter') delimiter = delimiterIn(argument, delimiter, isMysqltest);
    else if (COMMANDS.test(command)) {
      unsupported++;
      if (command.includes('connect'))
        isOnDefault = command === 'disconnect' || /^default\b/.test(argument);
    } else if (isLine || OF_OUTPUT.test(command) || piece.trim() === '') continue;
    else if (isOnDefault) statements.push(withPlainSpaces(piece.trim()));
    else unsupported++;
  }
  return { statements, unsupported };
}

/** SQL from a web page has no-break spaces, which TiDB does not parse. In quotes they are data. */
function withPlainSpaces(sql: string): string {
  return sql.replaceAll(OPAQUE_OR_NO_BREAK, (part) =>
    /^['"`]/.test(part) ? part : part.replaceAll('\u00a0', ' '),
  );
}

/** mysqltest ends the command with the old delimiter, which MySQL's client does not. */
function delimiterIn(argument: string, old: string, isMysqltest: boolean): string {
  const word = argument.trim();
  const hasOld = isMysqltest && word !== old && word.endsWith(old);
  return (hasOld ? word.slice(0, -old.length).trim() : word) || old;
}

function matchAt(pattern: RegExp, text: string, at: number): string {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0] ?? '';
}

function endOfStatement(text: string, from: number, delimiter: string): number {
  const pattern = new RegExp(`(${delimiter.replaceAll(/\W/g, '\\$&')})|${OPAQUE}`, 'gs');
  pattern.lastIndex = from;
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text))
    if (match[1] !== undefined) return match.index;
  return text.length;
}
