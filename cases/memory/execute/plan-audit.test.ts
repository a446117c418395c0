import { expect, test } from 'vitest';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { withPlanAudit } from './plan-audit.ts';

const RECORD: ExecutionRecord = { sql: '', quotaBytes: 0, ending: 'completed', accounting: {} };

function untrackedIn(rows: readonly (readonly string[])[]): readonly string[] | undefined {
  const columns = ['id', 'actRows', 'task', 'memory'];
  const plan = { columns, rows, affectedRows: 0, lastInsertId: 0, warnings: 0 };
  return withPlanAudit(RECORD, plan).accounting?.untrackedOperators;
}

test('an operator is untracked only if it runs in TiDB, has held rows, and shows no memory', () => {
  const rows = [
    ['Sort_4', '9', 'root', 'N/A'],
    ['└─HashJoin_7', '9', 'root', '12.5 KB'],
    ['  ├─HashAgg_9(Build)', '0', 'root', '0 Bytes'],
    ['  └─Limit_11(Probe)', '9', 'root', 'N/A'],
    ['    └─TopN_12', '9', 'cop[tikv]', 'N/A'],
  ];
  expect(untrackedIn(rows)).toEqual(['Sort']);
});

test('an operator that is opened for each outer row may show the tracker of an empty turn', () => {
  const rows = [
    ['Union_1', '9', 'root', 'N/A'],
    ['├─Apply_2', '9', 'root', '0 Bytes'],
    ['│ └─TopN_3(Probe)', '9', 'root', '0 Bytes'],
    ['└─Sort_4', '9', 'root', '0 Bytes'],
  ];
  expect(untrackedIn(rows)).toEqual(['Sort']);
});

test('a hash join holds only the rows of its build side', () => {
  const join = (buildRows: string): string[][] => [
    ['HashJoin_8', '3', 'root', '0 Bytes'],
    ['├─TableReader_13(Build)', buildRows, 'root', '263 Bytes'],
    ['│ └─TableFullScan_11', '1', 'cop[tikv]', 'N/A'],
    ['└─TableReader_10(Probe)', '3', 'root', '302 Bytes'],
  ];
  expect([untrackedIn(join('0')), untrackedIn(join('1'))]).toEqual([[], ['HashJoin']]);
});
