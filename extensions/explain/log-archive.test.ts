import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync, strToU8, zipSync } from 'fflate';
import { afterAll, describe, expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { tarOf } from '../../testing/commands/tar.ts';
import type { Explanation } from './incident.ts';
import { filesInArchive } from './log-archive.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-archive-'));
afterAll(() => rmSync(folder, { recursive: true }));

const LOG = strToU8('[2026/05/06 10:00:00.000 +08:00] [INFO] [x.go:1] [x]\n');
const ofServer = (name: string) => zipSync({ [`${name}.log`]: LOG });

async function read(name: string, bytes: Uint8Array): Promise<[string, string][]> {
  const file = join(folder, name);
  writeFileSync(file, bytes);
  const texts: [string, string][] = [];
  for (const log of await filesInArchive(file)) {
    const chunks: Uint8Array[] = [];
    for await (const chunk of log.chunks()) chunks.push(chunk);
    texts.push([log.name.slice(folder.length + 1), Buffer.concat(chunks).toString()]);
  }
  return texts;
}

const text = Buffer.from(LOG).toString();

test('the export of TiDB Dashboard, a ZIP of ZIPs, is read', async () => {
  const logs = zipSync({ 'tidb_1.zip': ofServer('tidb_1'), 'tidb_2.zip': ofServer('tidb_2') });
  expect(await read('logs.zip', logs)).toEqual([
    ['logs.zip/tidb_1.zip/tidb_1.log', text],
    ['logs.zip/tidb_2.zip/tidb_2.log', text],
  ]);
});

test('a compressed tar of logs is read', async () => {
  const logs = gzipSync(await tarOf({ './tidb_1.zip': ofServer('tidb_1'), '._tidb_1.zip': 'x' }));
  expect(await read('logs.tar.gz', logs)).toEqual([['logs.tar.gz/tidb_1.zip/tidb_1.log', text]]);
});

test('a truncated archive is rejected', async () => {
  const logs = ofServer('tidb_1');
  await expect(read('cut.zip', logs.subarray(0, 60))).rejects.toThrow('is damaged');
  const tar = await tarOf({ 'tidb.log': text.repeat(100) });
  await expect(read('cut.tar', tar.subarray(0, 1000))).rejects.toThrow('is damaged');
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
    ['mixed.zip/a.log', text],
    ['mixed.zip/b.log', text],
  ]);
});

describe('one server has spilled, and another has cancelled a statement without a spill', () => {
  const SPILL =
    '[2026/05/01 10:05:00.000 +00:00] [INFO] [row_container.go:425] ["memory exceeds quota, spill to disk now."] [consumed=67109764] [quota=67108864]\n';
  const CANCELLATION =
    '[2026/05/01 10:05:00.050 +00:00] [INFO] [conn.go:1184] ["command dispatched failed"] [conn=15] [sql="select * from orders order by memo"] [err="[executor:8175]Your query has been cancelled due to exceeding the allowed memory limit for a single SQL query. Please try narrowing your query scope or increase the tidb_mem_quota_query limit and try again.[conn=15]"]\n';
  const POD = `var/log/pods/${'tidb-production-'.repeat(7)}`;
  const tgz = async (files: Record<string, string>) => gzipSync(await tarOf(files));
  const zip = (log: string) => zipSync({ 'tidb.log': strToU8(log) });

  async function incidentsIn(files: Record<string, Uint8Array | string>): Promise<string[]> {
    for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
    const { stdout } = await wavetankIn(folder, 'explain', '--json', ...Object.keys(files));
    const { incidents } = JSON.parse(stdout) as Explanation;
    return incidents.map((incident) => JSON.stringify(incident).replace(/"[^"]*\.log"/g, 'log'));
  }

  test.each<[string, () => Promise<Record<string, Uint8Array>>]>([
    [
      'a tar each',
      async () => ({
        'a.tgz': await tgz({ 'tidb.log': SPILL }),
        'b.tgz': await tgz({ 'tidb.log': CANCELLATION }),
      }),
    ],
    [
      'a ZIP each, inside a ZIP',
      async () => ({ 'all.zip': zipSync({ 'a.zip': zip(SPILL), 'b.zip': zip(CANCELLATION) }) }),
    ],
    [
      'one tar with paths of over 100 characters',
      async () => ({
        'pods.tgz': await tgz({
          [`${POD}/a/tidb.log`]: SPILL,
          [`${POD}/b/tidb.log`]: CANCELLATION,
        }),
      }),
    ],
  ])('their logs in %s give the two incidents of the plain files', async (_, archives) => {
    const expected = await incidentsIn({ 'a.log': SPILL, 'b.log': CANCELLATION });
    expect(expected).toHaveLength(2);
    expect(await incidentsIn(await archives())).toEqual(expected);
  });
});
