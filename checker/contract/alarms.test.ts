import { expect, test } from 'vitest';
import { alarmOfError, alarmViolation } from './alarms.ts';
import { UNATTRIBUTED } from './execution.ts';
import type { ContractViolation } from './finding.ts';
import { exampleOf } from './finding-groups.ts';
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
  const record = {
    ...UNATTRIBUTED,
    sql: 'UPDATE bank SET balance = 1',
    error: `1105 ${CORRUPTED}`,
    schemaChanges,
  };
  const finding = exampleOf(alarmViolation(record) as ContractViolation, record);
  const matching = TIDB_DEFECTS.filter(
    (defect) => defect.issue === 62531 && hasNeeds(finding, defect),
  );
  expect(matching).toHaveLength(Number(isKnown));
});

test('a finding beside a schema change names it, and has no script that would lack it', () => {
  const scenario = { setup: [], settings: [], past: [], sql: 'DELETE FROM t', quotaBytes: 1 };
  const record = { ...UNATTRIBUTED, error: `1105 ${CORRUPTED}`, scenario };
  const violation = alarmViolation(record) as ContractViolation;
  expect(exampleOf(violation, record).scenario).toEqual(scenario);
  const beside = exampleOf(violation, { ...record, schemaChanges: ['add-column'] });
  expect(beside.observed).toMatch(/^during add-column, the server reported/);
  expect(beside.scenario).toBeUndefined();
});
