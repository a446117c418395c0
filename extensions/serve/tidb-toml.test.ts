import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { UsageError } from '../../base/usage-error.ts';
import { readTidbToml } from './tidb-toml.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-toml-'));
const file = join(folder, 'tidb.toml');
afterAll(() => rmSync(folder, { recursive: true }));

function read(text: string) {
  writeFileSync(file, text);
  return readTidbToml(file);
}

test('reads the memory settings, and lists the others as ignored', () => {
  const text = `mem-quota-query = 34359738368
oom-action = "log"
oom-use-tmp-storage = false
tmp-storage-path = "/data/tmp"
tmp-storage-quota = -1
[performance]
memory-usage-alarm-ratio = 0.8
server-memory-quota = 0
[log]
level = "info"
[log.file]
max-days = 7`;
  expect(read(text)).toEqual({
    configuration: {
      memQuotaQuery: 34_359_738_368,
      oomAction: 'log',
      oomUseTmpStorage: false,
      tmpStoragePath: '/data/tmp',
      tmpStorageQuota: -1,
      memoryUsageAlarmRatio: 0.8,
      serverMemoryQuota: 0,
    },
    ignored: ['log.level', 'log.file.max-days'],
  });
});

test.each([
  ['oom-action = "panic"', 'oom-action: Invalid option: expected one of "cancel"|"log"'],
  ['[performance]\nmemory-usage-alarm-ratio = 8', 'performance.memory-usage-alarm-ratio: Too big'],
  ['mem-quota-query = "1GB"', 'mem-quota-query: Invalid input: expected number, received string'],
  ['mem-quota-query = = 1', 'tidb.toml:1:19 '],
])('%j is refused with its location', (text, message) => {
  expect(() => read(text)).toThrow(UsageError);
  expect(() => read(text)).toThrow(message);
});

test('a missing file is named', () => {
  const wrong = join(folder, 'none.toml');
  expect(() => readTidbToml(wrong)).toThrow(`--tidb-config: no file ${wrong}`);
});

test('names and the action are read in any letter case, and a path keeps its own', () => {
  const text = `OOM-Action = "LOG"
tmp-storage-path = "/Data"
[Performance]
Server-Memory-Quota = 5`;
  expect(read(text)).toEqual({
    configuration: { oomAction: 'log', tmpStoragePath: '/Data', serverMemoryQuota: 5 },
    ignored: [],
  });
});
