import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { OUTCOMES, type SoakOutcome } from '../../../reports/model/soak-outcome.ts';
import { sampleResult, sampleSoakReport } from '../../../testing/samples/sample-soak.ts';
import { rowsOfSoak } from './soak-rows.ts';

function outcomesOf(...outcomes: SoakOutcome[]) {
  return outcomes.map((outcome, i) => sampleResult(String(i + 1), { outcome, check: 'x' }));
}

describe('the report of a soak', () => {
  test('groups failures by cause, and puts the worst harm before the most frequent', () => {
    const { failures } = sampleSoakReport();
    expect(
      failures.map(({ outcome, signature, count, seeds }) => ({
        outcome,
        signature,
        count,
        seeds,
      })),
    ).toEqual([
      {
        outcome: 'invalid',
        signature: 'ledger.acked-present: accN lost a posting',
        count: 1,
        seeds: ['10'],
      },
      {
        outcome: 'invalid',
        signature: 'ledger.total-zero: summed to N, not N, at T',
        count: 2,
        seeds: ['9', '11'],
      },
      {
        outcome: 'hung',
        signature: 'worker: no result within N s of wall time',
        count: 1,
        seeds: ['12'],
      },
    ]);
    expect(failures[0]?.command).toBe('npx wavetank run ledger --seed=10');
    expect(failures[0]?.runDir).toBe('runs/10/ledger/20261121T094631Z-10');
  });

  test('names the faults that its seeds could not inject, the most frequent first', () => {
    const [noSkew, noKill] = ['mix injects no clock skew', 'the run omits 1 fault of the plan'];
    const report = sampleSoakReport([
      sampleResult('1', { shortfalls: [noSkew, noKill] }),
      sampleResult('2', { shortfalls: [noKill], outcome: 'invalid' }),
    ]);
    expect(rowsOfSoak(report).find(({ name }) => name === 'left out')?.lines).toEqual([
      `in 2 seeds, ${noKill}`,
      `in 1 seed, ${noSkew}`,
    ]);
  });

  test('has a group for each finding of seeded defects, the smallest run first', () => {
    const found = (seed: string, signature: string, simulatedSeconds: number) =>
      sampleResult(seed, {
        outcome: 'invalid',
        runDir: 'x',
        cause: `wording ${signature.repeat(Number(seed))}`,
        signature,
        simulatedSeconds,
      });
    const results = [
      found('1', 'raft.lease', 30),
      found('2', 'raft.lease', 10),
      found('3', 'quota.overshoot', 10),
      sampleResult('4', { outcome: 'hung', check: 'worker', cause: 'no result' }),
    ];
    const seededDefects = ['raft.leaseWallClock', 'mem.writeOvershoots'] as const;
    const { failures } = sampleSoakReport(results, { bugs: seededDefects });
    expect(failures).toMatchObject([
      { signature: 'raft.lease', seeds: ['2', '1'], seededDefects },
      { signature: 'quota.overshoot', seeds: ['3'], seededDefects },
      { outcome: 'hung', seeds: ['4'] },
    ]);
    expect(failures[2]).not.toHaveProperty('seededDefects');
  });

  test('sums the time, and takes the median speed of the finished runs', () => {
    const report = sampleSoakReport();
    expect(report).toMatchObject({ simulatedSeconds: 990, wallSeconds: 754, speedMedian: 30 });
    expect(sampleSoakReport([]).speedMedian).toBe(0);
  });

  test.each<[SoakOutcome[], string, number]>([
    [['valid', 'valid'], 'valid', 0],
    [['valid', 'unknown'], 'unknown', 3],
    [['unknown', 'killed'], 'unknown', 5],
    [['crashed', 'valid'], 'unknown', 5],
    [['hung'], 'unknown', 5],
    [['no-progress', 'crashed'], 'invalid', 4],
    [['no-progress', 'invalid'], 'invalid', 1],
    [['mismatch', 'valid'], 'invalid', 1],
    [[], 'unknown', 3],
  ])('of outcomes %j is %s and ends with exit code %i', (outcomes, verdict, exitCode) => {
    expect(sampleSoakReport(outcomesOf(...outcomes))).toMatchObject({ verdict, exitCode });
  });

  test('of a soak that was interrupted is unknown unless there is a failure', () => {
    const stopped = (...outcomes: SoakOutcome[]) =>
      sampleSoakReport(outcomesOf(...outcomes), { ending: 'stopped' });
    expect(stopped('valid')).toMatchObject({ verdict: 'unknown', exitCode: 3 });
    expect(stopped('valid', 'invalid')).toMatchObject({ verdict: 'invalid', exitCode: 1 });
    expect(sampleSoakReport(outcomesOf('valid'), { ending: 'time' }).exitCode).toBe(0);
  });

  test.each<[number, SoakOutcome[], string, number]>([
    [1, ['unknown'], 'valid', 0],
    [1, ['unknown', 'unknown'], 'unknown', 3],
    [0, ['unknown'], 'unknown', 3],
    [50, ['unknown', 'invalid'], 'invalid', 1],
    [50, ['mismatch'], 'invalid', 1],
    [50, ['no-progress'], 'invalid', 4],
    [50, ['unknown', 'crashed'], 'unknown', 5],
    [50, ['hung'], 'unknown', 5],
    [50, ['killed'], 'unknown', 5],
  ])(
    'with %i percent tolerated, 99 valid seeds and %j is %s',
    (percent, others, verdict, exitCode) => {
      const results = outcomesOf(...new Array<SoakOutcome>(99).fill('valid'), ...others);
      const report = sampleSoakReport(results, { maxUnknown: percent });
      expect(report).toMatchObject({ verdict, exitCode });
    },
  );

  test('lists tolerated seeds, but is unknown if interrupted or if no seed passed', () => {
    const results = outcomesOf('valid', 'unknown', 'valid', 'unknown');
    expect(sampleSoakReport(results, { maxUnknown: 50 })).toMatchObject({
      cause: '2 valid, 0 invalid, 2 unknown (1 distinct failure); within the limit of 50% unknown',
      tolerance: { percent: 50, allowed: 2, seeds: ['2', '4'], exceeded: false },
    });
    const interrupted = sampleSoakReport(results, { maxUnknown: 50, ending: 'stopped' });
    expect(interrupted.exitCode).toBe(3);
    expect(interrupted.resume).toMatch(/ --max-unknown=50%$/);
    expect(sampleSoakReport(outcomesOf('unknown'), { maxUnknown: 99.9 }).exitCode).toBe(3);
  });

  test('bounds the rate of failures only when there was none, from the conclusive seeds', () => {
    expect(sampleSoakReport(outcomesOf('valid', 'hung', 'unknown')).bound).toEqual({
      judged: 1,
      failures: 0,
      rateBelow: 1,
    });
    const clean = sampleSoakReport(outcomesOf(...new Array<SoakOutcome>(1000).fill('valid')));
    expect(clean.bound).toEqual({ judged: 1000, failures: 0, rateBelow: 0.003 });
    expect(sampleSoakReport().bound).toEqual({ judged: 11, failures: 3 });
    expect(sampleSoakReport(outcomesOf('hung')).bound).toEqual({ judged: 0, failures: 0 });
  });

  test('never improves with an additional result, and counts every result', () => {
    const outcome = fc.constantFrom(...OUTCOMES);
    const order = ['valid', 'unknown', 'invalid'];
    fc.assert(
      fc.property(fc.array(outcome, { minLength: 1 }), outcome, (outcomes, last) => {
        const before = sampleSoakReport(outcomesOf(...outcomes));
        const after = sampleSoakReport(outcomesOf(...outcomes, last));
        expect(order.indexOf(after.verdict)).toBeGreaterThanOrEqual(order.indexOf(before.verdict));
        expect(after.exitCode === 0).toBe(before.exitCode === 0 && last === 'valid');
        const counted = Object.values(after.seeds.outcomes).reduce((sum, n) => sum + n, 0);
        expect(counted).toBe(outcomes.length + 1);
        const failed = after.failures.reduce((sum, { count }) => sum + count, 0);
        expect(failed).toBe(counted - after.seeds.outcomes.valid);
      }),
      { seed: 12 },
    );
  });
});
