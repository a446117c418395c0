import type { CheckResult } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';

/** Number of operations before the read that are searched. */
const SEARCH_WINDOW = 200;

interface Transfer {
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}

/**
 * The transfers that probably caused a bank read with a wrong total.
 *
 * If the total is off by the amount of a transfer concurrent with the read, and the next read is
 * correct, the read saw half of that transfer. Otherwise the suspects are the last two concurrent
 * transfers on one account: a lost update. Pairs that share both accounts come second, because they
 * usually preserve the total.
 */
export async function suspectTransfers(
  { name, cause, ops: [readIndex] }: CheckResult,
  find: (indices: readonly number[]) => Promise<Op[]>,
): Promise<Op[]> {
  const [, sum, total] = /sum up to (\d+), not (\d+)/.exec(cause) ?? [];
  if (!name.endsWith('.balances') || readIndex === undefined || sum === undefined) return [];
  const from = Math.max(0, readIndex - SEARCH_WINDOW);
  const length = readIndex + SEARCH_WINDOW / 4 - from;
  const around = await find(Array.from({ length }, (_, i) => from + i));
  const read = around.find(({ index }) => index === readIndex);
  const transfers = around.filter(({ f, outcome }) => f === 'transfer' && outcome !== 'fail');
  if (read === undefined) return [];
  const wrongBy = Math.abs(Number(sum) - Number(total));
  const next = around.find(({ f, outcome, invokedAtUs }) => {
    return f === 'read' && outcome === 'ok' && invokedAtUs >= read.completedAtUs;
  });
  const persists = next !== undefined && sumOf(next) !== Number(total);
  const torn = transfers.find((op) => overlaps(op, read) && transferOf(op).amount === wrongBy);
  if (torn !== undefined && !persists) return [torn];
  const before = transfers.filter((op) => op.completedAtUs <= read.completedAtUs).reverse();
  return lastConcurrentPair(before, 1) ?? lastConcurrentPair(before, 2) ?? [];
}

/** The last two concurrent transfers that have exactly `shared` accounts in common. */
function lastConcurrentPair(latestFirst: readonly Op[], shared: number): Op[] | undefined {
  for (const [i, late] of latestFirst.entries()) {
    const early = latestFirst
      .slice(i + 1)
      .find((op) => overlaps(op, late) && sharedAccounts(op, late) === shared);
    if (early !== undefined) return [early, late];
  }
  return undefined;
}

function overlaps(a: Op, b: Op): boolean {
  return a.invokedAtUs < b.completedAtUs && b.invokedAtUs < a.completedAtUs;
}

function sharedAccounts(a: Op, b: Op): number {
  const { from, to } = transferOf(a);
  const others = transferOf(b);
  return [others.from, others.to].filter((account) => account === from || account === to).length;
}

function sumOf({ value }: Op): number {
  return Object.values(value as Readonly<Record<string, number>>).reduce((a, b) => a + b, 0);
}

function transferOf({ value }: Op): Transfer {
  return value as Transfer;
}
