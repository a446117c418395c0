import { expect, test } from 'vitest';
import { LastLines } from './last-lines.ts';

test('the end of a log is its last five lines that differ in more than numbers', () => {
  const last = new LastLines();
  for (const line of [...'abcdef', '', '10:00 disk full', '10:01 disk full']) last.add(line);
  expect(last.lines).toEqual([...'cdef', '10:00 disk full']);
});
