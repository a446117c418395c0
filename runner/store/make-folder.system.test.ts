import { expect, test } from 'vitest';
import { makeFolder } from './make-folder.ts';

test("a folder in /proc is refused, where Node's recursive option would retry forever", () => {
  expect(() => makeFolder('/proc/a/b')).toThrow(/mkdir/);
});
