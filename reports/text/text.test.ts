import { describe, expect, it } from 'vitest';
import { sampleReport } from '../../testing/samples/sample-report.ts';
import { renderText } from './text.ts';

const plain = { colour: false };
const verbose = { colour: false, verbose: true };
/** First character of every terminal colour sequence. */
const ESCAPE = String.fromCharCode(27);

describe('the report on a terminal', () => {
  it('is the verdict, the cause, the faults at that time, the report and the next command', () => {
    const text = renderText(sampleReport({ verdict: 'invalid' }), { ...plain, columns: 80 });
    expect(text).toMatchInlineSnapshot(`
      "✗ invalid: ledger on simulated TiDB v8.5.0, seed 18446744073709551557

      1) a failure                                                      at 0:37:12.123
         The balances of all accounts sum to 97 instead of 0: posting #41234 credited
         account 17 but did not debit account 4.
         faults   No fault was active; the last, kill of tidb-1, had ended 7.1 s
                  earlier, and the next, kill of tikv-3, began 1 min 23 s later.
         repeat   npx wavetank replay 'store/ledger/20261121T070000-7'

      time      setup until 0:00:20, 57 min 40 s of load, recovery until 1:00:00,
                simulated in 3.2 s

      report: store/ledger/20261121T070000-7/report.html
      "
    `);
  });

  it('names the operators that a search has not met', () => {
    const report = sampleReport({ verdict: 'valid' });
    const contract = { findings: [], matrix: [], notExamined: [], unreachedOperators: ['Sort'] };
    const origin = { version: '', build: '', quotedFolder: '', command: '' };
    const textOf = (name: string): string =>
      renderText(
        {
          ...report,
          summary: { ...report.summary, case: name },
          contract: { ...contract, origin },
        },
        plain,
      );
    expect(textOf('memory')).toContain('not checked: operators that were in no plan: Sort');
    expect(textOf('ledger')).not.toContain('in no plan');
  });

  it('breaks sentences between words at the width of the terminal, but no command', () => {
    const report = sampleReport({ verdict: 'invalid' });
    const narrow = renderText(report, { ...plain, columns: 60 });
    expect(narrow.split(/\s+/)).toEqual(renderText(report, plain).split(/\s+/));
    const long = narrow.split('\n').filter((line) => line.length > 60);
    expect(long).toEqual([expect.stringContaining('npx wavetank replay')]);
  });

  it('calls a run that is in progress running, and not unknown', () => {
    const report = { ...sampleReport({ verdict: 'unknown' }), running: { updatedAt: '' } };
    expect(renderText(report, plain)).toMatch(
      /^… running: .*\nno failure so far\n\ntime .*\n\nreport: .*\n$/,
    );
    expect(renderText(report, verbose)).not.toMatch(/unknown(?! outcome)/);
  });

  it('says why a run ended early, once', () => {
    const endedEarly = { reason: 'interrupt', atSeconds: 30 } as const;
    const textOf = (verdict: 'unknown' | 'invalid', cause: string): string => {
      const { summary, checks, ...rest } = sampleReport({ verdict });
      const complete = { name: 'run.complete', verdict: 'unknown', cause, ops: [] } as const;
      const own = verdict === 'unknown' ? { cause } : {};
      const others = checks.filter((check) => check.verdict !== 'unknown');
      const report = {
        ...rest,
        summary: { ...summary, ...own, endedEarly },
        checks: [complete, ...others],
      };
      return renderText(report, plain);
    };
    expect(textOf('unknown', 'interrupted; all checks passed')).toMatch(
      /^\? unknown: .*\ninterrupted; all checks passed\n\ntime /,
    );
    expect(textOf('invalid', 'interrupted; it covered 30 s')).toContain(
      '\nInterrupted; it covered 30 s.\n',
    );
  });

  it('keeps the cause on one line, even if an error message has several', () => {
    const report = sampleReport({ verdict: 'unknown' });
    const headline = { sentence: 'first\n  second\r\nthird', violated: '', rule: '' };
    expect(renderText({ ...report, headline }, plain)).toContain('\nfirst second third\n');
  });

  it('uses colour only on request', () => {
    const report = sampleReport({ verdict: 'unknown' });
    expect(renderText(report, plain)).not.toContain(ESCAPE);
    expect(renderText(report, { colour: true })).toContain(ESCAPE);
  });
});

describe('with --verbose it', () => {
  it('lists each check that did not pass, with its time, and none that passed', () => {
    const text = renderText(sampleReport({ verdict: 'invalid' }), verbose);
    expect(text).toContain('✗ ledger.sum-is-zero at 0:37:12.123: The balances');
    expect(text).not.toContain('ledger.acked-visible');
  });

  it('counts the operations of all clients', () => {
    const text = renderText(sampleReport({ verdict: 'valid' }), verbose);
    expect(text).toContain('642,113 succeeded, 1,841 failed, and 312 had an unknown outcome');
    expect(text).toContain('3.2 s (1,119×)');
  });

  it('says how much slower than the clock a run was', () => {
    const { summary, ...rest } = sampleReport({ verdict: 'valid' });
    const slow = { ...summary, simulatedSeconds: 41, wallSeconds: 243 };
    expect(renderText({ ...rest, summary: slow }, verbose)).toContain('4 min 03 s (0.2×)');
  });
});
