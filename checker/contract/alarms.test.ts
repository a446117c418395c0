import { expect, test } from 'vitest';
import { alarmOfError } from './alarms.ts';

const CORRUPTED =
  '[components/tidb_query_executors/src/table_scan_executor.rs:438]: Data is corrupted, missing data for NOT NULL column (offset = 2)';

test("TiKV's error for a row without a column is an alarm, but not where it is only quoted", () => {
  expect(alarmOfError(`1105 ${CORRUPTED}`)).toBe('missing column');
  expect(alarmOfError(`1062 Duplicate entry '${CORRUPTED}' for key 'a'`)).toBeUndefined();
});
