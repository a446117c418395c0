import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { makeFolder } from './make-folder.ts';
import { StoreError } from './store-error.ts';

test('a folder is created with its parents, idempotently', () => {
  const root = mkdtempSync(join(tmpdir(), 'wavetank-make-'));
  for (const _ of [1, 2]) makeFolder(join(root, 'a/b/c'));
  expect(existsSync(join(root, 'a/b/c'))).toBe(true);
  rmSync(root, { recursive: true });
});

test('a read-only folder is reported as read-only', () => {
  for (const code of ['EROFS', 'EACCES']) {
    const error = new StoreError('/runs', Object.assign(new Error('mkdir'), { code }));
    expect(error.message).toMatch(/^cannot write \/runs: the folder is read-only/);
  }
});
