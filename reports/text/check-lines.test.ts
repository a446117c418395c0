import { expect, test } from 'vitest';
import { unknown, valid } from '../../testing/samples/check-results.ts';
import { failedLines, nameOfLine } from '../wording/wording.ts';

const WRONG = { name: 'a', verdict: 'invalid', cause: 'it is wrong', ops: [], atUs: 7 } as const;

test('checks that could not run for the same reason share a line, after the failed ones', () => {
  const lines = failedLines([
    unknown('b', 'no table'),
    valid('c'),
    WRONG,
    unknown('d', 'no table'),
    unknown('e', 'no verification'),
  ]);
  expect(lines.map((line) => [nameOfLine(line), line.cause])).toEqual([
    ['a', 'it is wrong'],
    ['b and 1 more', 'no table'],
    ['e', 'no verification'],
  ]);
});

test('a run that ended early is the cause for all checks that could not run', () => {
  const checks = [unknown('run.complete', 'ended at 0:00:07'), unknown('b', 'no table'), WRONG];
  expect(failedLines(checks).map(({ names, cause }) => [names, cause])).toEqual([
    [['a'], 'it is wrong'],
    [['run.complete', 'b'], 'ended at 0:00:07'],
  ]);
});
