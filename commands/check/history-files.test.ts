import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, test } from 'vitest';
import { type CheckedHistory, checkHistory } from './check-history.ts';
import { STRONGEST } from './check-options.ts';
import { historyChunks } from './history-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-check-'));
afterAll(() => rmSync(folder, { recursive: true }));

const EVENTS = Array.from({ length: 40 }, (_, i) => {
  const read = Array.from({ length: i }, (_, value) => value);
  return [
    {
      type: 'invoke',
      process: 0,
      f: 'txn',
      value: [
        ['r', 'x', null],
        ['append', 'x', i],
      ],
      index: 2 * i,
    },
    {
      type: 'ok',
      process: 0,
      f: 'txn',
      value: [
        ['r', 'x', read],
        ['append', 'x', i],
      ],
      index: 2 * i + 1,
    },
  ];
}).flat();
const LINES = EVENTS.map((event) => `${JSON.stringify(event)}\n`).join('');

async function checked(name: string, bytes: string | Uint8Array): Promise<CheckedHistory> {
  const file = join(folder, name);
  writeFileSync(file, bytes);
  return checkHistory(file, historyChunks(file), { model: STRONGEST });
}

describe('a history is the same', () => {
  test.each([
    ['one operation per line', LINES],
    ['all in one array', JSON.stringify(EVENTS, null, 2)],
    ['CRLF with a byte-order mark', `\ufeff${LINES.replaceAll('\n', '\r\n')}`],
    ['UTF-16', new Uint8Array(Buffer.from(`\ufeff${LINES}`, 'utf16le'))],
    ['gzip', new Uint8Array(gzipSync(LINES))],
  ])('as %s', async (_, bytes) => {
    const { verdict, workload, operations, notes } = await checked('history', bytes);
    expect({ verdict, workload, operations, notes }).toEqual({
      verdict: 'valid',
      workload: 'list-append',
      notes: [],
      operations: { all: 40, ok: 40 },
    });
  });
});

test.each([
  ['no-break spaces', '\u00a0', '\n'],
  ['carriage returns alone', '\t', '\r'],
])('a log with %s is read', async (_, space, newline) => {
  const lines = [
    '0 :invoke :write 1',
    '0 :info :write 1 :timeout',
    '1 :invoke :read nil',
    '1 :ok :read 1',
  ];
  const log = lines.join(newline).replaceAll(' ', space);
  expect(await checked('jepsen.log', log)).toMatchObject({ verdict: 'valid', notes: [] });
});

test('the readable part of a truncated compressed file is checked', async () => {
  const packed = new Uint8Array(gzipSync(LINES));
  const { verdict, operations } = await checked('cut.gz', packed.subarray(0, packed.length / 2));
  expect(verdict).toBe('valid');
  expect(operations.ok).toBeGreaterThan(5);
  expect(operations.ok).toBeLessThan(40);
});

test('a folder is searched for its history', async () => {
  const store = join(folder, 'latest');
  mkdirSync(store);
  await expect(checkHistory(store, historyChunks(store), { model: STRONGEST })).rejects.toThrow(
    'contains no history such as history.edn',
  );
  writeFileSync(join(store, 'history.edn'), LINES);
  const { operations } = await checkHistory(store, historyChunks(store), { model: STRONGEST });
  expect(operations.ok).toBe(40);
});

test("all clients in a report of etcd's robustness tests are read", async () => {
  const report = join(folder, 'report');
  ['a', 'b'].forEach((key, client) => {
    const put = { Type: 'put-operation', Put: { Key: key, Value: { Value: '1' } } };
    const operation = {
      ClientId: client,
      Input: { Type: 'txn', Txn: { OperationsOnSuccess: [put] } },
      Call: 10 * client,
      Return: 10 * client + 5,
      Output: { Txn: { Results: [{}] }, Revision: client + 2 },
    };
    mkdirSync(join(report, `client-${client}`), { recursive: true });
    const file = join(report, `client-${client}`, 'operations.json');
    writeFileSync(file, `${JSON.stringify(operation, null, 2)}\n`);
  });
  const { verdict, operations } = await checkHistory(report, historyChunks(report), {
    model: STRONGEST,
  });
  expect([verdict, operations.ok]).toEqual(['valid', 2]);
});

test('a segment that a killed run was still compressing counts once', async () => {
  const run = join(folder, 'run');
  mkdirSync(run);
  writeFileSync(join(run, 'history-000.ndjson'), LINES);
  writeFileSync(join(run, 'history-000.ndjson.gz'), new Uint8Array(gzipSync(LINES)));
  const { verdict, operations } = await checkHistory(run, historyChunks(run), { model: STRONGEST });
  expect([verdict, operations.all]).toEqual(['valid', 40]);
});

test('a file that cannot be read is named with the reason', async () => {
  const missing = join(folder, 'missing.edn');
  await expect(checkHistory(missing, historyChunks(missing), { model: STRONGEST })).rejects.toThrow(
    `no file ${missing}`,
  );
  await expect(checked('a.zip', Uint8Array.of(0x50, 0x4b, 3, 4))).rejects.toThrow(
    'extract it first',
  );
});
