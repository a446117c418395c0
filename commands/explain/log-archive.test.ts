import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync, strToU8, zipSync } from 'fflate';
import { afterAll, expect, test } from 'vitest';
import { filesInArchive } from './log-archive.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-archive-'));
afterAll(() => rmSync(folder, { recursive: true }));

const LOG = strToU8('[2026/05/06 10:00:00.000 +08:00] [INFO] [x.go:1] [x]\n');
const ofServer = (name: string) => zipSync({ [`${name}.log`]: LOG });

/** A tar with one file. */
function tar(name: string, content: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(2048 + Math.ceil(content.length / 512) * 512);
  bytes.set(strToU8(name));
  bytes.set(strToU8(content.length.toString(8).padStart(11, '0')), 124);
  bytes.set(content, 512);
  return bytes;
}

async function read(name: string, bytes: Uint8Array): Promise<[string, string][]> {
  const file = join(folder, name);
  writeFileSync(file, bytes);
  const texts: [string, string][] = [];
  for (const log of filesInArchive(file)) {
    for await (const piece of log.pieces) texts.push([log.name, Buffer.from(piece).toString()]);
  }
  return texts;
}

const text = Buffer.from(LOG).toString();

test('the export of TiDB Dashboard, a ZIP with one for each server, is read', async () => {
  const logs = zipSync({ 'tidb_1.zip': ofServer('tidb_1'), 'tidb_2.zip': ofServer('tidb_2') });
  expect(await read('logs.zip', logs)).toEqual([
    ['tidb_1.log', text],
    ['tidb_2.log', text],
  ]);
});

test('a packed tar of logs is read', async () => {
  const logs = gzipSync(tar('tidb_1.zip', ofServer('tidb_1')));
  expect(await read('logs.tar.gz', logs)).toEqual([['tidb_1.log', text]]);
});

test('an archive that was cut off is refused', async () => {
  const logs = ofServer('tidb_1');
  await expect(read('cut.zip', logs.subarray(0, 60))).rejects.toThrow('is damaged');
});
