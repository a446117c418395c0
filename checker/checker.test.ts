import { describe, expect, it } from 'vitest';
import { worst } from '../rules/verdict.ts';
import { unknown, valid } from '../testing/samples/check-results.ts';
import { type Check, defineCheck, runCheck, runChecks } from './check.ts';
import { type CheckResult, compose } from './checker.ts';
import { symptom } from './evidence-parts.ts';

function invalid(name: string, atUs?: number): CheckResult {
  const base = { ...valid(name), verdict: 'invalid', cause: `${name} broke` } as const;
  return atUs === undefined ? base : { ...base, atUs };
}

describe('a verdict', () => {
  it('is the worst of its checks: valid < unknown < invalid', () => {
    expect(worst('valid', 'unknown')).toBe('unknown');
    expect(worst('invalid', 'unknown')).toBe('invalid');
    expect(compose([valid('a'), unknown('b', 'no data'), invalid('c')])).toEqual({
      verdict: 'invalid',
      cause: 'c broke',
      check: 'c',
    });
  });

  it('is explained by the check with the earliest violation', () => {
    expect(compose([invalid('a'), invalid('b', 9), invalid('c', 4)]).check).toBe('c');
    expect(compose([invalid('a', 4), invalid('b', 4)]).check).toBe('a');
  });

  it('is unknown when nothing was checked', () => {
    expect(compose([])).toMatchObject({ verdict: 'unknown', cause: 'nothing was checked' });
  });

  it('is valid without a cause when every check is', () => {
    expect(compose([valid('a')])).toEqual({ verdict: 'valid', cause: '', check: '' });
  });
});

describe('a check', () => {
  const check = (run: Check<object>['run']): Check<object> => defineCheck('truth.rows', run);

  it('reports how many cases it examined', () => {
    expect(
      runCheck(
        check(() => 7),
        {},
      ),
    ).toMatchObject({ verdict: 'valid', examined: 7, unit: 'row' });
  });

  it('is unknown, never valid, when it throws', () => {
    const throwing = check(() => {
      throw new RangeError('off by one');
    });
    expect(runCheck(throwing, {})).toMatchObject({
      verdict: 'unknown',
      cause: 'the checker itself failed: RangeError: off by one',
    });
  });

  it('keeps a violation that it found before it threw', () => {
    const throwing = check((collector) => {
      collector.add(5, () => ({
        message: ['a row is lost'],
        evidence: symptom('1 row', 'no row'),
      }));
      throw new RangeError('off by one');
    });
    expect(runCheck(throwing, {})).toMatchObject({ verdict: 'invalid', cause: 'a row is lost' });
  });

  it('is unknown and has examined nothing when its evidence is missing', () => {
    expect(runChecks([check(() => 7)], 'the table was not read')).toMatchObject([
      { verdict: 'unknown', cause: 'the table was not read', examined: 0 },
    ]);
  });
});
