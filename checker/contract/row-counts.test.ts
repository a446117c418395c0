import { expect, test } from 'vitest';
import { type AnalyzedPlan, attributeByRows } from './row-counts.ts';

/** Each line has an id, a task, the rows without and with pressure, and perhaps a spill. */
function attribution(text: string, otherReference = text, spilledBy: string[] = []) {
  const plan = (lines: string, isPressured: boolean): AnalyzedPlan => ({
    columns: ['id', 'actRows', 'task', 'disk'],
    rows: lines.split('\n').map((line) => {
      const [id, task, right, pressured, disk = 'N/A'] = line.split(' | ');
      return [id, isPressured ? pressured : right, task, isPressured ? disk : 'N/A'];
    }),
  });
  return attributeByRows(
    [plan(text, false), plan(otherReference, false)],
    plan(text, true),
    spilledBy,
  );
}

const lines = (...all: string[]): string => all.join('\n');

test('the lowest operator with other rows is blamed, even if an outer count hides it', () => {
  const plan = lines(
    'HashAgg_3 | root | 1 | 1',
    '└─MergeJoin_5 | root | 90 | 40 | 1 KB',
    '  ├─Sort_6(Build) | root | 90 | 40 | 9 KB',
    '  │ └─HashAgg_7 | root | 90 | 90 | 2 KB',
    '  └─TableReader_9(Probe) | root | 99 | 64',
  );
  expect(attribution(plan)).toEqual({ operators: ['Sort'], losesRows: true });
});

test('wrong values of a spilled input remain suspect if a join or a filter loses rows', () => {
  const input = '└─Sort_6 | root | 90 | 90 | 9 KB';
  expect(attribution(lines('Selection_2 | root | 9 | 5', input))).toEqual({
    operators: ['Sort'],
    losesRows: false,
  });
  expect(attribution(lines('MergeJoin_2 | root | 9 | 5 | 1 KB', input))?.operators).toEqual([
    'Sort',
    'MergeJoin',
  ]);
});

test('a parallel join stays suspect although the plan shows no disk usage for it', () => {
  const plan = lines(
    'Shuffle_9 | root | 90 | 80',
    '└─MergeJoin_3 | root | 90 | 80 | 0 Bytes',
    '  └─HashJoin_7 | root | 20 | 20 | 72 Bytes',
  );
  expect(attribution(plan, plan, ['RowContainer'])?.operators).toEqual(['HashJoin', 'MergeJoin']);
});

test('an aggregation without any group is blamed alone, because no values explain that', () => {
  const input = '└─HashJoin_6 | root | 90 | 90 | 9 KB';
  const blamed = (groups: number) =>
    attribution(lines(`HashAgg_2 | root | 9 | ${groups} | 1 KB`, input))?.operators;
  expect(blamed(0)).toEqual(['HashAgg']);
  expect(blamed(5)).toEqual(['HashAgg', 'HashJoin']);
});

test('the plan of a CTE is the input of its readers', () => {
  const plan = (cteRows: number): string =>
    lines(
      'HashJoin_2 | root | 90 | 10 | 1 KB',
      '├─CTEFullScan_3(Build) | root | 90 | 10',
      '└─CTEFullScan_4(Probe) | root | 90 | 10',
      `CTE_0 | root | 90 | ${cteRows}`,
      `└─Sort_8(Seed Part) | root | 90 | ${cteRows} | 1 KB`,
    );
  expect(attribution(plan(90))?.operators).toEqual(['CTE']);
  expect(attribution(plan(10))?.operators).toEqual(['Sort']);
});

test.each([
  ['below a LIMIT', lines('Limit_1 | root | 5 | 5', '└─Sort_2 | root | 1024 | 32 | 1 KB')],
  [
    'of a partial aggregation',
    lines('TableReader_1 | root | 50 | 70', '└─HashAgg_2 | cop[tikv] | 50 | 70'),
  ],
])('rows %s may vary, and blame nobody', (_, plan) => {
  expect(attribution(plan)).toBeUndefined();
});

test('a number that varies without pressure too blames nobody', () => {
  expect(attribution('Sort_2 | root | 9 | 5', 'Sort_2 | root | 8 | 5')).toBeUndefined();
});
