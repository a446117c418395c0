import { expect, test } from 'vitest';
import { SERVER_DEFECTS } from '../../checker/statements/error-kinds.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import { isErrorOf } from '../shared/responses.ts';

test.each([
  ['[tikv:8141]assertion failed: key: 74', true],
  ["[kv:1062]Duplicate entry '1' for key 't.PRIMARY'", false],
  ['injected RPC error on recv', false],
])('with deferred uniqueness checks, "%s" is an internal error: %s', (inner, isInternal) => {
  const aborted = 'transaction aborted because lazy uniqueness check is enabled';
  const error = new SqlError(8147, `${aborted} and an error occurred: ${inner}`);
  expect(isErrorOf(error, ...SERVER_DEFECTS)).toBe(isInternal);
});
