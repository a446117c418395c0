/** The log, the session and the case `generated-sql` each report the same error of TiDB. */

import { describe, expect, test } from 'vitest';
import { type CheckResult, compose } from '../../../checker/checker.ts';
import { UNATTRIBUTED } from '../../../checker/contract/execution.ts';
import { GeneratedSqlChecker } from '../../../checker/generated-sql/checks.ts';
import { RunContract } from '../../../checker/quota/run-contract.ts';
import { issueText } from '../../../reports/bug-report/issue-text.ts';
import { acceptExpected } from '../../phases/expected-violations.ts';
import { violationsOfRun } from '../../signatures/violations.ts';
import { signaturesOf } from '../../store/json-fields.ts';

const sql = 'DELETE FROM wavetank_shared WHERE id = 2';

function conflictsAfter(...responses: string[]): CheckResult {
  const checker = new GeneratedSqlChecker();
  for (const [index, observed] of responses.entries()) {
    const mismatch = { check: 'conflicts', sql, expected: '', observed };
    const value = { counts: {}, statements: [sql], mismatch };
    const times = { invokedAtUs: 0, completedAtUs: 3 + index };
    checker.observe({ index, process: 0, f: 'contend', outcome: 'ok', value, ...times });
  }
  return checker.conclude().find(({ name }) => name.endsWith('.conflicts')) ?? expect.unreachable();
}

describe.each([
  ['8133 data inconsistency in table: wavetank_shared', 'index and table differ'],
  ['8141 assertion failed: key: 74', 'failed assertion'],
])('error %s', (error, name) => {
  const contract = new RunContract({});
  contract.observe({ ...UNATTRIBUTED, alarm: { name, description: 'a log entry' } }, 1, 1);
  contract.observe({ ...UNATTRIBUTED, sql, error }, 2, 2);
  const observed = `error ${error}`;

  test('is one failure of a soak', () => {
    const results = [contract.alarmResult(1), conflictsAfter(observed)];
    const run = { ...compose(results), ...contract.summary(undefined), checks: results };
    expect(signaturesOf(violationsOfRun(run))).toEqual({
      signature: `servers.no-alarm: inconsistency-${name.replaceAll(' ', '-')}`,
    });
  });

  test('has its statement in the bug report', () => {
    const origin = { version: 'TiDB v8.5.3', build: '', quotedFolder: 'run', command: 'run' };
    const issues = contract.groups.findings().map((finding) => issueText(finding, origin));
    expect(issues).toEqual([expect.stringContaining(sql)]);
  });

  test('is accepted by the entry of its finding, which accepts no other mismatch', () => {
    const list = contract.groups.expectedNext();
    expect(list).toEqual([`inconsistency: ${name}`]);
    expect(acceptExpected(conflictsAfter(observed), list).verdict).toBe('valid');
    expect(acceptExpected(conflictsAfter(observed, '8133 rows'), list).verdict).toBe('invalid');
  });
});
