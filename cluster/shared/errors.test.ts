import { expect, test } from 'vitest';
import { ConnectionLost, classifyFailure, SqlError } from './errors.ts';

test.each([
  [1213, 'fail'],
  [8002, 'fail'],
  [1053, 'info'],
  [8501, 'info'],
  [1317, 'info'],
  [1907, 'info'],
  [2000, 'info'],
  [2013, 'info'],
  [2999, 'info'],
  [3000, 'fail'],
])('error %i in response to COMMIT is %s', (code, outcome) => {
  expect(classifyFailure(new SqlError(code, ''), true)).toBe(outcome);
});

test('nothing can have been applied before COMMIT, and anything if COMMIT got no response', () => {
  expect(classifyFailure(new SqlError(2013, ''), false)).toBe('fail');
  expect(classifyFailure(new ConnectionLost(), true)).toBe('info');
});
