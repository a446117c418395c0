import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { readScripts } from './read-scripts.ts';

test('a statement that is not valid UTF-8 is left out, but such a comment does no harm', () => {
  const path = join(temporaryFolder(), 'a.sql');
  writeFileSync(path, "SELECT 1 /* caf\u00e9 */;\nINSERT INTO t VALUES ('caf\u00e9');", 'latin1');
  expect(readScripts([path])[0]?.files[0]?.steps).toEqual([
    { line: 1, sql: 'SELECT 1' },
    { line: 2, reason: expect.stringContaining('not valid UTF-8'), fillsTables: true },
  ]);
});
