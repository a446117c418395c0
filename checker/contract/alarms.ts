/**
 * The errors and log entries with which the servers report their own defects. Neither load nor a
 * fault excuses one. Runs and `explain` use this table. A broken assertion that ends its process is
 * a crash instead, as is a timestamp of PD that goes back.
 *
 * These look like alarms, but healthy servers log them:
 * - TiKV's "assertion failure", and its client's "assertion failed when checking by pessimistic
 *   lock results": a conflict or an earlier commit may overrule them.
 * - TiKV's "txn conflict (lock not found)": a reader may roll back a slow transaction.
 * - TiKV's "possible invalid max_ts update": it could not ask PD.
 * - "2PC MinCommitTS is too large": PD's clock may have jumped.
 */

import { ER } from '../../base/error-codes.ts';
import { unwrapped } from '../errors/errors.ts';
import type { ExecutionRecord } from './execution.ts';
import type { ContractViolation } from './finding.ts';

interface AlarmKind {
  /** As in a signature. */
  readonly name: string;
  readonly codes?: readonly number[];
  /** The start of a log entry's message, or of the message of an error without its own code. */
  readonly messages: readonly string[];
  /** The errors with which a healthy server logs such an entry too. */
  readonly harmless?: RegExp;
}

export const INDEX_ALARM = 'index and table differ';

const ALARMS: readonly AlarmKind[] = [
  {
    // TiDB `util/logutil/consistency`; up to v5.4, `executor/distsql.go` and `point_get.go`.
    name: INDEX_ALARM,
    codes: [
      ER.ADMIN_CHECK_TABLE,
      ER.DATA_INCONSISTENT_MISMATCH_COUNT,
      ER.DATA_INCONSISTENT_MISMATCH_INDEX,
      ER.DATA_INCONSISTENT,
    ],
    messages: [
      'indexLookup found data inconsistency',
      'admin check found data inconsistency',
      'inconsistent index ',
      'inconsistent extra index ',
    ],
  },
  {
    // TiDB `table/tables/mutation_checker.go` and `store/driver/txn/txn_driver.go`.
    name: 'inconsistent write',
    codes: [ER.INCONSISTENT_ROW_VALUE, ER.INCONSISTENT_HANDLE, ER.INCONSISTENT_INDEXED_VALUE],
    messages: [
      'inconsistent handle in',
      'inconsistent row value in',
      'inconsistent indexed value in',
      'unexpected path the untouched key value',
      'schema columns and fields mismatch',
    ],
  },
  // TiDB `session/session.go`.
  {
    name: 'failed assertion',
    codes: [ER.ASSERTION_FAILED],
    messages: ['assertion failed(?! when| [{])'],
  },
  {
    // TiKV `storage/mvcc/mod.rs`: a commit record without its value. The entry, then the errors of
    // a coprocessor request and of any other read.
    name: 'missing value',
    messages: [
      'default value not found',
      'other error: default not found: key',
      String.raw`tikv aborts txn: [\w(]*DefaultNotFound`,
    ],
  },
  {
    // TiKV `table_scan_executor.rs`; the message begins with that place.
    name: 'missing column',
    messages: [String.raw`\[[\w/]+\.rs:\d+\]: Data is corrupted`],
  },
  // TiKV `concurrency_manager`: a timestamp that PD has not issued.
  { name: 'invalid max_ts', messages: ['invalid max_ts update'] },
  {
    // client-go `transaction/commit.go` and `txnlock/lock_resolver.go`: the keys of one transaction
    // disagree on its outcome, or on its commit timestamp.
    name: 'torn transaction',
    messages: [
      '2PC failed commit key after primary key committed',
      '2PC commitTS rejected by TiKV, but the key is not the primary key',
      'commit TS mismatch in async commit recovery',
      'commit TS must be greater or equal to min commit TS',
    ],
    // A store whose engine fails has not said that the lock is gone. Unistore, whose errors begin
    // with "retryable", keeps no commit record of a secondary key that was only locked.
    harmless: /^tikv aborts txn: (?!.*(?:Mvcc|LockNotFound))|^retryable: (?:lock not|replaced)/,
  },
  {
    // client-go `txnlock/lock_resolver.go`: TiKV kept a lock that GC must roll back, or returned
    // the lock of another transaction.
    name: 'wrong lock status',
    messages: ['BatchResolveLocks fail to clean locks', 'addLocks error'],
  },
  {
    // TiKV `engine_rocks/src/event_listener.rs`.
    name: 'corrupt SST file',
    messages: ['detected rocksdb background error'],
    harmless: /^IO error/,
  },
];

const PATTERNS = ALARMS.map((kind) => ({
  ...kind,
  pattern: new RegExp(`^(?:${kind.messages.join('|')})`),
}));

const ANY_MESSAGE = ALARMS.flatMap(({ messages }) => messages).join('|');

/**
 * A cheap filter for log lines, which may also pass on an alarm as their error: `[kv:8141]`. It is
 * several times faster with the quote or bracket before a message.
 */
export const MAY_HAVE_ALARM = new RegExp(String.raw`["“\]](?:${ANY_MESSAGE})|:8\d{3}]`);

/** The name of the alarm that a log entry with this message and error is, if any. */
export function alarmOfMessage(message: string, error = ''): string | undefined {
  return PATTERNS.find(({ pattern, harmless }) => pattern.test(message) && !harmless?.test(error))
    ?.name;
}

/** @param error as a history records it: the code, then the message */
export function alarmOfError(error: string): string | undefined {
  const inner = unwrapped(error);
  const code = Number.parseInt(inner, 10);
  return (
    ALARMS.find(({ codes }) => codes?.includes(code))?.name ??
    alarmOfMessage(inner.replace(/^\d+ /, ''))
  );
}

/** Whether an error is 8133, with which a read reports an index entry that has no row. */
export function isLookupError(error: string): boolean {
  return Number.parseInt(unwrapped(error), 10) === ER.DATA_INCONSISTENT_MISMATCH_COUNT;
}

/** The table that error 8133 names; undefined for another error. */
export function tableOfLookupError(error: string): string | undefined {
  return isLookupError(error) ? /in table: ([^,]+),/.exec(error)?.[1] : undefined;
}

export const WRONG_LOOKUP_ERROR = '8133 on consistent data';

type Alarmed = Pick<ExecutionRecord, 'alarm' | 'error' | 'isDataConsistent'>;

/** A read can miss a row that is stored correctly, so this is no damage to the data. */
function wrongLookupError({ alarm, error }: Alarmed): ContractViolation {
  const reported =
    error === undefined ? alarm?.description : `the statement failed with error ${error}`;
  return {
    kind: 'wrong error',
    rule: 'servers.no-alarm',
    symptom: WRONG_LOOKUP_ERROR,
    expected: 'error 8133 only if an index and its table differ',
    observed: `${reported}, but the final audit found the table's indexes and replicas consistent`,
    ...(alarm?.lookup?.stack && { stack: alarm.lookup.stack }),
  };
}

export function alarmViolation(record: Alarmed): ContractViolation | undefined {
  const { alarm, error = '', isDataConsistent } = record;
  const symptom = alarm?.name ?? alarmOfError(error);
  if (symptom === undefined) return undefined;
  if (isDataConsistent) return wrongLookupError(record);
  const observed = alarm?.description ?? `the server reported inconsistent data: error ${error}`;
  const facts = { rule: 'servers.no-alarm', symptom, observed } as const;
  return alarm?.race === undefined
    ? { ...facts, kind: 'inconsistency', expected: 'no server reports inconsistent data' }
    : { ...facts, kind: 'data race', expected: 'no server reports a data race', stack: alarm.race };
}
