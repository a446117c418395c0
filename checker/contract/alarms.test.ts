import { expect, test } from 'vitest';
import { alarmOfError, alarmProblem } from './alarms.ts';
import { hasNeeds } from './known-defects.ts';
import { TIDB_DEFECTS } from './tidb-defects.ts';

const CORRUPTED =
  '[components/tidb_query_executors/src/table_scan_executor.rs:438]: Data is corrupted, missing data for NOT NULL column (offset = 2)';

test("TiKV's error for a row without a column is an alarm, but not where it is only quoted", () => {
  expect(alarmOfError(`1105 ${CORRUPTED}`)).toBe('missing column');
  expect(alarmOfError(`1062 Duplicate entry '${CORRUPTED}' for key 'a'`)).toBeUndefined();
});

test.each([
  [['add-index', 'widen-column'], true],
  [['add-column'], false],
  [[], false],
])('beside the schema changes %j, that error is issue 62531: %s', (schemaChanges, isKnown) => {
  const { observed = '' } = alarmProblem({ error: `1105 ${CORRUPTED}`, schemaChanges }) ?? {};
  const finding = { sql: 'UPDATE bank SET balance = 1', observed };
  const matching = TIDB_DEFECTS.filter(
    (defect) => defect.issue === 62531 && hasNeeds(finding, defect),
  );
  expect(matching).toHaveLength(Number(isKnown));
});
