import { beforeAll, describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import type { Op } from '../../checker/history.ts';
import type { ReadValue, RecentValue } from '../../checker/ledger/ledger-ops.ts';
import { type CaseKeys, TimestampChecker } from '../../checker/timestamps/of-run.ts';
import { type RunInMemory, runInMemory } from '../../testing/runs/run-in-memory.ts';
import { caseFor } from '../phases/case-for.ts';
import { describeLoaded, onIssueVersion } from '../report/compose-ledger.ts';
import { drain } from '../run/drain.ts';
import { rejectOversizedLedger } from '../run/ledger-size.ts';
import { resolveOptions } from '../settings/options.ts';
import type { Settings } from '../settings/settings.ts';
import { withLoad } from '../shrink/reduce-load.ts';

const HOUR_US = 3600 * SECOND_US;
const BRIEF: Settings = {
  runTimeUs: 6 * SECOND_US,
  concurrency: 2,
  nemeses: [],
  quotaProbe: 'off',
};

describe('a ledger that starts with a minute of transfers', () => {
  let run: RunInMemory;
  let table: ReadValue;
  beforeAll(async () => {
    const past = { accounts: 15, transfersPerSecond: 1, ledgerAgeUs: 60 * SECOND_US };
    run = await runInMemory({ ...BRIEF, ...past }, drain);
    table = run.ops.find(({ f }) => f === 'read')?.value as ReadValue;
  });

  /** The checks that fail if the operations of one kind had other values. */
  function violatedWith(f: string, replace: (op: Op) => unknown): string[] {
    const ledger = caseFor(run.options);
    return [ledger.checker(), new TimestampChecker(ledger.keys as CaseKeys)].flatMap((checker) => {
      for (const op of run.ops) checker.observe(op.f === f ? { ...op, value: replace(op) } : op);
      return checker.conclude().flatMap(({ name, verdict }) => (verdict === 'invalid' ? name : []));
    });
  }

  function without(isLost: (row: number) => boolean): unknown {
    const kept = (column: unknown): unknown =>
      Array.isArray(column) ? column.filter((_, row) => !isLost(row)) : column;
    return Object.fromEntries(Object.entries(table).map(([name, column]) => [name, kept(column)]));
  }

  test('is valid, and says what was loaded', () => {
    expect(run.verdict.verdict).toBe('valid');
    expect(violatedWith('read', () => table)).toEqual([]);
    expect(table.accounts.length).toBe(127 + 2 * run.result.tally.transfers);
    expect(describeLoaded(run.options, run.result)).toBe(
      '127 rows: 15 accounts and 56 earlier transfers (1m)',
    );
    expect(onIssueVersion(run.options, run.result, '')).toEqual([]);
  });

  test('is invalid if any row is lost, alone or with the other row of its transfer', () => {
    for (const [lost, group] of table.groups.entries()) {
      expect(violatedWith('read', () => without((row) => row === lost))).not.toEqual([]);
      expect(violatedWith('read', () => without((row) => table.groups[row] === group))).toContain(
        table.cids[lost] === 0 ? 'ledger.causality-contiguous' : 'ledger.acked-present',
      );
    }
  });

  test.each(['accounts', 'groups', 'cids', 'amounts', 'balances'] as const)(
    'is invalid if any of its %s changes',
    (name) => {
      const column: readonly unknown[] = table[name];
      for (const [row, value] of column.entries()) {
        const changed = column.with(row, name === 'groups' ? '7' : Number(value) + 1);
        expect(violatedWith('read', () => ({ ...table, [name]: changed }))).not.toEqual([]);
      }
    },
  );

  test('is invalid if a read during the run misses a loaded transfer', () => {
    const violated = violatedWith('read-recent', ({ value }) => {
      const read = value as RecentValue;
      const byIndex = read.byIndex?.filter((row) => row[1] !== read.transfers.at(-1)?.group);
      return { ...read, byIndex };
    });
    expect(violated).toEqual(['history.timestamps']);
  });
});

test('a ledger loaded beyond its quota is summed at once, and names the old version', async () => {
  const settings = { ...BRIEF, scaleDenominator: 1024, ledgerAgeUs: 6 * HOUR_US };
  const { ops, verdict, options, result } = await runInMemory(settings, drain);
  expect(verdict.verdict).toBe('valid');
  expect(ops.slice(0, 2)).toMatchObject([{ f: 'load' }, { f: 'verify', outcome: 'fail' }]);
  const summed = ops.find(({ f, outcome }) => f === 'verify' && outcome === 'ok');
  expect(summed?.completedAtUs).toBeLessThanOrEqual(result.planStartUs);
  expect(onIssueVersion(options, result, '')[0]?.command).toContain(
    '--tidb-version=v5.5.0-nightly --on-panic=finish --ledger-age=6h',
  );
});

describe('an age of 300 hours', () => {
  const optionsWith = (settings: Settings) =>
    resolveOptions('ledger', { ledgerAgeUs: 300 * HOUR_US, ...settings }, () => '1');

  test('is refused if its rows do not fit in memory, with an age that does', () => {
    expect(() => rejectOversizedLedger(optionsWith({}), 2 ** 30)).toThrow(
      /7,645,844 rows .* at most --ledger-age=104h/,
    );
    rejectOversizedLedger(optionsWith({ ledgerAgeUs: 104 * HOUR_US }), 2 ** 30);
  });

  test('is refused without a rate of transfers', () => {
    expect(() => optionsWith({ preset: 'hot' })).toThrow('add --preset=oom');
  });

  test('shrinks with the number of accounts', () => {
    const options = { ...optionsWith({ accounts: 600 }), plan: { faults: [] } };
    expect(withLoad(options, { accounts: 2 }).caseOverrides.ledgerAgeUs).toBe(HOUR_US);
  });
});
