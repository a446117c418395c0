import { expect, test } from 'vitest';
import { SqlError } from '../../cluster/shared/errors.ts';
import { isInternalError } from './server.ts';

test.each([
  ['[executor:8133]data inconsistency in table: t', true],
  ["[kv:1062]Duplicate entry '1' for key 't.PRIMARY'", false],
  ['injected RPC error on recv', false],
])('with deferred uniqueness checks, "%s" is an internal error: %s', (inner, isInternal) => {
  const aborted = 'transaction aborted because lazy uniqueness check is enabled';
  const error = new SqlError(8147, `${aborted} and an error occurred: ${inner}`);
  expect(isInternalError(error)).toBe(isInternal);
});
