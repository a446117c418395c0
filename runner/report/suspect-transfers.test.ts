import { expect, test } from 'vitest';
import type { Op } from '../../checker/history.ts';
import { invalid } from '../../testing/check-results.ts';
import { suspectTransfers } from './suspect-transfers.ts';

/** Builds a history of transfers (`from>to amount`) and reads, each with its start and end. */
function history(
  ...rows: readonly (readonly [text: string, fromUs: number, toUs: number])[]
): Op[] {
  return rows.map(([text, invokedAtUs, completedAtUs], index) => {
    const [, from, to, amount] = (/(\d)>(\d) (\d+)/.exec(text) ?? []).map(Number);
    const isRead = amount === undefined;
    return {
      index,
      process: index,
      invokedAtUs,
      completedAtUs,
      outcome: 'ok',
      f: isRead ? 'read' : 'transfer',
      value: isRead ? {} : { from, to, amount },
    };
  });
}

async function suspects(sum: number, ops: readonly Op[]): Promise<number[]> {
  const cause = `operation 3 read balances that sum up to ${sum}, not 800 (wrong-total × 36)`;
  const check = invalid('bank.balances', cause, { ops: [3] });
  const found = await suspectTransfers(check, async (indices) => {
    return ops.filter(({ index }) => indices.includes(index));
  });
  return found.map(({ index }) => index);
}

test('a wrong total points to the last concurrent transfers on one account', async () => {
  const ops = history(['1>2 5', 0, 9], ['2>3 4', 1, 8], ['4>5 3', 2, 7], ['read', 20, 21]);
  expect(await suspects(804, ops)).toEqual([0, 1]);
});

test('two transfers between the same accounts are named only if there are no others', async () => {
  const both = history(['2>3 4', 0, 9], ['1>2 5', 1, 8], ['2>1 3', 2, 7], ['read', 20, 21]);
  expect(await suspects(804, both)).toEqual([0, 2]);
  const alone = history(['1>2 5', 0, 9], ['4>5 4', 1, 8], ['2>1 3', 2, 7], ['read', 20, 21]);
  expect(await suspects(804, alone)).toEqual([0, 2]);
});

test('a total that lacks half of a concurrent transfer points to that transfer', async () => {
  const ops = history(['1>2 5', 0, 9], ['2>3 4', 1, 8], ['4>5 3', 19, 30], ['read', 20, 21]);
  expect(await suspects(797, ops)).toEqual([2]);
});

test('a total that stays wrong is a lost update, even with a concurrent transfer', async () => {
  const ops = history(['1>2 5', 0, 9], ['2>3 4', 1, 8], ['4>5 3', 19, 30], ['read', 20, 21]);
  const later = { ...(ops[3] as Op), index: 4, invokedAtUs: 40, completedAtUs: 41 };
  expect(await suspects(797, [...ops, { ...later, value: { 0: 397, 1: 400 } }])).toEqual([0, 1]);
  expect(await suspects(797, [...ops, { ...later, value: { 0: 400, 1: 400 } }])).toEqual([2]);
});
