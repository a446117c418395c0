/**
 * Converts a user's file into plain SQL statements. The file may be a dump, the output of SHOW
 * CREATE TABLE, or the script of a bug report. Each step edits the text and keeps its line numbers.
 * No step here is a safety check: `guard/` reads the result again, and checks exactly the text that
 * the server will receive.
 */

import { kindOf } from '../../../base/sql-text/kind.ts';
import { delimiterSetBy, statementsOf } from '../../../base/sql-text/statements.ts';
import { sqlOfTranscript } from '../../../base/sql-text/transcript.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { RefusedSql } from '../guard/tokens.ts';
import { type Script, withoutDirectives } from './directives.ts';
import { blanked, withoutExecutableComments } from './executable-comments.ts';
import { Ignored } from './ignored.ts';

export interface ReadScript extends Script {
  /** The parts that were left out, with their lines. */
  readonly ignored: readonly string[];
}

/** Throws a `UsageError` that names the line. */
export function readScript(name: string, file: string): ReadScript {
  const ignored = new Ignored();
  const sql = withoutDelimiters(sqlOfTranscript(file, ignored), ignored);
  const text = withoutExecutableComments(sql, ignored);
  try {
    return { ...withoutDirectives(text, ignored), ignored: ignored.texts() };
  } catch (error) {
    throw error instanceof RefusedSql ? new UsageError(error.locatedIn(name, text)) : error;
  }
}

/** Restores the semicolons after DELIMITER, which dumps use only around stored programs. */
function withoutDelimiters(text: string, ignored: Ignored): string {
  let result = '';
  let copied = 0;
  for (const { sql, line, start, end, delimiter, isCommand } of statementsOf(text)) {
    const setsDelimiter = isCommand && delimiterSetBy(sql) !== undefined;
    if (!setsDelimiter && (delimiter === ';' || delimiter === '')) continue;
    const isProgram = kindOf(sql) === 'program';
    if (isProgram) ignored.add(line, 'a trigger or stored routine, which TiDB does not have');
    const source = text.slice(start, end);
    result += text.slice(copied, start);
    result += setsDelimiter || isProgram ? blanked(source) : `${source};`;
    copied = end + delimiter.length;
  }
  return result + text.slice(copied);
}
