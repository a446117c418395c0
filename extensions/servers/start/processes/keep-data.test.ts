import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ownFolder } from '../../../../testing/commands/temporary-folder.ts';
import { keepData } from './keep-data.ts';

test('data is kept up to the limit, and beyond it the line says why not', () => {
  const [from, to] = [ownFolder(), join(ownFolder(), 'kept')];
  writeFileSync(join(from, 'wal'), 'x'.repeat(2048));
  expect(keepData(from, to, 1024)).toMatch(/^not kept: 2.* KiB is more than the limit of 1.* KiB$/);
  expect(existsSync(to)).toBe(false);
  expect(keepData(from, to, 2048)).toContain(to);
  expect(readdirSync(to)).toEqual(['wal']);
});
