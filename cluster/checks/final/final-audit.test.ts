import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { drain } from '../../../runner/run/drain.ts';
import { runInMemory } from '../../../testing/runs/run-in-memory.ts';

async function violations(expectedFindings: readonly string[]): Promise<readonly string[]> {
  const load = { preset: 'hot', accounts: 20, concurrency: 1, quotaProbe: 'off' } as const;
  const bugs = ['sql.scanSkipsLock', 'txn.missingPrimaryKept'];
  const { result } = await runInMemory(
    { ...load, runTimeUs: SECOND_US / 5, nemeses: [], bugs, expectedFindings },
    drain,
  );
  return result.unexpected ?? [];
}

test('an expected violation of an audit does not hide one that the final audit finds', async () => {
  const ofAudit = await violations([]);
  expect(ofAudit).toEqual([expect.stringMatching(/^state\.locks/)]);
  expect(await violations(ofAudit)).toEqual(['txn.client.resolver']);
});
