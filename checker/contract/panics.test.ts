import { expect, test } from 'vitest';
import { formerNames } from '../../runner/signatures/former-names.ts';
import { UNATTRIBUTED } from './execution.ts';
import type { ContractViolation } from './finding.ts';
import { panicViolation } from './panics.ts';

const TWICE = 'close of closed channel';
const SORT = '/sortexec.(*SortExec).Close';
const AGGREGATION = '/aggregate.(*StreamAggExec).Close';
const OPENING = '.(*ExecStmt).Exec';

function violationOf(value: string, ...frames: string[]): ContractViolation {
  const lines = frames.map((frame) => `github.com/pingcap/tidb/pkg/executor${frame}\n\tfile.go:1`);
  return panicViolation({
    message: 'encountered error',
    value,
    stack: lines.join('\n'),
  }) as ContractViolation;
}

test.each([SORT, '/join.(*HashJoinV2Exec).Close'])(
  'a second call of executor%s counts for the aggregation that failed to open',
  (frame) => {
    expect(violationOf(TWICE, frame, AGGREGATION, OPENING).symptom).toBe(
      'aggregate.StreamAggExec.Close',
    );
  },
);

test('the stored signature of an operator that was closed twice still matches', () => {
  const violation = violationOf(TWICE, SORT, AGGREGATION, OPENING);
  expect(formerNames(violation, UNATTRIBUTED)).toEqual([
    { kind: 'worker panic', symptom: 'sortexec.SortExec.Close' },
  ]);
});

test.each([
  ['without an aggregation', violationOf(TWICE, SORT, OPENING)],
  ['after the statement has opened', violationOf(TWICE, SORT, AGGREGATION, '.(*recordSet).Finish')],
  ['with another message', violationOf('index out of range', SORT, AGGREGATION, OPENING)],
])('a panic in Close %s keeps its own frame', (_, { symptom }) => {
  expect(symptom).toBe('sortexec.SortExec.Close');
});
