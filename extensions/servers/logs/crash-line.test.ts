import { expect, test } from 'vitest';
import { logOf } from '../testing/sample-logs.ts';

const TIME = '[2026/01/01 00:00:00.000 +00:00]';

test.each([
  'panic: runtime error: index out of range [3] with length 3',
  'tidb-1  | fatal error: concurrent map writes',
  'Jan 01 00:00:00 db-1 run_tidb.sh[812]: panic: nil map',
  '2026-01-01T00:00:00.000000000Z panic: nil map',
  `${TIME} [FATAL] [lib.rs:509] ["assertion failed"]`,
  '{"level":"FATAL","time":"2026/01/01 00:00:00.000 +00:00","message":"assertion failed"}',
  "thread 'main' panicked at src/main.rs:1:1:",
  '260101  0:00:00 [ERROR] mysqld got signal 11 ;',
  '260101  0:00:00 [ERROR] /usr/sbin/mariadbd got signal 6 ;',
  '2026-01-01T00:00:00Z UTC - mysqld got signal 11 ;',
  '2026-01-01 00:00:00 0x7f  InnoDB: Assertion failure in file btr0cur.cc line 336',
  "server: list.c:7: push: Assertion `head' failed.",
  "Jan 01 00:00:00 db-1 systemd[1]: tikv-20160.service: Failed with result 'oom-kill'.",
])('a crash: %s', (line) => {
  expect(logOf([line]).crashes).toHaveLength(1);
});

test.each([
  `${TIME} [ERROR] [coprocessor.go:705] ["copIteratorWork meet panic"] [r="Out Of Memory Quota!"]`,
  `${TIME} [INFO] [signal_posix.go:54] ["got signal to exit"] [signal=terminated]`,
  `${TIME} [WARN] [conn.go:1] ["command dispatched failed"] [sql="SELECT '] [FATAL] | panic: x'"]`,
  String.raw`{"level":"WARN","sql":"INSERT INTO t VALUES ('{\"level\":\"FATAL\"}')"}`,
  '2026-01-01  0:00:00 0 [Note] InnoDB: Starting crash recovery from checkpoint LSN=45502',
  'Jan 01 00:00:00 db-1 systemd[1]: mysqld.service: Main process exited, code=killed, status=9/KILL',
])('not a crash: %s', (line) => {
  expect(logOf([line]).crashes).toEqual([]);
});
