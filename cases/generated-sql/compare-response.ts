/** Compares the response to a write with its effect on the reference model. */
import { counted } from '../../base/counted.ts';
import { SERVER_DEFECTS } from '../../checker/statements/error-kinds.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { QueryResult } from '../../cluster/shared/session.ts';
import { failureText, isErrorOf } from '../shared/responses.ts';
import type { Effect } from './model/apply-write.ts';
import type { ServerTraits } from './server.ts';
import type { Transcript } from './transcript.ts';

/** Throws `MismatchFound`. */
export function compareResponse(
  effect: Effect,
  response: QueryResult | SqlError,
  transcript: Transcript,
  server: ServerTraits,
): void {
  const { error, affected } = effect;
  const facts = { check: 'writes', expected: expectationOf(effect, server) } as const;
  transcript.count('writes');
  if (response instanceof SqlError) {
    if (error === undefined || isErrorOf(response, ...SERVER_DEFECTS)) {
      const observed = `error ${failureText(response)}`;
      throw transcript.mismatch({ ...facts, observed, code: response.code });
    }
    transcript.count('violations');
    return;
  }
  const rows = response.affectedRows;
  const isRightCount = !affected || rows === affected.changed || rows === affected.found;
  if (error === undefined && isRightCount) return;
  // A known defect, which `overcount.ts` describes. It leaves the right rows in the table.
  if (server.dialect === 'tidb' && server.countsFoundRows && rows === affected?.foundInJoin) {
    transcript.count('overcounted');
  } else throw transcript.mismatch({ ...facts, observed: rowsAffected(rows) });
}

function expectationOf({ error, affected }: Effect, { countsFoundRows }: ServerTraits): string {
  if (error !== undefined) return `error ${error}`;
  if (affected === undefined) return 'success';
  const { changed, found = changed } = affected;
  return countsFoundRows && found !== changed ? rowsFound(found) : rowsAffected(changed);
}

export function rowsAffected(rows: number): string {
  return `${counted(rows, 'row')} affected`;
}

export function rowsFound(rows: number): string {
  return `${rowsAffected(rows)} with CLIENT_FOUND_ROWS (mysql2 and JDBC set it, the mysql client does not)`;
}
