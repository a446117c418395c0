/** Which errors of a legal schema change are internal, and which of those a fault can cause. */

import { ER } from '../../base/error-codes.ts';
import { codeOf, isOutOfSpace } from '../errors/errors.ts';
import type { Symptom } from '../errors/symptoms.ts';
import { errorKindOf } from '../statements/error-kinds.ts';

/** MySQL's codes, which are lower, name a problem of the statement or its table. */
const FIRST_CODE_OF_TIDB = 8000;
const WITHOUT_REASON: readonly number[] = [ER.UNKNOWN_ERROR, ER.INTERNAL_ERROR];

/** The release, the account, the machine or another change does not allow it. */
const REFUSALS: readonly number[] = [
  ER.UNSUPPORTED_DDL_OPERATION,
  ER.GLOBAL_INDEX_NOT_EXPLICITLY_SET,
  ER.PRIVILEGE_CHECK_FAIL,
  ER.INGEST_CHECK_ENV_FAILED,
  ER.COLUMN_IN_CHANGE,
];

/**
 * A job also uses etcd, PD's HTTP API and TiKV's importer, and wraps their errors in its own. Every
 * outage of any server can cause a long wait, and every change of a region a lost lock.
 */
const OF_MESSAGE: readonly (readonly [RegExp, Symptom])[] = [
  [/etcdserver|lease not found|not (?:a |the )?(?:ddl )?owner|job meta changed/i, 'long wait'],
  [/context canceled|deadline exceeded|timed? ?out|unavailable|server ?is ?busy/i, 'long wait'],
  [/rpc error|dial tcp|connection|broken pipe|\bEOF\b|pd http|\[PD:/i, 'long wait'],
  [
    /epoch.?not.?match|not?.?leader|region.?not.?found|scan.?region|proposal.?dropped/i,
    'lost lock',
  ],
];

/** @param error one that has ended a statement, which is repeated while servers are unavailable */
export function isInternalJobError(error: string): boolean {
  const kind = errorKindOf(error);
  if (kind !== 'unfamiliar') return kind === 'internal' || kind === 'panic';
  const code = codeOf(error);
  if (REFUSALS.includes(code) || isOutOfSpace(error)) return false;
  return WITHOUT_REASON.includes(code) || code >= FIRST_CODE_OF_TIDB;
}

/** A fault that explains one of these symptoms explains the error. */
export function symptomsOfJobError(error: string): Symptom[] {
  if (errorKindOf(error) !== 'unfamiliar') return [];
  return OF_MESSAGE.filter(([pattern]) => pattern.test(error)).map(([, symptom]) => symptom);
}
