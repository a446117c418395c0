import { expect, test } from 'vitest';
import type { CaseName } from '../../cases/index.ts';
import type { MemoryUsage } from '../../cluster/checks/memory/memory-record.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';
import { BREACH_LOG } from '../../testing/samples/sample-breach.ts';
import { drain } from '../run/drain.ts';
import { type LogStore, windowOf } from '../store/log-files.ts';
import { composeMemory } from './compose-memory.ts';

test('a report has a memory section only if statements used memory', async () => {
  const logs = { window: () => windowOf([], 0) };
  const memoryOf = async (name: CaseName) => {
    // This version does not track the write buffer.
    const settings = {
      profile: 'v5.5.0-nightly' as const,
      runTimeUs: 50_000,
      nemeses: [],
      scaleDenominator: 1024,
      concurrency: 1,
    };
    const { result } = await runInMemory(settings, drain, undefined, undefined, name);
    return composeMemory(result.memory as MemoryUsage, logs, undefined);
  };
  expect(await memoryOf('list-append')).toBeUndefined();
  expect((await memoryOf('ledger'))?.worst?.maxConsumed).toBeGreaterThan(0);
});

test('the log of the worst statement keeps its memory lines among many others', async () => {
  const settings = { runTimeUs: 50_000, nemeses: [], accounts: 2000, memQuotaBytes: 2 ** 18 };
  const { result } = await runInMemory({ ...settings, concurrency: 1 }, drain);
  const usage = result.memory as MemoryUsage;
  const memoryLines = BREACH_LOG.slice(2, 12);
  const lines = memoryLines
    .flatMap((line) => [line, ...Array<string>(500).fill('[TIME_COP_WAIT]')])
    .map((line) => ({ atUs: 0, node: usage.worst?.node ?? '', line }));
  const logs: Pick<LogStore, 'window'> = {
    window: (_from, _until, limit) => windowOf(lines, limit),
  };
  expect(composeMemory(usage, logs, undefined)?.worst?.logs.map(({ line }) => line)).toEqual(
    memoryLines,
  );
});
