import { expect, test } from 'vitest';
import { messageOf } from './error-message.ts';

test('the location of an error is found quickly behind a very long word', () => {
  const error = new Error('z'.repeat(300_000));
  error.stack = `Error: ${error.message}\n    at sound (file:///project/my-case.v2.mjs?run=3:17:13)`;
  expect(messageOf(error).replace(/^z+/, '')).toBe(', at my-case.v2.mjs:17:13');
}, 10_000);
