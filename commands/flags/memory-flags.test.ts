import { describe, expect, test } from 'vitest';
import { formatByteSize } from '../../base/size.ts';
import { parseSettings } from '../../runner/request/parse-flags.ts';
import { parseConfig } from '../../runner/scenarios/config.ts';
import { resolveOptions, systemVariables } from '../../runner/settings/options.ts';
import { replayCommand } from '../../runner/settings/replay-command.ts';
import { parseBytes } from '../../runner/settings/scalar.ts';

const FLAGS = {
  memQuota: '512KB',
  oomAction: 'log',
  rateLimitAction: 'on',
  executorConcurrency: '1',
  tmpStorage: 'off',
  tmpStorageQuota: '16MB',
  serverMemoryLimit: '40%',
  memoryMix: 'sort=1,join=2',
};

describe('memory control', () => {
  test('is set by flags, and becomes the variables of TiDB', () => {
    const options = resolveOptions('ledger', parseSettings(FLAGS), () => '1');
    expect(systemVariables(options.memory)).toEqual([
      ['tidb_mem_quota_query', '524288'],
      ['tidb_mem_oom_action', 'log'],
      ['tidb_enable_rate_limit_action', 'on'],
      ['tidb_executor_concurrency', '1'],
      ['tidb_enable_tmp_storage_on_oom', 'off'],
      ['tidb_server_memory_limit', '40%'],
    ]);
    expect(options.memory.tmpStorageQuotaBytes).toBe(2 ** 24);
  });

  test('is part of the command that repeats a run', () => {
    const options = resolveOptions('ledger', parseSettings(FLAGS), () => '1');
    expect(replayCommand(options, '')).toBe(
      'npx wavetank run ledger --seed=1 --mem-quota=512KB --oom-action=log ' +
        '--rate-limit-action=on --executor-concurrency=1 --tmp-storage=off --tmp-storage-quota=16MB ' +
        '--server-memory-limit=40% --memory-mix=sort=1,join=2 --no-config',
    );
  });

  test('can be set in the configuration file', () => {
    const text = [
      'memory:',
      '  quota: 512KB',
      '  oom-action: log',
      '  rate-limit-action: "on"',
      '  executor-concurrency: 1',
      '  tmp-storage: "off"',
      '  tmp-storage-quota: 16MB',
      '  server-limit: 40%',
      'ledger:',
      '  memory-mix: sort=1,join=2',
    ].join('\n');
    expect(parseConfig('c.yaml', text).settings).toEqual(parseSettings(FLAGS));
  });

  test('is refused where a version does not have it', () => {
    const settings = { profile: 'v5.5.0-nightly', oomAction: 'log' } as const;
    expect(() => resolveOptions('ledger', settings, () => '1')).toThrow(
      '--oom-action: v5.5.0-nightly has no tidb_mem_oom_action',
    );
  });
});

describe('a size', () => {
  test.each([
    ['4096', 4096, '4KB'],
    ['4097', 4097, '4097'],
    ['16MB', 2 ** 24, '16MB'],
    ['1024GB', 2 ** 40, '1TB'],
    ['1 GiB', 2 ** 30, '1GB'],
    ['1.5g', 1.5 * 2 ** 30, '1536MB'],
    ['1.1 MiB', 1_153_434, '1153434'],
    ['16mb', 2 ** 24, '16MB'],
  ])('%s is %d bytes, printed as %s', (text, bytes, formatted) => {
    expect(parseBytes(text)).toBe(bytes);
    expect(formatByteSize(bytes)).toBe(formatted);
  });

  test.each(['', '0', '-1', '1,5GB', '0.3', '16 M B', '99999999TB'])('is not "%s"', (text) => {
    expect(parseBytes(text)).toBeUndefined();
  });
});
