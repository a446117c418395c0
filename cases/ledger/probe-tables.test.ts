import { beforeAll, describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { EXECUTION, type ExecutionRecord } from '../../checker/contract/execution.ts';
import { describeGrowth, describeLastNew } from '../../reports/wording/search-progress.ts';
import { drain } from '../../runner/run/drain.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { type RunInMemory, runInMemory } from '../../testing/runs/run-in-memory.ts';

const MINUTE_US = 60 * SECOND_US;

/** So few accounts that transfers append to those of the probe all the time. */
function runLedger(settings: Settings = {}): Promise<RunInMemory> {
  const load = { accounts: 60, concurrency: 2, transfersPerSecond: 0.5, intervalUs: MINUTE_US };
  return runInMemory(
    { ...load, pd: 1, runTimeUs: 14 * MINUTE_US, nemeses: [], ...settings },
    drain,
  );
}

describe('the search of the quota probe', () => {
  let run: RunInMemory;
  let records: ExecutionRecord[];
  beforeAll(async () => {
    run = await runLedger();
    records = run.ops
      .filter(({ f }) => f === EXECUTION)
      .map(({ value }) => value as ExecutionRecord);
  });

  test("runs generated statements with second events over the ledger's table", () => {
    const onLedger = records.filter(({ sql }) => sql.includes('ledger_accounts'));
    expect(run.verdict).toMatchObject({ verdict: 'valid' });
    expect(new Set(onLedger.map(({ sql }) => sql)).size).toBeGreaterThan(5);
    expect(new Set(onLedger.flatMap(({ event }) => event ?? [])).size).toBeGreaterThan(2);
  });

  test('compares every result, although the table grows meanwhile', () => {
    const results = records.filter(({ rows }) => rows !== undefined).map(({ result }) => result);
    expect(new Set(results)).toEqual(new Set(['reference', 'same']));
    expect(run.ops.filter(({ f }) => f === 'skipped')).toEqual([]);
  });

  test('says when it last reached something new, and how much in each hour', () => {
    const { matrix = [] } = run.result.contract ?? {};
    expect(describeLastNew(matrix)).toMatch(/the last new one at 0:(09|1\d):/);
    expect(describeGrowth(matrix, 120 * MINUTE_US)).toBe(`New in each hour: ${matrix.length}, 0.`);
  });
});

describe('a seeded defect with a time', () => {
  test('is found after that time, and not before', async () => {
    const { verdict, result } = await runLedger({
      bugs: ['mem.cancelUntyped@2m'],
      runTimeUs: 4 * MINUTE_US,
    });
    const times = result.checks.flatMap(({ atUs }) => atUs ?? []);
    expect(verdict).toMatchObject({ verdict: 'invalid' });
    expect(times).not.toEqual([]);
    expect(Math.min(...times)).toBeGreaterThan(2 * MINUTE_US);
  });

  test('is refused if the time is no duration', async () => {
    await expect(runLedger({ bugs: ['mem.trackerLeak@soon'] })).rejects.toThrow(
      'after the @, expected',
    );
  });
});
