import { expect, test } from 'vitest';
import { TimestampChecker } from '../timestamps/of-run.ts';
import { LEDGER_KEYS } from './ledger-keys.ts';

test.each([
  [1_000_000, 'commitTs'],
  [100_000, 'maxCommitTs'],
])('no read of %i accounts is skipped if their writers have a %s', (accounts, commit) => {
  const checker = new TimestampChecker(LEDGER_KEYS);
  let index = 0;
  const transfer = (a: number, cid: number): void => {
    const time = 10 * ++index;
    checker.observe({
      index,
      process: 0,
      f: 'transfer',
      outcome: 'ok',
      value: { group: `${index}`, a, b: a + 1, amount: 0, cidA: cid, cidB: cid, balances: [0, 0] },
      txn: { startTs: time, [commit]: time + 5 },
      invokedAtUs: time,
      completedAtUs: time + 5,
      completeUntilUs: time + 5,
    });
  };
  for (let account = 1; account < accounts; account += 2) transfer(account, 1);
  for (let account = 1; account < accounts; account += 1000) transfer(account, 2);
  expect(checker.conclude()[0]?.verdict).toBe('valid');
  expect(checker.replay.counts.skipped['history.timestamps.read']).toBe(0);
  transfer(3, 1);
  expect(checker.conclude()[0]?.cause).toContain('acc3');
});
