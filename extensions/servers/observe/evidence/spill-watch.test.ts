import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { SpillWatch } from './spill-watch.ts';

const root = mkdtempSync(join(tmpdir(), 'wavetank-spill-watch-'));
afterAll(() => rmSync(root, { recursive: true }));

/** The folders that TiDB v8.5.0 creates below its `tmp-storage-path`. */
function storageIn(configured: string, address = '127.0.0.1:4000/0.0.0.0:10080'): string {
  const folder = join(root, configured, '1000_tidb', btoa(address), 'tmp-storage');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, '_dir.lock'), '');
  return folder;
}

test('the storage is found below the configured path, and only its own files count', () => {
  const folder = storageIn('one');
  const watch = new SpillWatch(join(root, 'one'));
  writeFileSync(join(root, 'one', 'of-another-program'), '');
  writeFileSync(join(folder, 'chunk.DataInDiskByRows-1'), '');
  expect(watch.files()).toEqual(['_dir.lock', 'chunk.DataInDiskByRows-1']);
  expect(watch.belongsTo(folder)).toBe(true);
});

test('a storage that the sweep did not change may be that of another server', () => {
  const watch = new SpillWatch(storageIn('idle'));

  expect(watch.belongsTo('/data/elsewhere')).toBe(false);
});

test('a path with no storage, or with that of two servers, is refused', () => {
  expect(() => new SpillWatch(join(root, 'missing'))).toThrow('has no readable folder');
  for (const address of ['a', 'b']) storageIn('two', address);
  expect(() => new SpillWatch(join(root, 'two'))).toThrow('are of different servers');
});

test('a folder that can no longer be listed is a gap, not a folder without files', () => {
  const watch = new SpillWatch(storageIn('replaced'));
  rmSync(watch.folder, { recursive: true });
  expect([watch.files(), watch.gap]).toEqual([[], undefined]);
  writeFileSync(watch.folder, '');
  watch.files();
  expect(watch.gap).toContain('could not be listed');
});
