import { expect, test } from 'vitest';
import { redactFields } from './redact-fields.ts';

test('a key of a violation loses its values in every sentence that names it', () => {
  const violation = { cause: 'T1 lost users(a (b), 7)', evidence: { keys: ['users(a (b), 7)'] } };
  expect(redactFields(violation)).toEqual({
    cause: 'T1 lost users(?)',
    evidence: { keys: ['users(?)'] },
  });
});

test('only a new finding keeps the values of its script and its plan', () => {
  const scenario = { setup: ["SET @a = 'Tulip'"], settings: [], past: [], sql: 'SELECT 4111' };
  const record = { sql: scenario.sql, scenario, plan: '4111->Column#1' };
  const finding = { ...record, isExpected: false };
  expect(redactFields(finding)).toEqual({ ...finding, sql: 'SELECT ?' });
  const others = redactFields([record, { ...record, isExpected: true }]);
  expect(JSON.stringify(others)).not.toMatch(/Tulip|4111/);
  expect(others).toMatchObject([
    { scenario: { lacksRows: true } },
    { scenario: { lacksRows: true } },
  ]);
});
