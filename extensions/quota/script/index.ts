/**
 * Converts a user's file into plain SQL statements. The file may be a dump, the output of SHOW
 * CREATE TABLE, or the script of a bug report. Each step edits the text and keeps its line numbers.
 * No step here is a safety check: `guard/` reads the result again, and checks exactly the text that
 * the server will receive.
 */

import { stripVTControlCharacters } from 'node:util';
import { UsageError } from '../../../base/usage-error.ts';
import { lexemesOf, RefusedSql } from '../guard/tokens.ts';
import { type Script, withoutDirectives } from './directives.ts';
import { withoutExecutableComments } from './executable-comments.ts';
import { Ignored } from './ignored.ts';
import { sqlOfTranscript } from './transcript.ts';

const WIDE_SPACE = /[\u00a0\u2000-\u200a\u202f\u205f\u3000]/g;
const ZERO_WIDTH = /\u200b|\u2060|\ufeff/g;

export interface ReadScript extends Script {
  /** The parts that were left out, with their lines. */
  readonly ignored: readonly string[];
}

/** Throws a `UsageError` that names the line. */
export function readScript(name: string, file: string): ReadScript {
  const ignored = new Ignored();
  const sql = sqlOfTranscript(withoutColours(file).replaceAll(/\r\n?/g, '\n'), ignored);
  const text = withoutExecutableComments(withPlainSeparators(sql), ignored);
  try {
    return { ...withoutDirectives(text, ignored), ignored: ignored.texts() };
  } catch (error) {
    throw error instanceof RefusedSql ? new UsageError(error.locatedIn(name, text)) : error;
  }
}

/** A terminal's log has colour codes outside of strings; inside them alone they are data. */
function withoutColours(text: string): string {
  return lexemesOf(text).includes('\u001b') ? stripVTControlCharacters(text) : text;
}

/** Replaces `\G`, and the spaces and semicolons of web pages and input methods, outside quotes. */
function withPlainSeparators(text: string): string {
  const lexemes = lexemesOf(text);
  return lexemes
    .map((lexeme, i) => {
      if (lexeme === '\\' && /^g$/i.test(lexemes[i + 1] ?? '')) return ';';
      if (/^g$/i.test(lexeme) && lexemes[i - 1] === '\\') return '';
      if (/^(?:['"`#]|--|\/\*)/.test(lexeme)) return lexeme;
      return lexeme.replaceAll(WIDE_SPACE, ' ').replaceAll(ZERO_WIDTH, '').replaceAll('；', ';');
    })
    .join('');
}
