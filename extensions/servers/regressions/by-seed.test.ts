import { expect, test } from 'vitest';
import type { Harm } from '../../../rules/harm.ts';
import type { Label } from '../../../rules/label.ts';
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

test('an interrupt leaves a violation without a label', async () => {
  expect(await labelOf('.x')).toBeUndefined();
});
