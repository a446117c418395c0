/**
 * The errors and log entries with which the servers themselves report inconsistent data. Neither
 * load nor a fault excuses one. Runs and `explain` use this table; a broken assertion that ends its
 * process is a crash instead.
 *
 * TiKV's "assertion failure" and its client's "assertion failed when checking by pessimistic lock
 * results" are not here: a conflict or an earlier commit may overrule them.
 */

import { ER } from '../../base/error-codes.ts';
import { unwrapped } from './errors.ts';
import type { ExecutionRecord } from './execution.ts';
import type { ContractProblem } from './finding.ts';

interface AlarmKind {
  /** As in a signature. */
  readonly name: string;
  readonly codes?: readonly number[];
  /** The start of a log entry's message, or of the message of an error without its own code. */
  readonly messages: readonly string[];
}

const ALARMS: readonly AlarmKind[] = [
  {
    // TiDB `util/logutil/consistency`; up to v5.4, `executor/distsql.go` and `point_get.go`.
    name: 'index and table differ',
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
    // TiDB `table/tables/mutation_checker.go`.
    name: 'inconsistent write',
    codes: [ER.INCONSISTENT_ROW_VALUE, ER.INCONSISTENT_HANDLE, ER.INCONSISTENT_INDEXED_VALUE],
    messages: [
      'inconsistent handle in',
      'inconsistent row value in',
      'inconsistent indexed value in',
    ],
  },
  // TiDB `session/session.go`.
  {
    name: 'failed assertion',
    codes: [ER.ASSERTION_FAILED],
    messages: ['assertion failed(?! when)'],
  },
  // TiKV `storage/mvcc/mod.rs`: a commit record without its value.
  { name: 'missing value', messages: ['default value not found'] },
  {
    // TiKV `table_scan_executor.rs`; the message begins with that place.
    name: 'missing column',
    messages: [String.raw`\[[\w/]+\.rs:\d+\]: Data is corrupted`],
  },
  // TiKV `concurrency_manager`: a timestamp that PD has not issued.
  { name: 'invalid max_ts', messages: ['invalid max_ts update'] },
  // PD's etcd, `etcdserver/corrupt.go`.
  {
    name: 'PD members differ',
    messages: ['found different hash values from remote peer'],
  },
];

const PATTERNS = ALARMS.map(({ name, messages }) => ({
  name,
  pattern: new RegExp(`^(?:${messages.join('|')})`),
}));

/** A cheap filter for log lines. */
export const MAY_BE_ALARM = new RegExp(ALARMS.flatMap(({ messages }) => messages).join('|'));

/** The same for lines that may pass on an alarm as their error, such as `[kv:8141]`. */
export const MAY_HAVE_ALARM = new RegExp(
  [
    MAY_BE_ALARM.source,
    ...ALARMS.flatMap(({ codes = [] }) => codes.map((code) => `:${code}]`)),
  ].join('|'),
);

/** The name of the alarm that the message of a log entry is, if any. */
export function alarmOfMessage(message: string): string | undefined {
  return PATTERNS.find(({ pattern }) => pattern.test(message))?.name;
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

export function alarmProblem({
  alarm,
  error = '',
}: Pick<ExecutionRecord, 'alarm' | 'error'>): ContractProblem | undefined {
  const symptom = alarm?.name ?? alarmOfError(error);
  if (symptom === undefined) return undefined;
  return {
    kind: 'inconsistency',
    rule: 'servers.no-alarm',
    symptom,
    expected: 'no server reports inconsistent data',
    observed: alarm?.description ?? `the server reported inconsistent data: error ${error}`,
  };
}
