/** The assignments of a SET statement. */
import { firstWordOf } from './kind.ts';
import { codeTokensOf, isSymbol, listAt, type Token } from './tokens.ts';

export interface SetAssignment {
  /** `unknown`: it is not of the form `name = value`, as in SET NAMES. */
  readonly scope: 'user' | 'session' | 'global' | 'unknown';
  /** Without `@@` and its scope; for an unknown form its first word. */
  readonly name: string;
  readonly value: readonly Token[];
  /** All its tokens; at least one. */
  readonly tokens: readonly Token[];
}

const SCOPES = ['session', 'local', 'global', 'instance', 'persist', 'persist_only'];

/** @param statement starts with SET, and has no hints */
export function assignmentsOf(statement: readonly Token[]): SetAssignment[] {
  return listAt(statement, 1)
    .filter((tokens) => tokens.length > 0)
    .map(assignmentOf);
}

function assignmentOf(tokens: readonly Token[]): SetAssignment {
  const keyword = SCOPES.find((word) => tokens[0]?.kind === 'word' && tokens[0].text === word);
  const [target, operator, ...value] = tokens.slice(keyword === undefined ? 0 : 1);
  const { kind, text = '' } = target ?? {};
  const isAssigned = isSymbol(operator, '=') || isSymbol(operator, ':=');
  const isUser = kind === 'variable' && !text.startsWith('@@');
  if (isUser && keyword === undefined) return { scope: 'user', name: text, value, tokens };
  const [, prefix = keyword ?? 'session', name = ''] =
    /^(?:@@(?:(\w+)\.)?)?(.*)$/s.exec(text) ?? [];
  const isGlobal = [prefix, keyword ?? prefix].some((one) => one !== 'session' && one !== 'local');
  const scope = isGlobal ? 'global' : isAssigned ? 'session' : 'unknown';
  return { scope, name, value, tokens };
}

/** The assignments of a statement; none unless it is a SET. */
export function assignmentsIn(sql: string): SetAssignment[] {
  return firstWordOf(sql) === 'set' ? assignmentsOf(codeTokensOf(sql)) : [];
}

export function setsVariable(sql: string, variable: string): boolean {
  return assignmentsIn(sql).some(({ name }) => name === variable);
}
