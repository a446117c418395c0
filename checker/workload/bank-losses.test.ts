import { expect, test } from 'vitest';
import { render } from '../../rules/render.ts';
import { BankLosses } from './bank-losses.ts';

type Step = readonly [invokedAtUs: number, completedAtUs: number, value: object];

/** Explains operations on three accounts that start with 100 each. */
function explained(...steps: readonly Step[]) {
  const losses = new BankLosses(300);
  for (const [index, [invokedAtUs, completedAtUs, value]] of steps.entries()) {
    const f = 'amount' in value ? 'transfer' : 'read';
    losses.observe({ index, process: index, f, outcome: 'ok', value, invokedAtUs, completedAtUs });
  }
  return losses.explain();
}

function transfer(from: number, to: number, amount: number, ...balances: number[]): object {
  return { from, to, amount, balances };
}

test('a wrong total points at two transfers that started from the same balance', () => {
  const found = explained(
    [0, 5, transfer(1, 2, 1, 100, 100)],
    [10, 20, transfer(0, 1, 4, 100, 99)],
    [11, 21, transfer(0, 2, 3, 100, 101)],
    [30, 31, { 0: 97, 1: 103, 2: 104 }],
  );
  expect(render(found?.message ?? [])).toBe(
    'transfer #2 overwrote the update of transfer #1 to account 0 (-4); ' +
      'the balances in read #3 sum up to 304, not 300',
  );
  expect(found?.evidence).toMatchObject({
    kind: 'cause',
    keys: ['account 0'],
    transactions: [{ op: 2 }, { op: 1 }],
    rows: { rows: [{ expected: ['0', '93'], observed: ['0', '97'] }] },
  });
});

test('a read that saw half of a transfer is a symptom, even if that completes later', () => {
  const found = explained(
    [11, 15, { 0: 96, 1: 100, 2: 100 }],
    [10, 20, transfer(0, 1, 4, 100, 100)],
  );
  expect(render(found?.message ?? [])).toMatch(
    /^only half of transfer #1 is visible: the \+4 on account 1 is missing/,
  );
  expect(found?.evidence).toMatchObject({ kind: 'symptom', component: 'unknown' });
});

test('no transfer is blamed unless the losses account for the whole difference', () => {
  const found = explained(
    [10, 20, transfer(0, 1, 4, 100, 100)],
    [11, 21, transfer(0, 2, 3, 100, 100)],
    [30, 31, { 0: 97, 1: 104, 2: 50 }],
  );
  expect(found).toBeUndefined();
});

test('a later transfer that writes the same balance again does not hide the lost update', () => {
  const found = explained(
    [10, 20, transfer(0, 1, 4, 100, 100)],
    [11, 21, transfer(0, 2, 3, 100, 100)],
    [30, 40, { 0: 97, 1: 104, 2: 103 }],
    [35, 50, transfer(0, 1, 3, 100, 104)],
  );
  expect(found?.evidence.transactions).toMatchObject([{ op: 1 }, { op: 0 }]);
});
