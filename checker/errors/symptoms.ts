import { ER } from '../../base/error-codes.ts';
import { codeOf } from './errors.ts';

/** All that a fault can explain. A panic, a wrong result and a leak are not among them. */
export const SYMPTOMS = {
  'lost connection': 'a connection breaks, or cannot be opened',
  'storage error': 'TiKV times out, a region is unavailable, or a commit is undetermined',
  'undetermined commit': 'TiDB closes the connection, because a store did not respond to a commit',
  'PD timeout': 'error 9001',
  'lost lock': 'a commit fails because a lock has expired or is gone',
  'long wait': 'a statement or a lock wait reaches its time limit',
} as const;

export type Symptom = keyof typeof SYMPTOMS;

/** The message of a client that has given up on a real server. */
export const NO_RESPONSE = 'timed out waiting for a response';

const OF_CODE: ReadonlyMap<number, Symptom> = new Map([
  [ER.SERVER_LOST, 'lost connection'],
  [ER.SERVER_SHUTDOWN, 'lost connection'],
  [ER.CONNECTION_KILLED, 'lost connection'],
  [ER.PD_SERVER_TIMEOUT, 'PD timeout'],
  [ER.TIKV_SERVER_TIMEOUT, 'storage error'],
  [ER.TIKV_SERVER_BUSY, 'storage error'],
  [ER.REGION_UNAVAILABLE, 'storage error'],
  [ER.TIKV_STALE_COMMAND, 'storage error'],
  [ER.TIKV_MAX_TIMESTAMP_NOT_SYNCED, 'storage error'],
  [ER.RESULT_UNDETERMINED, 'storage error'],
  [ER.INFO_SCHEMA_EXPIRED, 'storage error'],
  [ER.ERROR_DURING_COMMIT, 'storage error'],
  [ER.TXN_RETRYABLE, 'lost lock'],
  [ER.RESOLVE_LOCK_TIMEOUT, 'long wait'],
]);

/** A request to a store may have timed out, or a worker of the statement itself. */
const ANY_TIMEOUT =
  /^1105 (?!.*(?:rpc error|\[PD:|recvLoop)).*(?:context deadline exceeded|i\/o timeout)/;

/** TiDB passes many errors of client-go, of PD's client and of gRPC on with the code 1105. */
const OF_PHRASE: readonly (readonly [RegExp, Symptom])[] = [
  [/tikv aborts txn|PessimisticLockNotFound|TxnLockNotFound/, 'lost lock'],
  [/\[PD:|\bTSO\b|get timestamp|from PD/i, 'PD timeout'],
  [
    /rpc error|injected RPC error|no available connections|wait recvLoop|connection (?:refused|reset)/,
    'storage error',
  ],
  [/region unavailable|epoch_not_match|not[ _]leader|undetermined|\[tikv:900/i, 'storage error'],
];
const OF_MESSAGE = [...OF_PHRASE, [ANY_TIMEOUT, 'storage error'] as const];

export const SYMPTOM_PHRASES = OF_PHRASE.map(([phrase]) => phrase);

/**
 * The symptoms that an error may be; none if no fault can cause it.
 *
 * @param mayCommit TiDB closes the connection of a commit whose outcome it does not know
 */
export function symptomsOfError(error: string, mayCommit = false): readonly Symptom[] {
  const code = codeOf(error);
  if (error.includes(NO_RESPONSE)) return ['long wait'];
  if (code === ER.SERVER_LOST && mayCommit)
    return ['lost connection', 'storage error', 'undetermined commit'];
  const symptom =
    code === ER.UNKNOWN_ERROR
      ? OF_MESSAGE.find(([pattern]) => pattern.test(error))?.[1]
      : OF_CODE.get(code);
  return symptom === undefined ? [] : [symptom];
}

/** Whether an error names PD or TiKV as its source, and so is no response to a memory limit. */
export function isClusterError(error: string): boolean {
  return symptomsOfError(error).length > 0 && !ANY_TIMEOUT.test(error);
}
