import { describe, expect, it } from 'vitest';
import type { ExecutionRecord } from '../../../../checker/contract/execution.ts';
import { Collector } from '../../../../rules/collector.ts';
import { connectionIdOf } from '../../../../rules/evidence.ts';
import { LoggedActions } from './logged-actions.ts';

const HEAD = '[2025/01/05 14:13:01.000 +00:00] [INFO]';

/** As v8.5.3 writes it. */
function containerSpill(quota: number): string {
  return `${HEAD} [row_container.go:441] ["memory exceeds quota, spill to disk now."] [consumed=5000] [quota=${quota}]`;
}

function execution(sql: string, quotaBytes: number): ExecutionRecord {
  return { sql, quotaBytes, ending: 'spilled' } as ExecutionRecord;
}

describe('the actions in the log of a real TiDB', () => {
  it('go to the statement with their quota, once', () => {
    const actions = new LoggedActions(new Collector());
    actions.read(containerSpill(4096), 'tidb-0', 5);
    const join = execution('SELECT /*+ MERGE_JOIN(a, b) */ 1', 4096);
    expect(actions.claim({ ...join, quotaBytes: 1024 }, 0, 9)).toEqual([]);
    expect(actions.claim(join, 6, 9)).toEqual([]);
    expect(actions.claim(join, 0, 9)).toEqual([
      { atUs: 5, action: 'spill', reason: 'quota', operator: 'MergeJoin' },
    ]);
    expect(actions.claim(join, 0, 9)).toEqual([]);
  });

  it('are not mixed up between neighbouring connections whose IDs exceed 2^53', () => {
    const actions = new LoggedActions(new Collector());
    actions.read(
      `${HEAD} [x.go:1] ["memory exceeds quota"] [conn_id=4755801206503243777]`,
      'tidb-0',
      5,
    );
    const claimedBy = (id: string) => {
      const sent = { sql: 'SELECT 1', connection: connectionIdOf(id) };
      return actions.claim({ ...execution(sent.sql, 4096), enforcement: 'logs', sent }, 0, 9);
    };
    expect(claimedBy('4755801206503243779')).toEqual([]);
    expect(claimedBy('4755801206503243777')).toMatchObject([{ action: 'log' }]);
  });

  it('name no operator for a row container that could belong to several', () => {
    const actions = new LoggedActions(new Collector());
    actions.read(containerSpill(4096), 'tidb-0', 5);
    const both = { ...execution('SELECT 1', 4096), operators: ['HashJoin', 'MergeJoin'] };
    expect(actions.claim(both, 0, 9)).toMatchObject([{ action: 'spill', operator: undefined }]);
  });
});
