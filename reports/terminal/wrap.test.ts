import { expect, test } from 'vitest';
import { wrap } from './wrap.ts';

test('wrapping keeps the indentation of a line, and indents its continuation', () => {
  expect(wrap('one\n  two three four', 12)).toBe('one\n  two three\n    four');
});
