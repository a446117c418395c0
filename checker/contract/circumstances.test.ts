import { expect, test } from 'vitest';
import { circumstancesOf } from './circumstances.ts';
import type { ExecutionRecord } from './execution.ts';

const COMPLETED: ExecutionRecord = { sql: 'DELETE FROM t', quotaBytes: 100, ending: 'completed' };

test('a statement that has completed was cancelled only if the log shows its kill signal', () => {
  expect(circumstancesOf({ ...COMPLETED, memoryBytes: 200 })).not.toContain('cancellation');
  expect(circumstancesOf({ ...COMPLETED, wasKilledByLimit: true })).toContain('cancellation');
});
