import { describe, expect, it } from 'vitest';
import { sampleReport } from '../../testing/samples/sample-report.ts';
import { lastLines, renderText } from './text.ts';

const plain = { colour: false };
/** First character of every terminal colour sequence. */
const ESCAPE = String.fromCharCode(27);

describe('the report on a terminal', () => {
  it('ends with the verdict, the cause, the report path and follow-up commands', () => {
    const lines = renderText(sampleReport({ verdict: 'invalid' }), plain)
      .trimEnd()
      .split('\n');
    expect(lines.slice(-4)).toEqual([
      '✗ invalid',
      'The balances of all accounts sum to 97 instead of 0: posting #41234 credited account 17 ' +
        'but did not debit account 4.',
      'report: store/ledger/20261121T070000-7/report.html',
      "Run it again: npx wavetank replay 'store/ledger/20261121T070000-7'",
    ]);
  });

  it('lists each check that did not pass, with its time, and none that passed', () => {
    const text = renderText(sampleReport({ verdict: 'invalid' }), plain);
    expect(text).toContain('✗ ledger.sum-is-zero at 0:37:12.123: The balances');
    expect(text).not.toContain('ledger.acked-visible');
  });

  it('says what the nemesis was doing at the first violation', () => {
    const text = renderText(sampleReport({ verdict: 'invalid' }), plain);
    expect(text).toContain('the last, kill tidb-1, had ended');
  });

  it('counts operations and faults', () => {
    const text = renderText(sampleReport({ verdict: 'valid' }), plain);
    expect(text).toContain('642,113 ok, 1,841 fail, 312 info');
    expect(text).toContain('17 injected, 16 took effect, 17 healed');
    expect(text).toContain('1:00:00 simulated in 3.2 s (1,119×)');
  });

  it('says how much slower than the clock a run was', () => {
    const { summary, ...rest } = sampleReport({ verdict: 'valid' });
    const slow = { ...summary, simulatedSeconds: 41, wallSeconds: 243 };
    expect(renderText({ ...rest, summary: slow }, plain)).toContain('in 4 min 03 s (0.2×)');
  });

  it('keeps the cause on one line, even if an error message has several', () => {
    const report = sampleReport({ verdict: 'unknown' });
    const summary = { ...report.summary, cause: 'first\n  second\r\nthird' };
    expect(lastLines({ ...report, summary }, plain).split('\n')).toHaveLength(4);
  });

  it('uses colour only on request', () => {
    const report = sampleReport({ verdict: 'unknown' });
    expect(renderText(report, plain)).not.toContain(ESCAPE);
    expect(renderText(report, { colour: true })).toContain(ESCAPE);
  });
});
