/**
 * Turns the files of `--scripts` into the scripts that a run executes. Nothing else sees the text of
 * a file, so no output can have its comments, or a statement that is left out.
 */
import { headOf } from '../../../base/sql-text/kind.ts';
import { delimiterSetBy, statementsOf } from '../../../base/sql-text/statements.ts';
import { SHELL_COMMAND, sqlOfTranscript } from '../../../base/sql-text/transcript.ts';
import { fillsTables, isIgnored, REASONS, whyLeftOut } from './left-out.ts';
import { piecesOfTest } from './mysqltest.ts';
import { groupFiles } from './script-groups.ts';
import type { ScriptPiece, SourceFile } from './source-file.ts';

/** The files that run one after the other, on the same tables. */
export interface SqlScript {
  /** The database in which it begins. TiDB's scripts refer to theirs by its name. */
  readonly database: string;
  readonly files: readonly ScriptFile[];
  /** Scripts of rank 0 run first, and a higher rank makes a later turn more likely. */
  readonly rank: number;
}

export interface ScriptFile {
  /** Its path. */
  readonly name: string;
  readonly steps: readonly ScriptStep[];
}

export type ScriptStep = SentStep | LeftOutStep;

export interface SentStep {
  readonly line: number;
  readonly sql: string;
  /** Whether the file says that it fails. */
  readonly mayFail?: true;
}

interface LeftOutStep {
  readonly line: number;
  readonly reason: string;
  /** Whether it would have created or filled a table. */
  readonly fillsTables?: true;
}

/** The part of a migration that undoes it, in the files of goose, dbmate, sql-migrate and Play. */
const DOWN_SECTION = /^(?:--|#)[ -]*(?:\+goose down|\+migrate down|migrate:down|!downs)\b/im;
const DOWN_FILE = /(?:^|[/._-])(?:down|rollback)\.sql$|(?:^|\/)U\d[\d._]*__[^/]*$/i;

export function parseScripts(sources: readonly SourceFile[]): SqlScript[] {
  const files = sources.map((source) => ({ ...source, pieces: piecesOf(source, sources.length) }));
  return groupFiles(files).map((group) => ({
    database: group[0]?.database ?? '',
    files: group.map(({ name, pieces }) => ({ name, steps: pieces.map(stepOf) })),
    rank: 0,
  }));
}

export function isMysqltest(name: string): boolean {
  return /\.test$/i.test(name);
}

function stepOf(piece: ScriptPiece): ScriptStep {
  const { line, sql, reason, mayFail } = piece;
  if (reason === undefined) return { line, sql, ...(mayFail && { mayFail }) };
  return { line, reason, ...(!mayFail && fillsTables(sql) && { fillsTables: true }) };
}

function piecesOf({ name, text, isDamaged }: SourceFile, files: number): ScriptPiece[] {
  if (files > 1 && DOWN_FILE.test(name)) return [{ line: 1, sql: '', reason: REASONS.undoes }];
  /** Why the latest PREPARE of each name was left out. */
  const prepared = new Map<string, string | undefined>();
  return (isMysqltest(name) ? piecesOfTest(text) : piecesOfSql(text))
    .filter(({ sql, reason }) => reason !== undefined || !isIgnored(sql))
    .map((piece) => {
      const [verb, statement = ''] = headOf(piece.sql, 2).map((token) => token.text);
      const known = piece.reason ?? (verb === 'execute' ? prepared.get(statement) : undefined);
      const hasLostBytes = isDamaged === true && piece.sql.includes('\ufffd');
      const reason = whyLeftOut(piece.sql, known) ?? (hasLostBytes ? REASONS.encoding : undefined);
      if (verb === 'prepare' && piece.reason === undefined) prepared.set(statement, reason);
      return { ...piece, reason };
    });
}

function piecesOfSql(text: string): ScriptPiece[] {
  const lines = text.split('\n');
  const down = DOWN_SECTION.test(text) ? lines.findIndex((line) => DOWN_SECTION.test(line)) : -1;
  const pieces: ScriptPiece[] =
    down < 0 ? [] : [{ line: down + 1, sql: '', reason: REASONS.undoes }];
  const errors = new Set<number>();
  const plain = sqlOfTranscript(down < 0 ? text : lines.slice(0, down).join('\n'), {
    add(line, what) {
      if (what === SHELL_COMMAND) pieces.push({ line, sql: '', reason: REASONS.shell });
      else if (lines[line - 1]?.trimStart().startsWith('ERROR ')) errors.add(line);
    },
  });
  for (const { sql, line, start, end, isCommand } of statementsOf(plain)) {
    // In a transcript, the client's error message follows the last line of its statement.
    const isFailed =
      errors.size > 0 && errors.has(line + plain.slice(start, end).trimEnd().split('\n').length);
    if (!isCommand) pieces.push({ line, sql, ...(isFailed && { mayFail: true }) });
    else if (delimiterSetBy(sql) === undefined) pieces.push({ line, sql, reason: REASONS.command });
  }
  return pieces.sort((a, b) => a.line - b.line);
}
