import { expect, test } from 'vitest';
import { drain } from '../../runner/run/drain.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';

const QUOTA = 256;

test("the quota checks see a transaction's write buffer", async () => {
  const writes = { keyCount: 200, maxTxnLength: 30, concurrency: 3, memQuotaBytes: QUOTA };
  const settings = { ...writes, nemeses: [], runTimeUs: 2_000_000 };
  const { result, verdict, ops } = await runInMemory(
    settings,
    drain,
    undefined,
    undefined,
    'rw-register',
  );
  const cancelled = ops.filter(({ error }) => error?.startsWith('8175'));
  expect(cancelled).not.toHaveLength(0);
  expect(verdict.verdict).toBe('valid');
  expect(result.memory?.peakTracked).toBeGreaterThanOrEqual(QUOTA);
  const overshoot = result.checks.find(({ name }) => name === 'quota.overshoot');
  expect(overshoot?.examined).toBe(cancelled.length);
  // The report's tracker tree shows the buffer as the holder.
  const { peak, maxConsumed } = result.memory?.worst ?? {};
  expect(peak?.consumed).toBe(maxConsumed);
  expect(peak?.children).toContainEqual(
    expect.objectContaining({ label: -28, consumed: maxConsumed }),
  );
});
