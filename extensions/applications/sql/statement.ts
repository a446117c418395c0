import { kindOf as kindOfText } from '../../../base/sql-text/kind.ts';
import { replaceLexemes } from '../../../base/sql-text/lexer.ts';
import { codeTokensOf, mentions } from '../../../base/sql-text/tokens.ts';
import type { Parameter } from '../../../cluster/shared/datum.ts';
import { withValues } from '../../../cluster/wire/bound-values.ts';
import type { SequenceResponse } from '../../../reports/model/sequence.ts';

/** A request, or one transaction or statement of background work. */
export interface Activity {
  /** `pay #12` once it is in the history; `background work on connection 4`. */
  name: string;
  /** Its index in the history. */
  op?: number;
  readonly statements: AppStatement[];
  /** Its requests to stubs. */
  readonly calls: StubCall[];
  readonly instance: string;
}

export interface StubCall {
  readonly atUs: number;
  readonly host: string;
  /** Method and path: `POST /charge`. */
  readonly text: string;
  /** The start of the request's body. */
  body?: string;
  response?: SequenceResponse;
}

/** A statement of the application, as the database's end of its connection saw it. */
export interface AppStatement {
  readonly atUs: number;
  readonly instance: string;
  readonly node: string;
  readonly connection: number;
  readonly sql: string;
  readonly params: readonly Parameter[];
  readonly activity: Activity;
  /** Whether it was sent inside a transaction. */
  readonly inTransaction: boolean;
  /** Start timestamp of that transaction, if it had something to commit. */
  readonly startTs: number | undefined;
  /** Known to the simulation even if the response is lost; absent if its node died first. */
  effect?: 'not sent' | 'failed' | 'read' | 'wrote';
  /** The AUTO_INCREMENT value of the first row that it inserted. */
  insertId?: string | undefined;
  /** The response that the application received; absent while it waits. */
  response?: SequenceResponse;
}

/** Stands for the SQL of an attempt to connect. */
export const CONNECT = 'connect';

export type StatementKind =
  | 'begin'
  | 'commit'
  | 'rollback'
  | 'write'
  | 'locking read'
  | 'read'
  | 'other';

export function kindOf(sql: string): StatementKind {
  const kind = kindOfText(sql);
  if (kind === 'begin' || kind === 'commit' || kind === 'rollback' || kind === 'write') return kind;
  const tokens = kind === 'read' ? codeTokensOf(sql) : [];
  if (!mentions(tokens, 'from')) return 'other';
  const waits = mentions(tokens, 'for update') && !mentions(tokens, 'nowait', 'skip locked');
  return waits ? 'locking read' : 'read';
}

/** Whether the application has received an error for it, or has lost its connection. */
export function hasFailed({ response }: AppStatement): boolean {
  return response !== undefined && response.outcome !== 'ok';
}

export function isWrite({ sql }: AppStatement): boolean {
  return kindOf(sql) === 'write';
}

export function touchesRows(sql: string): boolean {
  return ['write', 'locking read', 'read'].includes(kindOf(sql));
}

/** The statement without its values, by which two executions are recognized as the same. */
export function shapeOf(sql: string): string {
  return replaceLexemes(sql, (lexeme, kind) => {
    if (kind === 'string') return '?';
    // A tracing library puts the number of a request into a comment.
    return lexeme.replaceAll(/\b\d+\b/g, '?');
  });
}

/** Longer statements are truncated in violations. */
const TEXT_CHARS = 300;

/** The statement on one line, with the values of its placeholders. */
export function textOf({ sql, params }: Pick<AppStatement, 'sql' | 'params'>): string {
  const line = withValues(sql, params);
  return line.length > TEXT_CHARS ? `${line.slice(0, TEXT_CHARS)}…` : line;
}
