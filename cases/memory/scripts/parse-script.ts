/**
 * Turns the files of `--scripts` into the scripts that a run executes. Nothing else sees the text of
 * a file, so no output can have its comments, or a statement that is left out.
 */
import { beginsWith, headOf } from '../../../base/sql-text/kind.ts';
import { delimiterSetBy, statementsOf } from '../../../base/sql-text/statements.ts';
import { namesOf } from '../../../base/sql-text/tables.ts';
import { codeTokensOf } from '../../../base/sql-text/tokens.ts';
import { SHELL_COMMAND, sqlOfTranscript } from '../../../base/sql-text/transcript.ts';
import { dumpedTableOf, piecesOfCsv } from './dumped-csv.ts';
import { fillsTables, isIgnored, REASONS, whyLeftOut, withoutPlacement } from './left-out.ts';
import { piecesOfTest } from './mysqltest.ts';
import { queryRankOf } from './query-rank.ts';
import { groupFiles } from './script-groups.ts';
import {
  isMysqltest,
  type ScriptPiece,
  type SkippedFile,
  type SourceFile,
  type SplitFile,
  withoutGzip,
} from './source-file.ts';
import { undoesMigration } from './undo-files.ts';

/** The files that run one after the other, on the same tables. */
export interface SqlScript {
  /** The database in which it begins. TiDB's scripts refer to theirs by its name. */
  readonly database: string;
  readonly files: readonly ScriptFile[];
  /** Scripts of rank 0 run first, and a higher rank makes a later turn more likely. */
  readonly rank: number;
  /** The files that belong to no script. The first script reports them for the whole run. */
  readonly skipped?: readonly SkippedFile[];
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
  /** See `query-rank.ts`. */
  readonly queryRank?: number;
}

/** The part of a migration that undoes it, in the files of goose, dbmate, sql-migrate and Play. */
const DOWN_SECTION = /^(?:--|#)[ -]*(?:\+goose down|\+migrate down|migrate:down|!downs)\b/im;

export function parseScripts(
  sources: readonly SourceFile[],
  unread: readonly SkippedFile[] = [],
): SqlScript[] {
  const all = split(sources);
  const names = new Set(all.map(({ name }) => withoutGzip(name).toLowerCase()));
  const undoing = new Set(all.filter((file) => undoesMigration(file, names)));
  // Without any other file, these are what the user wants to run.
  if (undoing.size === all.length) undoing.clear();
  const skipped = [
    ...unread,
    ...[...undoing].map(({ name }) => ({ name, reason: REASONS.undoes, mayHoldData: false })),
  ];
  return groupFiles(all.filter((file) => !undoing.has(file))).map((group, at) => ({
    database: group[0]?.database ?? '',
    files: group.map(({ name, pieces }) => ({ name, steps: pieces.map(stepOf) })),
    rank: 0,
    ...(at === 0 && skipped.length > 0 && { skipped }),
  }));
}

/** The CSV files are read last, because their headers are compared with the tables. */
function split(sources: readonly SourceFile[]): SplitFile[] {
  const files = sources.map((source) => {
    const { name, text } = source;
    if (dumpedTableOf(name) !== undefined) return { ...source, pieces: [] };
    return judged(source, isMysqltest(name) ? piecesOfTest(text) : piecesOfSql(text));
  });
  const definedNames = files
    .flatMap(({ pieces }) => pieces)
    .filter(({ sql }) => beginsWith(sql, 'create table', 'alter table'))
    .flatMap(({ sql }) => [...namesOf(codeTokensOf(sql))]);
  const known = new Set(definedNames);
  return files.map((file) => {
    const table = dumpedTableOf(file.name);
    return table === undefined ? file : judged(file, piecesOfCsv(file.text, table, known));
  });
}

function stepOf(piece: ScriptPiece): ScriptStep {
  const { line, sql, reason, mayFail } = piece;
  if (reason === undefined) return { line, sql, ...(mayFail && { mayFail }) };
  if (mayFail) return { line, reason };
  const queryRank = queryRankOf(sql);
  return {
    line,
    reason,
    ...(fillsTables(sql) && { fillsTables: true }),
    ...(queryRank > 0 && { queryRank }),
  };
}

/** Gives each statement that must not be sent its reason. */
function judged(source: SourceFile, written: readonly ScriptPiece[]): SplitFile {
  /** Why the latest PREPARE of each name was left out. */
  const prepared = new Map<string, string | undefined>();
  const pieces = written
    .filter(({ sql, reason }) => reason !== undefined || !isIgnored(sql))
    .map((piece) => {
      const [verb, statement = ''] = headOf(piece.sql, 2).map((token) => token.text);
      const known = piece.reason ?? (verb === 'execute' ? prepared.get(statement) : undefined);
      const hasLostBytes = source.isDamaged === true && piece.sql.includes('\ufffd');
      const reason = whyLeftOut(piece.sql, known) ?? (hasLostBytes ? REASONS.encoding : undefined);
      if (verb === 'prepare' && piece.reason === undefined) prepared.set(statement, reason);
      return { ...piece, reason };
    });
  return { ...source, pieces };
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
    if (!isCommand)
      pieces.push({ line, sql: withoutPlacement(sql), ...(isFailed && { mayFail: true }) });
    else if (delimiterSetBy(sql) === undefined) pieces.push({ line, sql, reason: REASONS.command });
  }
  return pieces.sort((a, b) => a.line - b.line);
}
