import { expect, test } from 'vitest';
import type { ExecutionRecord } from '../../../../checker/contract/execution.ts';
import { SpillClaims } from './spill-claims.ts';

const FULL = '1105 Out Of Quota For Local Temporary Space!';

function spilled(operator: string, error?: string): ExecutionRecord {
  const ending = error === undefined ? 'completed' : 'cancelled';
  return { sql: operator, quotaBytes: 100, ending, spilledBy: [operator], ...(error && { error }) };
}

test('a statement has the spills that were logged under its quota since it began', () => {
  const claims = new SpillClaims();
  claims.add({ operator: 'TopN', quotaBytes: 100 }, 1);
  claims.add({ operator: 'Sort', quotaBytes: 100 }, 3);
  claims.add({ operator: 'HashAgg', quotaBytes: 200 }, 3);
  expect([claims.under(100, 2), claims.under(200, 2)]).toEqual([['Sort'], ['HashAgg']]);
  expect([claims.takeAll(), claims.takeAll()]).toEqual([['TopN', 'Sort', 'HashAgg'], []]);
});

test.each([
  [1050, ['HashAgg']],
  [1150, ['HashAgg', 'HashJoin']],
  [1250, ['TopN']],
  [1350, ['Sort']],
  [1600, undefined],
])('a file that was last written at %i ms has the suspects %j', (modifiedMs, suspects) => {
  const claims = new SpillClaims();
  claims.ended(spilled('HashAgg'), 500, 1500);
  claims.ended(spilled('HashJoin'), 400, 1500);
  claims.ended(spilled('TopN', '8175 cancelled'), 300, 1500);
  claims.ended(spilled('Sort', FULL), 200, 1500);
  claims.ended({ sql: 'UPDATE', quotaBytes: 100, ending: 'completed' }, 1000, 2000);
  expect(claims.writerAt(modifiedMs)?.spilledBy).toEqual(suspects);
});
