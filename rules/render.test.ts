import { expect, test } from 'vitest';
import { say, txn } from './message.ts';
import { render, renderCause } from './render.ts';
import { violationOf } from './violation.ts';

test('a transaction has the name that the evidence gives it, or else its start_ts', () => {
  const transactions = [{ name: 'T1', role: 'committed', startTs: 7 }];
  expect(render(say`${txn(7)} overtook ${txn(9)}`, { transactions })).toBe(
    'transaction T1 overtook transaction 9',
  );
});

test('counts, sizes and times are formatted, and an empty value is spelled out', () => {
  const rows = { count: 8064, unit: 'entry' };
  const message = say`${rows} of ${{ bytes: 2560 }} at ${{ atUs: 26_601_000 }}: ${{ value: '' }}`;
  expect(render(message)).toBe('8,064 entries of 2.5 KiB at 0:00:26.601: an empty value');
});

test('only the line of a check has the details, the invariant and the number of others', () => {
  const message = say`${{ node: 'tikv-0' }} failed${{ detail: say`: SELECT ${1}` }}`;
  const evidence = { kind: 'cause', expected: '', observed: '' } as const;
  const violation = violationOf('txn.lock.exclusive', 5, { message, evidence });
  expect(render(message)).toBe('tikv-0 failed');
  expect(renderCause(violation, 3)).toBe(
    'txn.lock: tikv-0 failed: SELECT 1 (and 2 more violations)',
  );
});
