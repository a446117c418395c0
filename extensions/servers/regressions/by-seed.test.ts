import { expect, test } from 'vitest';
import type { Harm } from '../../../rules/harm.ts';
import type { Label } from '../../../rules/label.ts';
import type { Violation } from '../../../rules/violation.ts';
import { summaryOf } from '../../../runner/signatures/violations.ts';
import { labelBySeed } from './by-seed.ts';

/** @param runs in the order base, build, base, …: `x` shows it, `.` does not, `?` is cut short */
async function labelOf(runs: string, harm: Harm = 'crash'): Promise<Label | undefined> {
  const violation = summaryOf({ rule: 'errors.explained' }, { check: '', cause: '', harm });
  const left = [...runs];
  let label: Label | undefined;
  await labelBySeed([violation], {
    async repeat() {
      const run = left.shift();
      if (run === undefined) return undefined;
      return { violations: run === 'x' ? [violation] : [], isComplete: run !== '?' };
    },
    labelled(_, given) {
      label = given;
    },
  });
  expect(left).toEqual([]);
  return label;
}

test.each([
  ['x', 'inherited', false],
  ['.x.xx', 'inherited', false],
  ['..', 'unconfirmed', false],
  ['.x....', 'unconfirmed', false],
  ['.x...x', 'unconfirmed', true],
  ['?x?x?x', 'unconfirmed', true],
  ['.x.x.x', 'regression', true],
])('the repetitions %s give the label %s', async (runs, name, fails) => {
  expect(await labelOf(runs)).toMatchObject({ name, fails, repeatedBy: 'seed' });
});

test('the base gets all three chances to show damaged data', async () => {
  expect(await labelOf('....x', 'lost data')).toMatchObject({ name: 'inherited' });
});

test('a repetition may end once it has shown every violation that has no label yet', async () => {
  const [first, second] = (['errors.explained', 'quota.no-panic'] as const).map((rule) =>
    summaryOf({ rule }, { check: '', cause: '', harm: 'crash' }),
  ) as [Violation, Violation];
  const answers: boolean[][] = [];
  await labelBySeed([first, second], {
    async repeat(_, isEnough) {
      answers.push([isEnough([first]), isEnough([second]), isEnough([first, second])]);
      return { violations: [first], isComplete: true };
    },
    labelled() {},
  });
  expect(answers).toEqual([
    [false, false, true],
    [false, true, true],
  ]);
});

test('an interrupt leaves a violation without a label', async () => {
  expect(await labelOf('.x')).toBeUndefined();
});
