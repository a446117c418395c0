import { expect, test } from 'vitest';
import { operationWords } from './operation-words.ts';

test.each([
  [
    'txn',
    [
      ['r', 26, 11],
      ['w', 26, 10],
      ['append', 0, 2],
    ],
    'read key 26 = 11, write key 26 = 10, append 2 to key 0',
  ],
  ['read', [1, 3], 'read key 1 = 3'],
  ['read', [1, null], 'read key 1 = null'],
  ['cas', [1, [0, 4]], 'change key 1 from 0 to 4'],
  ['transfer', { from: 2, to: 5, amount: 4 }, 'transfer from: 2, to: 5, amount: 4'],
  ['draw', 7, 'draw 7'],
  ['draw', ['seat', 7], 'draw ["seat",7]'],
  ['verify', null, 'verify'],
] as const)('an operation %s with the value %j is formatted as its steps', (f, value, words) => {
  expect(operationWords({ f, value, outcome: 'ok' })).toBe(words);
});

test('a read without a response has no value', () => {
  expect(operationWords({ f: 'txn', value: [['r', 1, null]], outcome: 'info' })).toBe('read key 1');
});
