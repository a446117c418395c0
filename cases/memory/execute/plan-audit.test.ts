import { expect, test } from 'vitest';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { withPlanAudit } from './plan-audit.ts';

const RECORD: ExecutionRecord = { sql: '', quotaBytes: 0, ending: 'completed', accounting: {} };

test('an operator is untracked only if it runs in TiDB, has held rows, and shows no memory', () => {
  const plan = {
    columns: ['id', 'actRows', 'task', 'memory'],
    rows: [
      ['Sort_4', '9', 'root', 'N/A'],
      ['└─HashJoin_7', '9', 'root', '12.5 KB'],
      ['  ├─HashAgg_9(Build)', '0', 'root', '0 Bytes'],
      ['  └─Limit_11(Probe)', '9', 'root', 'N/A'],
      ['    └─TopN_12', '9', 'cop[tikv]', 'N/A'],
    ],
    affectedRows: 0,
    lastInsertId: 0,
    warnings: 0,
  };
  expect(withPlanAudit(RECORD, plan).accounting).toEqual({ untrackedOperators: ['Sort'] });
});
