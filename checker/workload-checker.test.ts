import { expect, test } from 'vitest';
import { WorkloadChecker } from './workload-checker.ts';

/** Judges a run of a case whose operations end 10 µs after one another. */
function judged(workload: 'bank' | 'list-append', f: string, values: readonly unknown[]) {
  const judge = new WorkloadChecker(workload, workload, 'repeatable-read');
  values.forEach((value, index) => {
    const times = { invokedAtUs: 10, completedAtUs: 20 + 10 * index };
    judge.observe({ index, process: index, f, outcome: 'ok', value, ...times });
  });
  return judge.conclude()[0];
}

test('the worst anomaly is told, with the time at which it was seen, and all are named', () => {
  const balances = [
    { a: 5, b: 5 },
    { a: 5, b: 5 },
    { a: -1, b: 11 },
    { a: 4, b: 5 },
    { a: 4, b: 5 },
  ];
  expect(judged('bank', 'read', balances)).toMatchObject({
    verdict: 'invalid',
    atUs: 40,
    ops: [2],
    cause: expect.stringMatching(/^operation 2 .* \(negative-balance × 1, wrong-total × 2\)$/),
  });
});

test('a single reading proves a bank right or wrong whose first balances are known', () => {
  const judgeReading = (total: number) => {
    const judge = new WorkloadChecker('bank', 'bank', 'repeatable-read', { total });
    const read = { f: 'read', outcome: 'ok', value: { a: 5, b: 5 } } as const;
    judge.observe({ ...read, index: 0, process: 0, invokedAtUs: 0, completedAtUs: 1 });
    return judge.conclude()[0];
  };
  expect(judgeReading(10)).toMatchObject({ verdict: 'valid' });
  expect(judgeReading(11)).toMatchObject({
    verdict: 'invalid',
    cause: expect.stringContaining('read balances that sum up to 10, not 11'),
  });
});

test('a bank in which every transfer failed proves nothing', () => {
  const judge = new WorkloadChecker('bank', 'bank', 'repeatable-read');
  const ops = [
    { f: 'read', outcome: 'ok', value: { a: 5, b: 5 } },
    { f: 'transfer', outcome: 'fail', value: { from: 'a', to: 'b' }, error: '1205 Lock wait' },
    { f: 'read', outcome: 'ok', value: { a: 5, b: 5 } },
  ] as const;
  ops.forEach((op, index) => {
    judge.observe({ ...op, index, process: index, invokedAtUs: index, completedAtUs: index });
  });
  expect(judge.conclude()[0]).toMatchObject({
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
  expect(judged('list-append', 'txn', transactions)?.cause).toBe(
    'operation 1 saw only a part of operation 0: ' +
      'operation 1 read key y when it was empty, without the 1 that operation 0 appended; ' +
      'operation 1 read the value 1 that operation 0 appended to key x (G-single × 1)',
  );
});

test('a read that fits nowhere is told with its predecessor and the writes open beside it', () => {
  const judge = new WorkloadChecker('register', 'cas-register', 'repeatable-read');
  const ops = [
    { f: 'write', value: ['x', 1], invokedAtUs: 10, completedAtUs: 20 },
    { f: 'write', value: ['x', 2], invokedAtUs: 30, completedAtUs: 40 },
    { f: 'read', value: ['x', 1], invokedAtUs: 50, completedAtUs: 60 },
    { f: 'write', value: ['x', 3], invokedAtUs: 55, completedAtUs: 90 },
  ];
  ops.forEach((op, index) => {
    judge.observe({ ...op, index, process: index, outcome: 'ok' });
  });
  expect(judge.conclude()[0]).toMatchObject({
    cause:
      'operation 2 on key x, read 1, fits at no moment between its begin and its end; ' +
      'operation 1, write 2, had ended before (not-linearizable × 1)',
    ops: [2, 1, 3],
    atUs: 60,
  });
});
