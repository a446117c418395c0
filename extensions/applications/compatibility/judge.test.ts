import { expect, test } from 'vitest';
import { judge } from './judge.ts';
import type { LibrarySeedResult } from './seed-result.ts';

const PASSED: LibrarySeedResult = { seed: '1', hash: 'a', counts: { transfers: 3 }, problems: [] };

function judged(change: Partial<LibrarySeedResult>) {
  const results = [{ ...PASSED, ...change }];
  return judge(results, results);
}

test('a library is supported if its hashes agree and its requests were exercised', () => {
  expect(judged({})).toEqual({ errors: [], findings: [] });
  expect(judge([PASSED], [{ ...PASSED, hash: 'b' }]).errors).toEqual([
    'seed 1: hash a when warm, b when fresh',
  ]);
  expect(judged({ counts: { transfers: 0 } }).errors).toEqual(['no seed had transfers']);
});

test("a library's own defect is a finding; refused SQL and wrong data are errors", () => {
  const problem = (name: string, verdict: string) =>
    judged({ problems: [{ name, verdict, cause: 'why' }] });
  expect(problem('app.no-crash', 'invalid')).toEqual({
    errors: [],
    findings: ['seed 1: app.no-crash is invalid: why'],
  });
  expect(problem('app.no-crash', 'unknown').errors).toHaveLength(1);
  expect(problem('app.sql', 'unknown').errors).toHaveLength(1);
  expect(problem('bank.check', 'invalid').errors).toHaveLength(1);
});

test("a program's known bug is a finding, and seeds that miss it are an error", () => {
  const problems = [{ name: 'auth.check', verdict: 'invalid', cause: 'why' }];
  const found = [{ ...PASSED, problems }];
  expect(judge(found, found, 'auth.check').errors).toEqual([]);
  expect(judge([PASSED], [PASSED], 'auth.check').errors).toEqual([
    'no seed found the known bug, which violates auth.check',
  ]);
});
