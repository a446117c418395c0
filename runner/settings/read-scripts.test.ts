import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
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

function folderWith(files: Record<string, string | Buffer>): string {
  const folder = temporaryFolder();
  for (const [name, content] of Object.entries({ 'a.sql': 'SELECT 1', ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

/** What becomes of each file beside `a.sql`. */
function fatesIn(folder: string): Record<string, string> {
  const fates = readScripts([folder]).flatMap(({ files, skipped = [] }) => [
    ...files.map(({ name }) => [basename(name), 'runs']),
    ...skipped.map((file) => [basename(file.name), file.mayHoldData ? 'missing' : 'named']),
  ]);
  return Object.fromEntries(fates.filter(([name]) => name !== 'a.sql'));
}

test.each([
  ['runs', ['b.SQL', 'sub/c.sql.gz', 'd.test.gz', 'shop.t.000000000.csv', 'shop.t.csv.gz']],
  ['named', ['README', 'notes.md', 'metadata', '.gitkeep', '._a.sql', 'meta/_journal.json']],
  [
    'missing',
    ['b.sql.zst', 'shop.t.0.csv.snappy', 'shop.t.0.gz.parquet', 't.tsv', 't.txt', 't.csv'],
  ],
  ['missing', ['changelog.xml', 'changelog.yaml', 'changelog.json', 'V2__fill.java', 'db.tar.gz']],
])('in a folder, the fate "%s" is that of %j', (fate, names) => {
  const folder = folderWith(Object.fromEntries(names.map((name) => [name, '1'])));
  expect(fatesIn(folder)).toEqual(Object.fromEntries(names.map((name) => [basename(name), fate])));
});

test('a folder of results is named, and does not spoil the next run', () => {
  const folder = folderWith({ 'store/wavetank-files.txt': '', 'store/index.html': '<p>' });
  expect(fatesIn(folder)).toEqual({ store: 'named' });
});

test('symbolic links are followed, but not in a circle, and a broken one is missing', () => {
  const folder = folderWith({});
  const other = temporaryFolder();
  writeFileSync(join(other, 'b.sql'), 'SELECT 2');
  symlinkSync(other, join(folder, 'other'));
  symlinkSync(folder, join(folder, 'circle'));
  symlinkSync(join(other, 'absent'), join(folder, 'c.sql'));
  expect(fatesIn(folder)).toEqual({ 'b.sql': 'runs', circle: 'named', 'c.sql': 'missing' });
});

test.each([
  ['b.sql.gz', gzipSync(Buffer.alloc(9 * 2 ** 20, ' ')), 'larger than the limit of 8 MiB'],
  ['b.sql.gz', gzipSync('SELECT 1').subarray(0, -5), 'incomplete or damaged'],
  ['changelog.xml', '<a/>', 'convert it to SQL'],
])('a named %s that cannot be read is refused (%#)', (name, content, message) => {
  expect(() => readScripts([join(folderWith({ [name]: content }), name)])).toThrow(message);
});
