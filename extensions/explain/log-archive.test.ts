import { randomBytes } from 'node:crypto';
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
  for (const log of await filesInArchive(file)) {
    const chunks: Uint8Array[] = [];
    for await (const chunk of log.chunks()) chunks.push(chunk);
    texts.push([log.name, Buffer.concat(chunks).toString()]);
  }
  return texts;
}

const text = Buffer.from(LOG).toString();

test('the export of TiDB Dashboard, a ZIP of ZIPs, is read', async () => {
  const logs = zipSync({ 'tidb_1.zip': ofServer('tidb_1'), 'tidb_2.zip': ofServer('tidb_2') });
  expect(await read('logs.zip', logs)).toEqual([
    ['tidb_1.log', text],
    ['tidb_2.log', text],
  ]);
});

test('a compressed tar of logs is read', async () => {
  const logs = gzipSync(tar('tidb_1.zip', ofServer('tidb_1')));
  expect(await read('logs.tar.gz', logs)).toEqual([['tidb_1.log', text]]);
});

test('a truncated archive is rejected', async () => {
  const logs = ofServer('tidb_1');
  await expect(read('cut.zip', logs.subarray(0, 60))).rejects.toThrow('is damaged');
});

test('the limit counts a gzip inside a ZIP, and all members together', async () => {
  // Stored bytes with a trailer that declares 1.5 GiB.
  const large = Buffer.concat([
    gzipSync(new Uint8Array(2 ** 21), { level: 0 }).subarray(0, -4),
    Buffer.alloc(4),
  ]);
  large.writeUInt32LE(1.5 * 2 ** 30, large.length - 4);
  const nested = zipSync({ 'tidb.log.gz': large }, { level: 0 });
  await expect(read('nested.zip', nested)).rejects.toThrow('exceeds the limit of 1 GiB');

  const noise = new Uint8Array(randomBytes(700_000));
  const inner = Buffer.from(zipSync({ 'tidb.log': noise }, { level: 1 }));
  inner.writeUInt32LE(600 * 2 ** 20, inner.lastIndexOf('PK\x01\x02') + 24);
  const two = zipSync(
    { 'a.zip': new Uint8Array(inner), 'b.zip': new Uint8Array(inner) },
    { level: 0 },
  );
  await expect(read('two.zip', two)).rejects.toThrow('exceeds the limit of 1 GiB');
});

test('archives that are nested too deeply are rejected', async () => {
  let zip = ofServer('tidb');
  for (let i = 0; i < 9; i++) zip = zipSync({ 'inner.zip': zip });
  await expect(read('deep.zip', zip)).rejects.toThrow('limit of 8 nested archives');
});

test('a log in an archive may be UTF-16 or compressed', async () => {
  const utf16 = Buffer.from(`\ufeff${text}`, 'utf16le');
  expect(await read('mixed.zip', zipSync({ 'a.log': utf16, 'b.log.gz': gzipSync(LOG) }))).toEqual([
    ['a.log', text],
    ['b.log', text],
  ]);
});
