import { describe, expect, it } from 'vitest';
import { checkScript } from '../../testing/samples/ledger-notation.ts';

/** A correct history with two accounts and three postings. */
const CORRECT = `
  verify 0
  g1 ok 1+5 2-5
  g2 ok 2+7 1-7
  g3 ok 1+0 2-0
  verify 0
  admin ok
  progress worker-0 ok
  progress verifier ok`;

/** Result of the named check for the correct history followed by these lines. */
function amended(check: string, lines: string) {
  const result = checkScript(2, `${CORRECT}\n${lines}`).get(check);
  if (result === undefined) throw new Error(`no check ${check}`);
  return result;
}

/** Check, lines that it must accept, lines that it must reject, and the expected cause. */
const PAIRS: readonly (readonly [string, string, string, RegExp])[] = [
  ['ledger.total-zero', 'verify 0', 'verify 5', /summed to 5 instead of 0 \(verification #8\)/],
  [
    'ledger.total-zero',
    'verify ! 9005 x',
    'verify 5 scan 5',
    /scan .* agrees, so the data is wrong/,
  ],
  ['ledger.total-zero', 'verify 0', 'verify 5 scan 0', /returns 0, so the query result is wrong/],
  [
    'ledger.final-total',
    'g4 ok 1+5 2-5',
    'row 1#3 g9 +5 =3',
    /sum to 3 instead of 0 .* returned 0/,
  ],
  [
    'ledger.causality-unique',
    'g4 ok 1+5#4 2-5',
    'g4 ok 1+5#3 2-5',
    /^two committed transfers \(#3 and #8\) both wrote entry 3 of account acc1$/,
  ],
  [
    'ledger.causality-contiguous',
    'g4 ok 1+5 2-5',
    'g4 ok 1+5#5 2-5',
    /^account acc1 is missing entry 4, but has entry 5, written by transfer #8$/,
  ],
  [
    'ledger.causality-contiguous',
    '',
    'drop 2 g1000002',
    /acc2 is missing entry 0, but has entry 1/,
  ],
  [
    'ledger.balance-chain',
    'g4 ok 1+5 2-5',
    'set 1 g2 balance 9',
    /^transfer #2 added -7 to account acc1, but its balance went from 5 to 9/,
  ],
  ['ledger.balance-chain', '', 'set 1 g1000001 balance 2', /the loader added 0 .* from 0 to 2/],
  [
    'ledger.posting-pairs',
    'g4 info 1+5 2-5 seen',
    'drop 1 g3',
    /^only one of the two entries of transfer #3 is/,
  ],
  [
    'ledger.posting-pairs',
    '',
    'set 1 g3 amount 4',
    /\+4 on acc1 \(causality_id 3\) and \+0 on acc2/,
  ],
  ['ledger.posting-pairs', '', 'row 1#4 g3 +5 =3\nrow 2#4 g3 -5 =-3', /#3 wrote 4 entries/],
  [
    'ledger.acked-present',
    'g4 info 1+5 2-5',
    'g4 ok 1+5 2-5 lost',
    /^committed transfer #8 is not in the table: it moved 5 from acc2 to acc1/,
  ],
  ['ledger.acked-present', 'g4 fail 1+5 2-5', 'set 1 g3 cid 9', /is in the table as .*, not as/],
  [
    'ledger.no-phantom',
    'g4 info 1+5 2-5 seen',
    'g4 fail 1+5 2-5 seen',
    /^transfer #8 was reported as failed, but is in the table: \+5 on acc1/,
  ],
  ['ledger.no-phantom', '', 'row 1#4 g9 +5 =3', /entries that no transfer wrote: \+5 on acc1/],
  ['ledger.no-phantom', '', 'row 3#0 g9 +0 =0', /no transfer wrote: \+0 on acc3/],
  ['ledger.no-phantom', '', 'set 1 g2 amount -6', /transfer #2 is in the table as/],
  ['ledger.index-matches-record', '', 'admin ! 8223 data inconsistency', /the rows: 8223 data/],
  [
    'progress.after-heal',
    'progress worker-1 ok',
    'progress worker-1 ! 1205 Lock wait',
    /client \d+ did not succeed within 1 s .* 1205 Lock wait/,
  ],
];

/** Check, lines that make it inconclusive, and the expected cause. */
const INCONCLUSIVE: readonly (readonly [string, string, RegExp])[] = [
  [
    'ledger.verification-rate',
    'after 601\nverify 0',
    /no verification succeeded for more than 600 s/,
  ],
  ['ledger.verification-rate', 'verify ! 9005 x\nafter 700\ng4 info 1+1 2-1', /error was: 9005 x/],
  ['ledger.index-matches-record', 'admin ! 9002 TiKV server timeout', /could not run: 9002/],
  [
    'progress.after-heal',
    'progress verifier ! 8175 quota',
    /client \d+ \(the verifier\) did not succeed .* 8175 quota/,
  ],
  ['ledger.final-total', 'no table', /the table was not read at the end/],
];

describe('the ledger contract', () => {
  it('accepts a correct history', () => {
    const results = checkScript(2, CORRECT);
    expect([...results.keys()]).toEqual([
      'ledger.total-zero',
      'ledger.verification-rate',
      'ledger.index-matches-record',
      'progress.after-heal',
      'ledger.final-total',
      'ledger.causality-unique',
      'ledger.causality-contiguous',
      'ledger.balance-chain',
      'ledger.posting-pairs',
      'ledger.acked-present',
      'ledger.no-phantom',
      'ledger.same-answer',
    ]);
    expect([...results.values()].filter((result) => result.verdict !== 'valid')).toEqual([]);
  });

  it.each(PAIRS)('%s accepts "%s" and catches "%s"', (check, harmless, harmful, cause) => {
    expect(amended(check, harmless)).toMatchObject({ verdict: 'valid', cause: '' });
    const caught = amended(check, harmful);
    expect(caught.verdict).toBe('invalid');
    expect(caught.cause).toMatch(cause);
  });

  it.each(INCONCLUSIVE)('%s is unknown after "%s"', (check, lines, cause) => {
    const result = amended(check, lines);
    expect(result.verdict).toBe('unknown');
    expect(result.cause).toMatch(cause);
  });

  it('reports the latest error if no verification succeeded', () => {
    const results = checkScript(2, 'g1 ok 1+5 2-5\nverify ! 8175 quota');
    for (const name of ['ledger.total-zero', 'ledger.verification-rate']) {
      expect(results.get(name)).toMatchObject({
        verdict: 'unknown',
        cause: 'no verification succeeded; the latest error was: 8175 quota',
        ops: [expect.any(Number)],
      });
    }
  });

  it('is unknown for every check when there is nothing to check', () => {
    const results = checkScript(2, 'no table');
    // Only readers and the quota probe give this check anything to examine.
    const required = [...results.values()].filter(({ name }) => name !== 'ledger.same-answer');
    for (const result of required) {
      expect(result).toMatchObject({ verdict: 'unknown' });
      expect(result.cause).not.toBe('');
    }
  });

  it('reports the operations and the virtual time of a violation', () => {
    const result = amended('ledger.causality-unique', 'g4 ok 1+5#3 2-5');
    expect(result).toMatchObject({ ops: [3, 8], atUs: 9_000_000 });
  });

  it('shows the entries around the incorrect one, and who wrote them', () => {
    const twice = amended('ledger.causality-unique', 'g4 ok 1+5#3 2-5').chain;
    expect(twice?.account).toBe('acc1');
    expect(twice?.entries.map(({ entry, op, state }) => [entry, op, state])).toEqual([
      [1, 1, 'sound'],
      [2, 2, 'sound'],
      [3, 3, 'wrong'],
      [3, 8, 'wrong'],
    ]);
    const lost = amended('ledger.acked-present', 'g4 ok 1+5 2-5 lost').chain;
    expect(lost?.entries.at(-1)).toEqual({
      entry: 4,
      amount: 5,
      balance: null,
      op: 8,
      state: 'missing',
    });
  });

  it('reports the earliest violation and counts the others', () => {
    const result = amended('ledger.acked-present', 'g4 ok 1+1 2-1 lost\ng5 ok 1+2 2-2 lost');
    expect(result.cause).toMatch(/transfer #8 .*\(and 1 more violation\)$/);
  });

  it('detects a lost update on an empty account, which the sum misses', () => {
    const results = checkScript(2, 'g1 ok 1+5 2-5\ng2 ok 1+3#1 2-3\nverify 0');
    expect(results.get('ledger.total-zero')?.verdict).toBe('valid');
    expect(results.get('ledger.final-total')?.verdict).toBe('valid');
    expect(results.get('ledger.causality-unique')?.verdict).toBe('invalid');
  });
});
