import { describe, expect, test } from 'vitest';
import { variantOfText } from './identity.ts';

/** Pairs of causes that two seeds might give for the same defect. */
const SAME: readonly (readonly [string, string])[] = [
  [
    'the last balances summed to -298, not 0, at 00:00:09.436 (operation 97)',
    'the last balances summed to 17, not 0, at 01:12:35.310 (operation 21)',
  ],
  ['interrupted in the safety phase, at 1m3s', 'interrupted in the safety phase, at 2h4s500ms'],
  ['kill tikv-0 at 1m3s: not dead', 'kill tikv-3 at 40s: not dead'],
  ['acc17 has no row', 'acc1452 has no row'],
  ['accounts 3, 17, 22 have two rows', 'accounts 3, 17 have two rows'],
  ['start_ts 434578654321 is not below', 'start_ts 9 is not below'],
  ['TypeError at file:///home/a/dist/cluster/x.js:12:3', 'TypeError at /b/cluster/x.js:120:31'],
  ['logged as "execute sql panic"', 'logged as "copIteratorWork meet panic"'],
  ['hash 83695f7a0957b3c5 is another', 'hash 60d55029ed47647d is another'],
];

describe('the variant of a text', () => {
  test.each(SAME)('is the same for "%s" and "%s"', (one, other) => {
    expect(variantOfText(one)).toBe(variantOfText(other));
  });

  test('distinguishes node kinds and messages', () => {
    const all = [
      variantOfText('kill tikv-0: not dead'),
      variantOfText('kill pd-0: not dead'),
      variantOfText('kill tikv-0: not alive'),
    ];
    expect(new Set(all).size).toBe(all.length);
  });

  test('reads like the cause', () => {
    expect(variantOfText('the balances summed to -298, not 0, at 00:00:09.4')).toBe(
      'the balances summed to N, not N, at T',
    );
  });

  test('is short however long the cause is', () => {
    expect(variantOfText('word '.repeat(1000)).length).toBeLessThan(200);
  });
});
