/** Entries with the messages and fields of TiDB v8.5.3, its client-go, and TiKV v8.5.5. */
import { ServerLog } from '../logs/server-log.ts';

export function logOf(lines: readonly string[]): ServerLog {
  const log = new ServerLog('tidb-0');
  for (const line of lines) log.push(line);
  log.flush();
  return log;
}

export function entryLine(message: string, fields = '', file = 'a.go', level = 'ERROR'): string {
  return `[2026/05/01 10:00:00.000 +00:00] [${level}] [${file}:1] ["${message}"] ${fields}`.trim();
}

const failure = (error: string): string =>
  entryLine('command dispatched failed', `[conn=9] [err="${error}"]`, 'conn.go', 'INFO');
const ofTikv = (message: string, fields = ''): string => entryLine(message, fields, 'mod.rs');
const ofSecondary = (error: string): string =>
  entryLine('2PC failed commit key after primary key committed', `[error="${error}"]`);

const INCONSISTENCIES: Readonly<Record<string, readonly string[]>> = {
  'index and table differ': [
    entryLine('indexLookup found data inconsistency', '[table_name=t]'),
    entryLine('admin check found data inconsistency', '[table_name=t]'),
    failure("inconsistent index k handle count 3 isn't equal to value count 2"),
    failure('inconsistent extra index k, handle 7 not found in table'),
    ...[8003, 8133, 8134, 8223].map((code) => failure(`[admin:${code}]table: t`)),
  ],
  'inconsistent write': [
    entryLine('inconsistent handle in index and record insertions'),
    entryLine('inconsistent row value in row insertion'),
    entryLine('inconsistent indexed value in index insertion'),
    entryLine('unexpected path the untouched key value with PresumeKeyNotExists flag'),
    entryLine('schema columns and fields mismatch'),
    ...[8138, 8139, 8140].map((code) => failure(`[table:${code}]table: t`)),
  ],
  'failed assertion': [entryLine('assertion failed'), failure('[tikv:8141]assertion failed: key')],
  'missing value': [
    ofTikv('default value not found', '[key=74]'),
    failure('other error: default not found: key:74'),
    failure('tikv aborts txn: Error(Txn(Error(Mvcc(Error(DefaultNotFound { key: [116] })))))'),
  ],
  'missing column': [failure('[src/table_scan_executor.rs:438]: Data is corrupted, missing data')],
  'invalid max_ts': [ofTikv('invalid max_ts update')],
  'torn transaction': [
    ofSecondary('Error(Txn(Error(Mvcc(Error(TxnLockNotFound { key: [116] })))))'),
    entryLine('2PC commitTS rejected by TiKV, but the key is not the primary key'),
    failure('commit TS mismatch in async commit recovery: 0 and 7'),
    failure('commit TS must be greater or equal to min commit TS: commit ts: 7'),
  ],
  'wrong lock status': [
    entryLine('BatchResolveLocks fail to clean locks, this result is not expected!'),
    entryLine('addLocks error', '[error="unexpected timestamp, expected: 7, found: 8"]'),
  ],
  'corrupt SST file': [ofTikv('detected rocksdb background error', '[err="Corruption: block"]')],
};

export const RACE_SIGNATURE = 'data race: domain.Cache.Get and domain.Cache.Put';
export const RACE = `==================
WARNING: DATA RACE
Write at 0x00c000120000 by goroutine 8:
  runtime.mapassign_faststr()
      /go/src/runtime/map_faststr.go:223 +0x0
  github.com/pingcap/tidb/pkg/domain.(*Cache).Put()
      /src/cache.go:30 +0x64

Previous read at 0x00c000120000 by main goroutine:
  github.com/pingcap/tidb/pkg/domain.(*Cache).Get.func1()
      /src/cache.go:20 +0x31

Goroutine 8 (running) created at:
  main.main()
      /src/main.go:9 +0x7d0
==================`;

export const SAMPLE_ALARMS: readonly (readonly [signature: string, text: string])[] = [
  ...Object.entries(INCONSISTENCIES).flatMap(([name, lines]) =>
    lines.map((line) => [`inconsistency: ${name}`, line] as const),
  ),
  [RACE_SIGNATURE, RACE],
];

/** Healthy servers log these, under faults or because a user has sent such a text. */
export const NO_ALARMS: readonly string[] = [
  ofTikv('assertion failure', '[assertion=Exist]'),
  entryLine('assertion failed when checking by pessimistic lock results'),
  entryLine('2PC failed on prewrite', '[error="assertion failed { start_ts:7 }"]'),
  ofTikv('possible invalid max_ts update'),
  ofTikv('txn conflict (lock not found)'),
  ofTikv('detected rocksdb background error', '[err="IO error: While pread"]'),
  entryLine('2PC commitTS rejected by TiKV, retry with a newer commitTS'),
  entryLine('2PC commit result undetermined'),
  ofSecondary('tikv aborts txn: Error(Txn(Error(Engine(Error(Timeout(5s))))))'),
  ofSecondary('retryable: lock not found'),
  ofSecondary('retryable: replaced by another transaction'),
  failure("[kv:1062]Duplicate entry 'default value not found'"),
  entryLine('expensive_query', `[sql="SELECT 'WARNING: DATA RACE', '[admin:8223]'"]`),
];
