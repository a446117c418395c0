import { describe, expect, test } from 'vitest';
import { signatureOf } from './soak-signature.ts';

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
  ['3 gaps (and 12 more)', '1 gaps'],
  ['it saw 3 (internal × 5)', 'it saw 4 (internal × 12, G-single × 3)'],
  ['it saw 3, though it had read 1', 'it saw 12, though it had read nil'],
  ['start_ts 434578654321 is not below', 'start_ts 9 is not below'],
  ['TypeError at file:///home/a/dist/cluster/x.js:12:3', 'TypeError at /b/cluster/x.js:120:31'],
  [
    'pd-0, paused for 10 s, issued a timestamp 10.0 s older than another',
    'pd-2 issued a timestamp 3.1 s older than another',
  ],
  [
    'operation 7 on key 1 (read 0) cannot be linearized after operation 2 (read 3)',
    'operation 9 on key 4 (cas 1 → 2) cannot be linearized',
  ],
  [
    'operation 7 saw only part of operation 6: operation 7 read key 1 when it was empty',
    'operation 9 saw only part of operation 3: operation 9 read the value 4',
  ],
  ['logged as "execute sql panic"', 'logged as "copIteratorWork meet panic"'],
  ['attempt 1: no answer within 9 s to: COMMIT', 'attempt 2: no answer within 0.5 s to: BEGIN'],
  ['hash 83695f7a0957b3c5 is another', 'hash 60d55029ed47647d is another'],
];

describe('the signature of a failure', () => {
  test.each(SAME)('is the same for "%s" and "%s"', (one, other) => {
    expect(signatureOf('a.check', one)).toBe(signatureOf('a.check', other));
  });

  test('distinguishes checks, node kinds and messages', () => {
    const all = [
      signatureOf('a.check', 'kill tikv-0: not dead'),
      signatureOf('b.check', 'kill tikv-0: not dead'),
      signatureOf('a.check', 'kill pd-0: not dead'),
      signatureOf('a.check', 'kill tikv-0: not alive'),
    ];
    expect(new Set(all).size).toBe(all.length);
  });

  test('reads like the cause', () => {
    expect(
      signatureOf('ledger.total-zero', 'the balances summed to -298, not 0, at 00:00:09.4'),
    ).toBe('ledger.total-zero: the balances summed to N, not N, at T');
  });

  test('is short however long the cause is', () => {
    expect(signatureOf('a.check', 'word '.repeat(1000)).length).toBeLessThan(200);
  });
});
