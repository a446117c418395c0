import { expect, test } from 'vitest';
import type { TrialAnswer } from '../../runner/run/trial.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { pointOfNoReturn } from './point-of-no-return.ts';

const FAILED_CHECK = { check: 'ledger.total-zero', rule: '' };
const OPTIONS = { ...resolveOptions('ledger', {}, () => '1'), plan: { faults: [] } };

/** The result for a run that failed at 1 s, if a branch from `atUs` with this salt `fails`. */
async function found(
  fails: (atUs: number, salt: number) => boolean | undefined,
  passing: Partial<TrialAnswer> = {},
) {
  let tried = 0;
  const run = { options: OPTIONS, violationAtUs: 1_000_000, operations: 9 };
  const point = await pointOfNoReturn(run, FAILED_CHECK, async (branch) => {
    if (branch) tried++;
    const failed = branch === undefined || fails(branch.atUs, branch.salt);
    if (failed === undefined) return undefined;
    const verdict = failed ? 'invalid' : 'valid';
    const failures = failed ? [FAILED_CHECK] : [];
    const answer = {
      verdict,
      failures,
      operations: 9,
      completed: { '0 read': 8 },
      interrupted: false,
    } as const;
    return { schema: 'wavetank.trial/1', ...answer, ...(!failed && passing) } satisfies TrialAnswer;
  });
  return { point, tried };
}

test('finds the time from which every branch fails, in at most 32 runs', async () => {
  const { point, tried } = await found((atUs, salt) => atUs >= 700_000 || salt === 1);
  expect(point).toEqual({ lostAtUs: 703_125, openAtUs: 695_312, branches: 4, failed: 1 });
  expect(tried).toBe(32);
});

test('a failure that no other timing avoids is inevitable from the start', async () => {
  const { point, tried } = await found(() => true);
  expect([point, tried]).toEqual([{ lostAtUs: 0, branches: 4, failed: 4 }, 4]);
});

test.each<Partial<TrialAnswer>>([
  { operations: 8 },
  { completed: { '0 read': 7, '1 read': 2 } },
  { verdict: 'unknown' },
])('a branch shows no race unless the same operations pass: %j', async (passing) => {
  expect((await found((_, salt) => salt === 1, passing)).point).toBeUndefined();
});

test('returns the known bounds, if any, when the budget runs out', async () => {
  const late = await found((atUs) => (atUs > 600_000 ? undefined : false));
  expect(late.point).toEqual({ lostAtUs: 1_000_000, openAtUs: 500_000, branches: 4, failed: 0 });
  expect((await found(() => undefined)).point).toBeUndefined();
});
