import { expect, test } from 'vitest';
import { WorkloadChecker } from './workload-checker.ts';

/** Checks a run whose operations complete 10 µs apart. */
function checked(workload: 'bank' | 'list-append', f: string, values: readonly unknown[]) {
  const checker = new WorkloadChecker(workload, workload, 'repeatable-read');
  values.forEach((value, index) => {
    const times = { invokedAtUs: 10, completedAtUs: 20 + 10 * index };
    checker.observe({ index, process: index, f, outcome: 'ok', value, ...times });
  });
  return checker.conclude()[0];
}

test('the worst anomaly is reported, with the time at which it was seen, and all are named', () => {
  const balances = [
    { a: 5, b: 5 },
    { a: 5, b: 5 },
    { a: -1, b: 11 },
    { a: 4, b: 5 },
    { a: 4, b: 5 },
  ];
  expect(checked('bank', 'read', balances)).toMatchObject({
    verdict: 'invalid',
    atUs: 40,
    ops: [2],
    cause: expect.stringMatching(
      /^operation 2 .* \(negative-balance: 1 anomaly of this type; wrong-total: 2 anomalies .*\)$/,
    ),
  });
});

test('a single read decides a bank whose total is known', () => {
  const checkRead = (total: number) => {
    const checker = new WorkloadChecker('bank', 'bank', 'repeatable-read', { total });
    const read = { f: 'read', outcome: 'ok', value: { a: 5, b: 5 } } as const;
    checker.observe({ ...read, index: 0, process: 0, invokedAtUs: 0, completedAtUs: 1 });
    return checker.conclude()[0];
  };
  expect(checkRead(10)).toMatchObject({ verdict: 'valid' });
  expect(checkRead(11)).toMatchObject({
    verdict: 'invalid',
    cause: expect.stringContaining('read balances that sum up to 10, not 11'),
  });
});

test('a bank in which every transfer failed is inconclusive', () => {
  const checker = new WorkloadChecker('bank', 'bank', 'repeatable-read');
  const ops = [
    { f: 'read', outcome: 'ok', value: { a: 5, b: 5 } },
    { f: 'transfer', outcome: 'fail', value: { from: 'a', to: 'b' }, error: '1205 Lock wait' },
    { f: 'read', outcome: 'ok', value: { a: 5, b: 5 } },
  ] as const;
  ops.forEach((op, index) => {
    checker.observe({ ...op, index, process: index, invokedAtUs: index, completedAtUs: index });
  });
  expect(checker.conclude()[0]).toMatchObject({
    verdict: 'unknown',
    cause: 'no transfer succeeded; the latest error was: 1205 Lock wait',
  });
});

test('the steps of a cycle name their operations', () => {
  const transactions = [
    [
      ['append', 'x', 1],
      ['append', 'y', 1],
    ],
    [
      ['r', 'x', [1]],
      ['r', 'y', []],
    ],
    [['r', 'y', [1]]],
  ];
  expect(checked('list-append', 'txn', transactions)?.cause).toBe(
    'operation 1 saw only part of operation 0: ' +
      'operation 1 read key y when it was empty, without the 1 that operation 0 appended; ' +
      'operation 1 read the value 1 that operation 0 appended to key x ' +
      '(G-single: 1 anomaly of this type)',
  );
});

test('a stale read is reported with its predecessor and the concurrent writes', () => {
  const checker = new WorkloadChecker('register', 'cas-register', 'repeatable-read');
  const ops = [
    { f: 'write', value: ['x', 1], invokedAtUs: 10, completedAtUs: 20 },
    { f: 'write', value: ['x', 2], invokedAtUs: 30, completedAtUs: 40 },
    { f: 'read', value: ['x', 1], invokedAtUs: 50, completedAtUs: 60 },
    { f: 'write', value: ['x', 3], invokedAtUs: 55, completedAtUs: 90 },
  ];
  ops.forEach((op, index) => {
    checker.observe({ ...op, index, process: index, outcome: 'ok' });
  });
  expect(checker.conclude()[0]).toMatchObject({
    cause:
      'operation 2 on key x (read 1) cannot be linearized after operation 1 (write 2) ' +
      '(not-linearizable: 1 anomaly of this type)',
    ops: [2, 1, 3],
    atUs: 60,
  });
});
