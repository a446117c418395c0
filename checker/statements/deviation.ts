/** Compares a response with those that its statement has declared. */

import { counted } from '../../base/counted.ts';
import { ER } from '../../base/error-codes.ts';
import { assignmentsIn } from '../../base/sql-text/assignments.ts';
import { beginsWith } from '../../base/sql-text/kind.ts';
import { codeTokensOf, mentions } from '../../base/sql-text/tokens.ts';
import type { QueryResult } from '../../cluster/shared/session.ts';
import { codeOf, unwrapped } from '../errors/errors.ts';
import { type ErrorKind, NEED_DECLARATION } from './error-kinds.ts';
import type { PossibleResponses, PossibleRows, ReturnedRow } from './record.ts';

export const ONE_ROW: PossibleRows = { least: 1, most: 1 };

const NONE_AFFECTED: readonly number[] = [0];
const QUOTED_CHARACTERS = 160;

export interface Deviation {
  /** One word, for the signature: `missing-row`, or the code of an error. */
  readonly name: string;
  /** What the statement did, as a predicate. */
  readonly observed: string;
  readonly expected: string;
  /** The condition under which it is possible after all. */
  readonly unless?: 'lock was lost' | 'transaction fails';
}

/** What the kind of server adds to every declaration. */
export interface JudgedServer {
  /** Other databases lock plain reads under SERIALIZABLE, or report a conflict at any statement. */
  readonly isTidb: boolean;
  /** Whether a node may not know a new table yet. */
  readonly mayLag: boolean;
  /** The simulation has no error that Wavetank does not know. */
  readonly hasOnlyKnownErrors: boolean;
}

export function deviationOfResult(
  sql: string,
  possible: PossibleResponses,
  result: QueryResult,
): Deviation | undefined {
  const { failsWith, affectedRows = NONE_AFFECTED } = possible;
  if (failsWith !== undefined) {
    return {
      name: `without-${failsWith}`,
      observed: 'succeeded',
      expected: `error ${failsWith}`,
      ...(failsWith === ER.LOCK_WAIT_TIMEOUT && { unless: 'lock was lost' }),
    };
  }
  if (!affectedRows.includes(result.affectedRows)) {
    const needsLostLock = result.affectedRows === possible.affectedAfterLostLock;
    return {
      name: 'affected-rows',
      observed: `affected ${counted(result.affectedRows, 'row')}`,
      expected: `a count of ${[...new Set(affectedRows)].sort((a, b) => a - b).join(' or ')}`,
      ...(needsLostLock && { unless: 'transaction fails' }),
    };
  }
  const rows = possible.rows ?? (sql.startsWith('SELECT @@') ? ONE_ROW : undefined);
  return rows && deviationOfRows(rows, result.rows);
}

function deviationOfRows(
  possible: PossibleRows,
  rows: readonly ReturnedRow[],
): Deviation | undefined {
  const { least, most, columns = [], areDistinct } = possible;
  if (rows.length < least || rows.length > most) {
    const isShort = rows.length < least;
    const bound = isShort ? 'at least ' : 'at most ';
    return {
      name: isShort ? 'missing-row' : 'extra-row',
      observed: `returned ${counted(rows.length, 'row')}`,
      expected: `${least === most ? '' : bound}${counted(isShort ? least : most, 'row')}`,
    };
  }
  for (const [at, domain] of columns.entries()) {
    const wrong = rows.find((row) => !domain.has(row[at]));
    if (wrong === undefined) continue;
    const observed = `returned ${textOf(wrong[at])} in column ${at + 1}`;
    return { name: 'wrong-value', observed, expected: domain.text };
  }
  if (!areDistinct || new Set(rows.map((row) => row[0])).size === rows.length) return undefined;
  return { name: 'extra-row', observed: 'returned a key twice', expected: 'distinct keys' };
}

function textOf(value: ReturnedRow[number] | undefined): string {
  if (typeof value !== 'object' || value === null)
    return String(value ?? 'NULL').slice(0, QUOTED_CHARACTERS);
  return String(value.kind === 'real' ? value.value : Number(`${value.unscaled}e${-value.scale}`));
}

export function isDeclared({ errors, failsWith }: PossibleResponses, error: string): boolean {
  const code = codeOf(unwrapped(error));
  return code === failsWith || errors?.includes(code) === true;
}

/** For an error that is not declared. */
export function deviationOfError(
  sql: string,
  possible: PossibleResponses,
  { error, kind }: { readonly error: string; readonly kind: ErrorKind },
  server: JudgedServer,
): Deviation | undefined {
  const code = codeOf(error);
  const failed = {
    name: String(code),
    observed: `failed with error ${error.slice(0, QUOTED_CHARACTERS)}`,
  };
  if (kind === 'lock conflict' && server.isTidb) {
    if (possible.holdsItsLocks)
      return { ...failed, expected: 'no conflict, because the same write had just succeeded' };
    if (takesNoLock(sql)) return { ...failed, expected: 'no conflict, because it takes no lock' };
  }
  if (possible.mayBeRefused || (kind === 'missing table' && server.mayLag)) return undefined;
  const isUnknown = kind === 'unfamiliar' && server.hasOnlyKnownErrors;
  if (!isUnknown && !NEED_DECLARATION.includes(kind)) return undefined;
  // After a lost lock, TiDB uses its cached row beside the index entries of a newer one.
  const isOfIndex = possible.isContended && code === ER.DUP_ENTRY && !error.includes('PRIMARY');
  return {
    ...failed,
    expected: possible.failsWith ? `error ${possible.failsWith}` : 'a result',
    ...(isOfIndex && { unless: 'lock was lost' }),
  };
}

function takesNoLock(sql: string): boolean {
  if (beginsWith(sql, 'set')) return assignmentsIn(sql).every(({ scope }) => scope !== 'global');
  if (beginsWith(sql, 'select')) return !mentions(codeTokensOf(sql), 'for update');
  return beginsWith(sql, 'begin', 'rollback', 'savepoint');
}
