import { expect, test } from 'vitest';
import { printable } from './printable.ts';

test('escape sequences are made visible instead of being interpreted', () => {
  const text = '\u001b[31mRED\u001b]0;title\u0007 \u009b2J \u202egnp.exe\r\0';
  expect(printable(text)).toBe('␛[31mRED␛]0;title␇ \\u9b2J \\u202egnp.exe␍␀');
  expect(printable('Zürich\n\t→ 東京 👍')).toBe('Zürich\n\t→ 東京 👍');
});
