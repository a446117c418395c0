import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { readQueryFile } from './read-query-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-query-'));
afterAll(() => rmSync(folder, { recursive: true }));

function read(text: string, encoding: BufferEncoding) {
  writeFileSync(join(folder, 'q.sql'), text, encoding);
  return readQueryFile(join(folder, 'q.sql'));
}

test('bytes that are not UTF-8 are refused with their line, except in a comment', async () => {
  await expect(read("-- Größe\r\nSELECT 1,\r\n'Köln'", 'latin1')).rejects.toThrow(
    /q\.sql:3: this line is not valid UTF-8/,
  );
  expect((await read('-- Größe\nSELECT 1', 'latin1')).query.sql).toBe('SELECT 1');
});

test('a valid file may search for the replacement character', async () => {
  expect((await read("SELECT '\ufffd'", 'utf8')).query.sql).toBe("SELECT '\ufffd'");
});

test('a file may be compressed with gzip, and have the comments of Liquibase', async () => {
  writeFileSync(join(folder, 'q.sql.gz'), gzipSync("--changeset o'brien:1\nSELECT 1"));
  expect((await readQueryFile(join(folder, 'q.sql.gz'))).query.sql).toBe('SELECT 1');
});
